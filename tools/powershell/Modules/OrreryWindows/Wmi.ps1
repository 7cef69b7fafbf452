# The classes of WMI.
using namespace Microsoft.FailoverClusters.PowerShell

function Get-Usage([Orrery.Part] $Computer) {
    $busy = 0.0
    foreach ($vm in [Microsoft.HyperV.PowerShell.FindVM]::On($Computer)) { $busy += $vm.BusyCores }
    if ($Computer.Kind -eq 'clients') { return @{ Cores = [Orrery.Record]::Unknown; Load = [Orrery.Record]::Unknown; Memory = $null; Free = $null } }
    if ($Computer.Kind -eq 'vms') {
        $vm = [Microsoft.HyperV.PowerShell.VirtualMachine]::Of($Computer)
        return @{ Cores = $Computer.Cores; Load = 100 * $vm.BusyCores / $Computer.Cores; Memory = $vm.MemoryAssigned; Free = $vm.MemoryDemand ? [Math]::Max(0L, $vm.MemoryAssigned - $vm.MemoryDemand) : $null }
    }
    $memory = $Computer.Number('memory')
    @{ Cores = $Computer.Cores; Load = [Math]::Min(100.0, 100 * $busy / $Computer.Cores); Memory = $memory; Free = $Computer.FreeMemory }
}

function ConvertTo-Unit($Bytes, [long] $Unit) { $null -eq $Bytes ? [Orrery.Record]::Unknown : [long] [Math]::Floor($Bytes / $Unit) }

# For each class, a block that gives the properties of its instances on a computer.
$script:classes = @{
    Win32_OperatingSystem     = {
        param([Orrery.Part] $Computer)
        $usage = Get-Usage $Computer
        $windows = $Computer.Windows
        $isServer = $Computer.Kind -eq 'nodes'
        [ordered]@{
            CSName = $Computer.Name; Caption = $isServer ? "Microsoft Windows Server $($windows.Title) Datacenter" : [Orrery.Record]::Unknown
            BuildNumber = $isServer ? "$($windows.Version.Build)" : [Orrery.Record]::Unknown; Version = $isServer ? "$($windows.Version)" : [Orrery.Record]::Unknown
            OSArchitecture = '64-bit'; ProductType = 3; SystemDrive = 'C:'
            TotalVisibleMemorySize = ConvertTo-Unit $usage.Memory 1KB; FreePhysicalMemory = ConvertTo-Unit $usage.Free 1KB
            LastBootUpTime = $Computer.BootTime; LocalDateTime = [Orrery.Session]::Now
        }
    }
    Win32_ComputerSystem      = {
        param([Orrery.Part] $Computer)
        $usage = Get-Usage $Computer
        [ordered]@{
            Name = $Computer.Name; Caption = $Computer.Name; DNSHostName = $Computer.Name; Domain = [Orrery.World]::Domain; PartOfDomain = $true; Manufacturer = 'Orrery'
            Model = $Computer.Kind -eq 'vms' ? 'Virtual Machine' : 'Simulated host'; TotalPhysicalMemory = ConvertTo-Unit $usage.Memory 1
            NumberOfProcessors = 1; NumberOfLogicalProcessors = $usage.Cores; HypervisorPresent = $Computer.Kind -ne 'clients'
        }
    }
    Win32_Processor           = {
        param([Orrery.Part] $Computer)
        $usage = Get-Usage $Computer
        [ordered]@{
            DeviceID = 'CPU0'; Name = $Computer.Text('cpu') ?? [Orrery.Record]::Unknown; SystemName = $Computer.Name; NumberOfCores = $usage.Cores
            NumberOfLogicalProcessors = $usage.Cores; LoadPercentage = $usage.Load -isnot [ValueType] ? $usage.Load : [int] $usage.Load
        }
    }
    Win32_PhysicalMemory      = { [ordered]@{ Tag = 'Physical Memory 0'; Capacity = ConvertTo-Unit (Get-Usage $args[0]).Memory 1 } }
    Win32_TimeZone            = { [ordered]@{ Bias = [int] [TimeZoneInfo]::Local.BaseUtcOffset.TotalMinutes; Caption = [TimeZoneInfo]::Local.DisplayName; StandardName = [TimeZoneInfo]::Local.StandardName } }
    Win32_QuickFixEngineering = {
        foreach ($fix in Get-HotFix -ComputerName $args[0].Key) { [ordered]@{ CSName = $fix.CSName; HotFixID = $fix.HotFixID; Description = $fix.Description; InstalledOn = $fix.InstalledOn } }
    }
    MSCluster_Cluster         = { [ordered]@{ Name = (Get-Cluster $args[0].Key -ErrorAction Stop).Name } }
    MSCluster_Node            = {
        foreach ($node in Get-ClusterNode -Cluster $args[0].Key -ErrorAction Stop) {
            [ordered]@{ Name = $node.Name; Id = $node.Id; State = [int] $node.State; NodeDrainStatus = [int] $node.DrainStatus; NodeWeight = $node.NodeWeight; DynamicWeight = $node.DynamicWeight }
        }
    }
    MSCluster_ResourceGroup   = {
        foreach ($group in Get-ClusterGroup -Cluster $args[0].Key -ErrorAction Stop) {
            [ordered]@{ Name = $group.Name; State = [int] $group.State; OwnerNode = $group.OwnerNode.Name; GroupType = [int] $group.GroupType; Priority = $group.Priority; PersistentState = [bool] $group.PersistentState }
        }
    }
}
foreach ($class in 'Win32_LogicalDisk', 'Win32_Volume', 'Win32_DiskDrive') {
    $script:classes[$class] = { param([Orrery.Part] $Computer, [string] $Class) [Orrery.Disk]::On($Computer).ForEach{ $_.Properties($Class) }.Where{ $_ } }
}

<#
.SYNOPSIS
Gets the instances of a WMI class. Get-WmiObject does the same.
.DESCRIPTION
The classes are Win32_OperatingSystem, Win32_ComputerSystem, Win32_Processor, Win32_PhysicalMemory, Win32_LogicalDisk,
Win32_Volume, Win32_DiskDrive, Win32_TimeZone, Win32_QuickFixEngineering, MSCluster_Cluster, MSCluster_Node and MSCluster_ResourceGroup.
#>
function Get-CimInstance {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('Class')] [string] $ClassName, [Parameter(Position = 1)] [Orrery.NoEffect()] [string[]] $Property,
        [string] $Query,
        [Parameter(ValueFromPipelineByPropertyName)] [string] $Filter,
        [Alias('NS')] [string] $Namespace, [Alias('Cn', 'ServerName')] [ValidateNotNullOrEmpty()] [string[]] $ComputerName,
        [Parameter(ValueFromPipeline)] [string[]] $CimSession, [object] $Credential,
        [Orrery.Takes([Management.AuthenticationLevel])] [string] $Authentication, [Orrery.Takes([Management.ImpersonationLevel])] [string] $Impersonation,
        [switch] $EnableAllPrivileges, [Orrery.NoEffect()] [int] $OperationTimeoutSec, [Orrery.NoEffect()] [string] $Locale, [int] $ThrottleLimit)
    process {
        if ($MyInvocation.ExpectingInput) { $PSBoundParameters.CimSession = Get-PipedValue $_ ComputerName, CN, ServerName }
        if ($Query -match '(?s)^\s*select\s.*?\sfrom\s+(\w+)\s*(?:where\b(.*))?$') { $ClassName, $Filter = $Matches[1], $Matches[2] }
        $class = $script:classes.Keys -eq ($ClassName -replace '^CIM_', 'Win32_') | Select-Object -First 1
        if (-not $class) { [Orrery.Session]::Lack($PSCmdlet, $ClassName ? "the WMI class $ClassName is not simulated" : "the WMI query `"$Query`" is not simulated") }
        $own = $class -like 'MSCluster_*' ? 'root\MSCluster' : 'root\cimv2'
        if ($Namespace -and $Namespace.Replace('/', '\') -ne $own) { [Orrery.Needs]::Assume("-Namespace $Namespace is taken for $own") }
        foreach ($computer in [Orrery.Given]::Computers($PSCmdlet)) {
            foreach ($values in @(& $script:classes[$class] $computer $class)) {
                if (-not [Orrery.Wql]::Holds($Filter, $values)) { continue }
                $values.__SERVER = $values.PSComputerName = $computer.Name
                $instance = New-OrreryRecord "Orrery.$class" $computer.Name $values
                $instance.PSObject.Methods.Add([psscriptmethod]::new('ConvertToDateTime', { $args[0] }))
                $instance
            }
        }
    }
}
