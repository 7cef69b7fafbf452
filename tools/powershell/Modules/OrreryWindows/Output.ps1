# Prints the script's output. PowerShell holds a table back until it knows the widths of its columns, and
# drops it if the process exits meanwhile. So the output goes through a pipeline that we can end.

$script:width = [Console]::IsOutputRedirected ? 120 : [Console]::WindowWidth # Windows defaults to 120 columns.
$script:output = $null
$script:isFormatting = $false # This is true while a Format-Table or Format-List is in progress.

# Flushes the buffered output, unless a table or list is in progress.
function Sync-Output {
    if ($script:output -and -not $script:isFormatting) {
        $ending, $script:output = $script:output, $null
        $ending.End()
    }
}

function Complete-Output {
    $script:isFormatting = $false
    Sync-Output
}

<#
.SYNOPSIS
Prints the output and the errors of the user's script, however that ends, and then lets its jobs end.
.DESCRIPTION
`orrery script` calls it.
#>
function Out-OrreryHost {
    begin {} # Without this block, `clean` is skipped for a script that has no output.
    process {
        if ($null -eq $_) { return }
        if ($_ -is [Management.Automation.ErrorRecord] -and [Orrery.Errors]::Take($_)) { return $_ } # The host prints it.
        if (-not $script:output) {
            $script:output = { Microsoft.PowerShell.Utility\Out-String -Stream -Width $script:width | Microsoft.PowerShell.Core\Out-Host }.GetSteppablePipeline()
            $script:output.Begin($true)
        }
        $script:isFormatting = $_.PSObject.TypeNames[0] -match '\.Internal\.Format\.(?!FormatEndData)'
        $script:output.Process($_)
    }
    end { [Orrery.Errors]::HasEndedWell = $? }
    clean {
        Complete-Output
        [Orrery.Strand]::Finish()
    }
}

<#
.SYNOPSIS
Prints a table, since there is no window to show it in or to choose from.
#>
function Out-GridView {
    [CmdletBinding()]
    param([Parameter(ValueFromPipeline)] [psobject] $InputObject, [string] $Title, [switch] $Wait,
        [Orrery.NotSimulated()] [switch] $PassThru, [Orrery.NotSimulated()] [string] $OutputMode)
    begin { [Orrery.Session]::Refuse($PSCmdlet) }
    end { ($MyInvocation.ExpectingInput ? @($input) : $InputObject) | Format-Table | Out-String -Stream -Width $script:width | Out-Host }
}
