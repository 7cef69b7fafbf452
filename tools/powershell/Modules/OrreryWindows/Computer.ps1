# Makes this PowerShell look like one on a Windows host, and keeps it from the real machine.

# Cmdlets that would act on the real machine or network, or run code where nothing is simulated.
$script:refused = 'Enter-PSSession', 'Import-PSSession', 'Export-PSSession', 'Invoke-WebRequest', 'Invoke-RestMethod',
    'Start-Process', 'Stop-Process', 'Get-Process', 'Wait-Process', 'Invoke-Item', 'Set-Date', 'Switch-Process', 'Update-Help', 'Save-Help',
    'Install-Module', 'Find-Module', 'Install-Package', 'Install-PackageProvider', 'Install-PSResource', 'Find-PSResource',
    'Get-Uptime', 'Debug-Job'
$script:replacements = @{}
$script:testPath = Get-Command Microsoft.PowerShell.Management\Test-Path

# Returns the first of these properties that the object has, or else the object. It replaces binding by
# property name where a parameter already takes any object by value.
function Get-PipedValue($Object, [string[]] $Properties) {
    foreach ($name in $Properties) {
        if ($null -ne $Object -and $Object.PSObject.Properties[$name]) { return $Object.$name }
    }
    $Object
}

# Returns a block that replaces an unsimulated command and records the need.
function New-Refusal([string] $Name, [string] $Message) {
    # Only an advanced function has its error shown at the script's line. But it would take a program's -w for -WarningAction.
    if ($Name -match '^\w+-\w+$') {
        return {
            [CmdletBinding()] param([Parameter(ValueFromRemainingArguments)] $Rest, [Parameter(ValueFromPipeline)] $Piped)
            begin { $PSCmdlet.ThrowTerminatingError([Management.Automation.ErrorRecord]::new([Orrery.Needs]::Add($Message), 'NotSimulated', 'NotImplemented', $null)) }
        }.GetNewClosure()
    }
    { $failure = [Orrery.Needs]::Add($Message); Stop-OrreryCommand $failure }.GetNewClosure()
}

# Ends the statement that called a refusal, as a command that is not found does.
function Stop-OrreryCommand {
    [CmdletBinding()]
    param([Exception] $Failure)
    $PSCmdlet.ThrowTerminatingError([Management.Automation.ErrorRecord]::new($Failure, 'NotSimulated', 'NotImplemented', $null))
}

function Watch-Lookup([Management.Automation.CommandInvocationIntrinsics] $Invoke) {
    $Invoke.PostCommandLookupAction = {
        $command = $args[1].Command
        if ($command -is [Management.Automation.AliasInfo]) { $command = $command.ResolvedCommand }
        if ($command -and $command.Name -in 'Write-Host', 'Read-Host', 'Write-Warning', 'Write-Error') {
            Sync-Output
        } elseif ($command -is [Management.Automation.ExternalScriptInfo]) {
            [Orrery.Encodings]::Examine($command.Path)
            if ([Orrery.Needs]::IsScripts($command.Path)) { try { [Orrery.Substitutes]::Adapt($command.ScriptBlock.Ast) } catch { <# PowerShell reports it. #> } }
        } elseif ($command -and $script:refused -contains $command.Name -and $command.ModuleName) {
            $args[1].CommandScriptBlock = New-Refusal $command.Name "$($command.Name) is not simulated"
        } elseif ($command -is [Management.Automation.FunctionInfo]) {
            [Orrery.Encodings]::Examine($command.ScriptBlock.File) # The function may come from a module.
            if (-not "$($command.ScriptBlock.File)".StartsWith($env:ORRERY_SCRIPT_HOME)) { [Orrery.Substitutes]::Adapt($command.ScriptBlock.Ast) }
        } elseif ($command -is [Management.Automation.ApplicationInfo]) {
            $args[1].CommandScriptBlock = New-Refusal $command.Name "the program $($command.Name) is not run"
        } elseif ($command -is [Management.Automation.CmdletInfo] -and $script:replacements.ContainsKey($command.Name)) {
            $args[1].Command = $script:replacements[$command.Name] # The call was qualified with a module name.
        }
    }
    $Invoke.CommandNotFoundAction = {
        $name = $args[0]
        $isShortForGet = $name -notlike '*-*' -and (Microsoft.PowerShell.Core\Get-Command "Get-$name*").Where{ $_.Name -eq "Get-$name" }
        $isTried = $name -clike 'get-*' -and -not [Orrery.Needs]::IsWritten($name) # PowerShell asks for get-ping before ping
        if (-not $isShortForGet -and -not $isTried -and $name -notmatch '\.ps1$|^prompt$|^PSConsoleHost|^TabExpansion') {
            $args[1].CommandScriptBlock = New-Refusal $name "the command $name is not simulated"
        }
    }
}

<#
.SYNOPSIS
Prepares a runspace: that of the user's script, of a job or of a remote block. Orrery calls it.
#>
function Enter-OrreryShell {
    Import-Module "$PSScriptRoot/../FailoverClusters", "$PSScriptRoot/../Hyper-V" -DisableNameChecking -Global
    Import-Module -Assembly ([Orrery.Registry].Assembly) -Global
    foreach ($root in [Orrery.Drive]::Roots.GetEnumerator()) { [void] (New-PSDrive -Name $root.Key -PSProvider FileSystem -Root $root.Value -Scope Global) }
    Update-TypeData -TypeName System.IO.FileInfo -MemberName Length -MemberType CodeProperty -Value ([Orrery.Drive].GetMethod('Length')) -Force
    foreach ($name in 'Free', 'Used') {
        Update-TypeData -TypeName System.Management.Automation.PSDriveInfo -MemberName $name -MemberType CodeProperty -Value ([Orrery.Disk].GetMethod("${name}Of")) -Force
    }
    $global:PSDefaultParameterValues['Out-File:Width'] = $global:PSDefaultParameterValues['Out-String:Width'] = $script:width
    [void] (Get-Random -SetSeed (([decimal] $env:ORRERY_SCRIPT_SEED + [runspace]::DefaultRunspace.Id - 1) % 2147483647))
    $aliases = @{
        sleep = 'Start-Sleep'; sort = 'Sort-Object'; ls = 'Get-ChildItem'; cat = 'Get-Content'; cp = 'Copy-Item'; mv = 'Move-Item'
        rm = 'Remove-Item'; rmdir = 'Remove-Item'; tee = 'Tee-Object'; write = 'Write-Output'; diff = 'Compare-Object'
        compare = 'Compare-Object'; ac = 'Add-Content'; gsv = 'Get-Service'; gwmi = 'Get-WmiObject'; gcim = 'Get-CimInstance'
        'Get-WmiObject' = 'Get-CimInstance'; tnc = 'Test-NetConnection'; 'hostname.exe' = 'hostname'; 'shutdown.exe' = 'shutdown'
        'Start-ThreadJob' = 'Start-Job'; 'Add-PSSnapin' = 'Clear-Host'; ImportSystemModules = 'Clear-Host'
    }
    foreach ($name in $aliases.Keys) { Set-Alias $name $aliases[$name] -Scope Global -Force }
    $MyInvocation.MyCommand.Module.ExportedFunctions.Values.ForEach{ $script:replacements[$_.Name] = $_ }
    $script:replacements['Invoke-Expression'] = Get-Command Invoke-OrreryExpression
    Watch-Lookup $ExecutionContext.InvokeCommand
    $global:Error.Clear()
}

<#
.SYNOPSIS
Prepares the simulated computer for the user's script. `orrery script` calls it.
#>
function Enter-OrreryComputer {
    [Orrery.World]::Begin()
    Enter-OrreryShell
    [Orrery.Session]::BeforeStop = { Complete-Output }
    [Orrery.Shell]::Host = $Host
    [Orrery.Strand]::Main.Errors = $global:Error
    [Orrery.Needs]::Watch()
}

<#
.SYNOPSIS
Tells whether a path exists. One on a share, or among the files of Windows, is not simulated.
#>
function Test-Path {
    $answers = if ($MyInvocation.ExpectingInput) { $paths = @($input); $paths | & $script:testPath @args } else { $paths = $args; & $script:testPath @args }
    $foreign = @($paths | ForEach-Object { $_ }).Where{ $_ -is [string] -and [Orrery.Drive]::IsForeign($_) }
    if ($foreign -and $answers -contains $false) { [void] [Orrery.Needs]::Add("$($foreign[0]) is not simulated") }
    $answers
}

<#
.SYNOPSIS
Leaves the screen as it is, so that the script's output stays above the report.
#>
function Clear-Host {}

<#
.SYNOPSIS
Changes nothing, since every script may run.
#>
function Set-ExecutionPolicy {
    [CmdletBinding(SupportsShouldProcess)]
    param([Parameter(Mandatory, Position = 0)] [Orrery.Takes([Microsoft.PowerShell.ExecutionPolicy])] [string] $ExecutionPolicy,
        [Parameter(Position = 1)] [Orrery.Takes([Microsoft.PowerShell.ExecutionPolicyScope])] [string] $Scope, [switch] $Force)
    [Orrery.Session]::Refuse($PSCmdlet)
}

<#
.SYNOPSIS
Gives the name of the simulated computer.
#>
function hostname { $env:COMPUTERNAME }

<#
.SYNOPSIS
Creates a folder, as the function of this name does in Windows.
#>
function mkdir {
    [CmdletBinding(DefaultParameterSetName = 'Path', SupportsShouldProcess)]
    param([Parameter(ParameterSetName = 'Path', Mandatory, Position = 0, ValueFromPipelineByPropertyName)]
        [Parameter(ParameterSetName = 'Name', Position = 0, ValueFromPipelineByPropertyName)] [string[]] $Path,
        [Parameter(ParameterSetName = 'Name', Mandatory, ValueFromPipelineByPropertyName)] [string] $Name, [switch] $Force)
    process {
        if (-not $PSBoundParameters.ContainsKey('WhatIf')) { $WhatIfPreference = $PSCmdlet.GetVariableValue('WhatIfPreference') }
        New-Item -ItemType Directory @PSBoundParameters
        if (-not $? -and -not $PSBoundParameters.ContainsKey('ErrorAction') -and $PSCmdlet.GetVariableValue('ErrorActionPreference') -eq 'Stop') {
            [Orrery.Needs]::Assume('mkdir ignores $ErrorActionPreference; in Windows this error is terminating')
        }
    }
}

<#
.SYNOPSIS
Returns a credential without asking. The simulation never checks one.
#>
function Get-Credential {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('Credential')] [object] $UserName = 'ORRERY\Administrator', [string] $Message, [string] $Title)
    $UserName -is [pscredential] ? $UserName : [pscredential]::new("$UserName", [securestring]::new())
}

<#
.SYNOPSIS
Prints the recipients and the subject of a mail, and sends nothing.
#>
function Send-MailMessage {
    [CmdletBinding()]
    param([Parameter(Position = 0, ValueFromPipelineByPropertyName)] [string[]] $To,
        [Parameter(Position = 1, ValueFromPipelineByPropertyName)] [string] $Subject, [Parameter(Position = 2)] [string] $Body,
        [Parameter(Position = 3)] [string] $SmtpServer, [string] $From, [string[]] $Cc, [string[]] $Bcc, [string[]] $ReplyTo,
        [Parameter(ValueFromPipeline)] [string[]] $Attachments, [Alias('BAH')] [switch] $BodyAsHtml,
        [switch] $UseSsl, [Orrery.Takes(0, [int]::MaxValue)] [int] $Port,
        [Orrery.Takes([Net.Mail.MailPriority])] [string] $Priority, [Alias('BE')] [object] $Encoding,
        [Alias('DNO')] [Orrery.Takes([Net.Mail.DeliveryNotificationOptions])] [string[]] $DeliveryNotificationOption, [pscredential] $Credential)
    begin { [Orrery.Session]::Refuse($PSCmdlet) }
    process { [Orrery.Needs]::Note("a mail to $($To -join ', ') is not sent: $Subject") }
}

<#
.SYNOPSIS
Prints an entry for the event log, which the simulation does not keep.
#>
function Write-EventLog {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [string] $LogName, [Parameter(Position = 1)] [string] $Source, [Parameter(Position = 2)] [int] $EventId,
        [Parameter(Position = 3)] [Orrery.Takes([Diagnostics.EventLogEntryType])] [string] $EntryType,
        [Parameter(Position = 4)] [string] $Message, [int] $Category, [Alias('CN')] [Orrery.NoEffect()] [string] $ComputerName)
    [Orrery.Session]::Refuse($PSCmdlet)
    [Orrery.Needs]::Note("event $EventId of ${Source}: $Message")
}

<#
.SYNOPSIS
Accepts a new source for Write-EventLog.
#>
function New-EventLog {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [string] $LogName, [Parameter(Position = 1)] [string[]] $Source,
        [Parameter(Position = 2)] [Alias('CN')] [Orrery.NoEffect()] [string[]] $ComputerName)
    [Orrery.Session]::Refuse($PSCmdlet)
}
