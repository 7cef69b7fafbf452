# Reads the export script as a syntax tree: it must use nothing that Windows PowerShell 5.1 lacks, and change nothing.
using namespace System.Management.Automation.Language
param([string] $Path)

$tokens = $errors = $null
$ast = [Parser]::ParseFile($Path, [ref] $tokens, [ref] $errors)
$own = $ast.FindAll({ $args[0] -is [FunctionDefinitionAst] }, $true).Name

# The commands that it may call, each with parameters that it has in 5.1 and Windows Server 2012 R2.
$allowed = @{
    'ConvertTo-Json' = 'InputObject Depth'; 'ForEach-Object' = ''; 'Measure-Object' = 'Property Sum Minimum'; 'New-Object' = 'Property'
    'Select-Object' = 'First Last'; 'Set-StrictMode' = 'Version'; 'Sort-Object' = 'Property Descending'; 'Test-Path' = 'LiteralPath'
    'Where-Object' = ''; 'Write-Warning' = ''; 'Get-CimInstance' = 'ClassName ComputerName Namespace'; 'Get-NetAdapter' = 'CimSession'
    'FailoverClusters\Get-Cluster' = 'Name'; 'Get-ClusterGroup' = 'Cluster VMId'; 'Get-ClusterNetwork' = ''
    'Get-ClusterNetworkInterface' = 'Node'; 'Get-ClusterNode' = ''; 'Get-ClusterOwnerNode' = ''; 'Get-ClusterParameter' = ''
    'Get-ClusterQuorum' = ''; 'Get-ClusterResource' = 'Cluster VMId'; 'Get-ClusterResourceType' = 'Name'
    'Get-ClusterSharedVolume' = ''; 'Get-VHD' = 'Path ComputerName'; 'Hyper-V\Get-VM' = 'ComputerName'
    'Hyper-V\Get-VMHost' = 'ComputerName'; 'Get-VMNetworkAdapter' = 'ManagementOS ComputerName'; 'Get-VMProcessor' = ''
    'Get-VMReplication' = ''; 'Get-VMSwitch' = 'ComputerName'; 'Get-VMMemory' = ''; 'Get-Module' = 'Name'
    'Get-Disk' = 'CimSession'; 'Group-Object' = 'Property'
    'Get-ClusterSharedVolumeState' = ''; 'Get-VMDvdDrive' = ''; 'Get-VMSnapshot' = ''; 'Measure-VM' = ''; 'Measure-VMReplication' = ''
    'Get-Command' = 'ErrorAction'; 'Get-Date' = ''
    # These are called only where the module has them.
    'Get-ClusterAffinityRule' = 'CimSession'; 'Get-ClusterGroupSet' = 'CimSession'; 'Get-VMAssignableDevice' = 'VM'
    'Get-VMGpuPartitionAdapter' = 'VM'; 'Get-IscsiConnection' = 'CimSession'; 'Get-Volume' = 'CimSession'
}
$methods = 'Add', 'Ceiling', 'GetUnresolvedProviderPathFromPSPath', 'Max', 'Min', 'Remove', 'ToString', 'Trim', 'WriteAllText'

function Test-Node([Ast] $Node) {
    if ($Node -is [CommandAst]) {
        $name = $Node.GetCommandName()
        if (-not $name) { return "$Node" -eq '& $Query' }
        $parameters = $Node.CommandElements.Where{ $_ -is [CommandParameterAst] }.ParameterName
        return $name -in $own -or ($allowed.ContainsKey($name) -and -not @($parameters).Where{ $_ -and $_ -notin -split $allowed[$name] })
    }
    if ($Node -is [InvokeMemberExpressionAst]) { return "$($Node.Member)" -in $methods -and -not $Node.GenericTypeArguments }
    # To set a property of a cluster's object changes the cluster.
    if ($Node -is [AssignmentStatementAst]) { return "$($Node.Left)" -match '^\$\w+$|^\$(entry\.|disk\.|clock\.|link\.|layers\[|memory\.|inventory[.\[]|settings\[)' }
    if ($Node -is [VariableExpressionAst]) { return "$Node" -notmatch '^\$(Is(Windows|Linux|MacOS|CoreCLR)|PSStyle)$' }
    if ($Node -is [TypeExpressionAst] -or $Node -is [TypeConstraintAst]) {
        return "$($Node.TypeName)" -match '^(string(\[\])?|switch|scriptblock|int|long|bool|void|ordered|datetime|hashtable|Math|IO\.File|Globalization\.CultureInfo)$'
    }
    $Node -isnot [RedirectionAst] -and -not ($Node -is [PipelineAst] -and $Node.Background) -and -not ($Node -is [ScriptBlockAst] -and $Node.CleanBlock)
}

$newer = 'AndAnd', 'OrOr', 'QuestionMark', 'QuestionQuestion', 'QuestionQuestionEquals', 'QuestionDot', 'QuestionLBracket'
$faults = @($errors) + $ast.FindAll({ $true }, $true).Where{ -not (Test-Node $_) } +
    $tokens.Where{ $_.Kind -in $newer -or ($_.Kind -eq 'Number' -and $_.Text -notmatch '^\d+(\.\d+|L|[KM]B)?$') -or ($_.Kind -eq 'StringExpandable' -and $_.Text -cmatch '`[eu]') }
foreach ($fault in $faults) { "line $($fault.Extent.StartLineNumber) may not be used: $($fault.Extent.Text)" }
# Without a byte order mark, 5.1 reads a script in the computer's code page.
if ([IO.File]::ReadAllText($Path) -cmatch '[^\x00-\x7f]') { 'the script is not ASCII' } elseif (-not $faults) { "$(Split-Path $Path -Leaf) only reads" }
