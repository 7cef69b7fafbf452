# Completion for fish. Commands and options are read from --help, so they are always the program's own.
function __orrery_help
    set -l words (commandline -opc)
    set -l asked $words[1]
    if not string match -q '*-viz' -- $asked
        set -a asked $words[2]
        contains -- "$words[2]" vhd serve; and set -a asked $words[3]
    end
    $asked --help 2>/dev/null
end

function __orrery_options
    __orrery_help | string replace -rf -- '^  (?:-.,|   ) (--[a-z-]+)\S* *(.*)' '$1\t$2'
end

function __orrery_commands
    __orrery_help | string replace -rf -- '^  (?!orrery )([a-z]+) +(.*)' '$1\t$2'
end

function __orrery_after
    string match -qr -- "^\S*orrery$argv\$" (commandline -opc | string join ' ')
end

complete -c orrery -f -n '__orrery_after "( vhd)?"' -a '(__orrery_commands)'
complete -c orrery -f -n '__orrery_after " serve"' -a 'san share'
complete -c orrery -c orrery-viz -n 'string match -q -- "-*" (commandline -ct)' -a '(__orrery_options)'
