# Clocks and waits, in simulated time. Substitutes.cs replaces the clocks of .NET, such as [datetime]::Now.

$script:getDate = Get-Command Microsoft.PowerShell.Utility\Get-Date

<#
.SYNOPSIS
Lets simulated time pass.
#>
function Start-Sleep {
    [CmdletBinding(DefaultParameterSetName = 'Seconds')]
    param([Parameter(ParameterSetName = 'Seconds', Mandatory, Position = 0, ValueFromPipeline, ValueFromPipelineByPropertyName)]
        [ValidateRange(0, 2147483)] [double] $Seconds,
        [Parameter(ParameterSetName = 'Milliseconds', Mandatory, ValueFromPipelineByPropertyName)]
        [Alias('ms')] [ValidateRange(0, [int]::MaxValue)] [int] $Milliseconds,
        [Parameter(ParameterSetName = 'Duration', Mandatory, Position = 0, ValueFromPipeline, ValueFromPipelineByPropertyName)]
        [Alias('ts')] [timespan] $Duration)
    process {
        if ($Duration -and $Duration.Ticks -lt 0) { [Orrery.Needs]::Assume('Windows rejects Start-Sleep with a negative -Duration') }
        Sync-Output
        [Orrery.Session]::Sleep($PSCmdlet.ParameterSetName -eq 'Duration' ? $Duration : [timespan]::FromSeconds($Seconds + $Milliseconds / 1000.0))
    }
}

<#
.SYNOPSIS
Gets the simulated time. A run begins at the scenario's day and time, and by default on Saturday, 10 January 2026, at midnight.
#>
function Get-Date {
    [CmdletBinding(PositionalBinding = $false)]
    param([Parameter(Position = 0, ValueFromPipeline, ValueFromPipelineByPropertyName)] [Alias('LastWriteTime')] [datetime] $Date, [long] $UnixTimeSeconds,
        [int] $Year, [int] $Month, [int] $Day, [int] $Hour, [int] $Minute, [int] $Second, [int] $Millisecond,
        [string] $DisplayHint, [string] $Format, [Alias('u')] [string] $UFormat, [switch] $AsUTC)
    process {
        $given = [hashtable] $PSBoundParameters
        if (-not $PSBoundParameters.ContainsKey('Date') -and -not $PSBoundParameters.ContainsKey('UnixTimeSeconds')) {
            [Orrery.Session]::Charge()
            $given.Date = [Orrery.Session]::Now
        }
        & $script:getDate @given
    }
}

<#
.SYNOPSIS
Makes a span of time. An end or a start that is left out is the simulated present.
#>
function New-TimeSpan {
    [CmdletBinding(DefaultParameterSetName = 'Dates')]
    param([Parameter(ParameterSetName = 'Dates', Position = 0, ValueFromPipeline, ValueFromPipelineByPropertyName)]
        [Alias('LastWriteTime')] [datetime] $Start = (Get-Date),
        [Parameter(ParameterSetName = 'Dates', Position = 1, ValueFromPipelineByPropertyName)] [datetime] $End = [Orrery.Session]::Now,
        [Parameter(ParameterSetName = 'Parts')] [int] $Days, [Parameter(ParameterSetName = 'Parts')] [int] $Hours,
        [Parameter(ParameterSetName = 'Parts')] [int] $Minutes, [Parameter(ParameterSetName = 'Parts')] [int] $Seconds,
        [Parameter(ParameterSetName = 'Parts')] [int] $Milliseconds)
    process { $PSCmdlet.ParameterSetName -eq 'Dates' ? $End - $Start : [timespan]::new($Days, $Hours, $Minutes, $Seconds, $Milliseconds) }
}

<#
.SYNOPSIS
Measures how much simulated time a block takes.
#>
function Measure-Command {
    [CmdletBinding()]
    param([Parameter(Mandatory, Position = 0)] [scriptblock] $Expression)
    $began = [Orrery.Session]::Now
    $null = . $Expression
    [Orrery.Session]::Now - $began
}
