# What `orrery script` runs: prepares the simulated computer, and then calls the user's script.
# The call stands in no `try`, for that would make errors end the script that otherwise do not.
Import-Module "$PSScriptRoot/Modules/OrreryWindows" -DisableNameChecking -ErrorAction Stop
$OrreryNamedArguments, $OrreryOtherArguments = & $PSScriptRoot/Modules/Orrery/Split-Argument.ps1 $env:ORRERY_SCRIPT_FILE $args
$args = $null # An advanced script has no $args, and would see the runner's.
try { Enter-OrreryComputer } catch { [Orrery.Session]::Stop("cannot prepare the simulated computer: $_") }
$global:LASTEXITCODE = 0
& $env:ORRERY_SCRIPT_FILE @OrreryNamedArguments @OrreryOtherArguments 2>&1 | Out-OrreryHost
if ($?) { exit ([Orrery.Errors]::BlameLastCommand() ? 1 : 0) }
if ($LASTEXITCODE) { [Orrery.Needs]::EndWithoutError() }
exit ($LASTEXITCODE ? $LASTEXITCODE : 1)
