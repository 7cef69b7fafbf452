# Appends what Perl makes of its process to /data/log, as client.c does. A title fills the room
# that the arguments and variables have on the stack.
open my $log, '>>', '/data/log' or die;
print $log 'random ', rand, "\n$^X $0 @ARGV\n", map { "$_=$ENV{$_}\n" } sort keys %ENV;
$0 = 'x' x 4000;
open my $title, '<', '/proc/self/cmdline' or die;
print $log 'title ', length(<$title>), "\nended\n";
