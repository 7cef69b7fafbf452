# For the other tests: compares what a block puts out with a pattern, and says where they differ.
$called = [Collections.Generic.HashSet[string]]::new()
$failures = 0

function Test-Step([string] $Expected, [scriptblock] $Step) {
    foreach ($word in "$Step" -split '[^\w-]+') { [void] $called.Add($word) }
    $ErrorActionPreference = 'Stop'
    $got = try { "$(& $Step)" } catch { "error: $_" }
    if ($got -cnotlike $Expected) { "line $($Step.StartPosition.StartLine): '$got' instead of '$Expected'"; $script:failures++ }
}

# The whole seconds that a block takes.
function Measure-Step([scriptblock] $Step) { [Math]::Floor((Measure-Command $Step).TotalSeconds) }
