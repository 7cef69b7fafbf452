// The pool of a cluster, as Storage Spaces Direct shows it on each of its nodes.
using System;
using System.Collections.Specialized;
using System.Linq;
using System.Management.Automation;

namespace Orrery;

/// A fault domain: one node, or the nodes of a rack or site.
public sealed record FaultDomain(string Type, Part[] Nodes);

// The values that the filters of the storage cmdlets take in Windows.
public enum DriveUsage { Unknown, AutoSelect, ManualSelect, HotSpare, Retired, Journal }
public enum StorageHealth { Healthy, Warning, Unhealthy, Unknown = 5 }
public enum StorageJobState { New = 2, Starting, Running, Suspended, ShuttingDown, Completed, Terminated, Killed, Exception, Service, QueryPending }

public sealed class Pool(Part cluster)
{
    /// Returns the pool of the cluster to which a node, drive or volume belongs, or null.
    public static Pool Of(Part part) => part.Kind == "disks" ? Of(NodeOf(part))
        : part.Kind is "nodes" or "volumes" && part.Cluster?.Has("pool.disks") == true ? new(part.Cluster) : null;

    /// Returns the pool that the source of a storage object is related to, or null.
    public static Pool OfSource(object source) => source switch
    {
        Pool pool => pool,
        FaultDomain domain => Of(domain.Nodes[0]),
        Disk { Part.Kind: "volumes" } disk => Of(disk.Part),
        Part part => Of(part),
        _ => null,
    };

    /// The node that answers for the pool: the script's computer if that is in the cluster.
    public Part Host => World.Local.Kind == "nodes" && World.Local.Cluster == cluster ? World.Local : Nodes.FirstOrDefault(World.Answers) ?? Nodes[0];
    public Part[] Drives => [.. cluster.Texts("pool.disks").Select(World.Get)];
    public Part[] Mirrors => [.. World.Volumes.Where(volume => volume.Cluster == cluster && volume.Has("mirror"))];
    public bool IsWell => Mirrors.All(mirror => mirror.Word("health") == "healthy");

    public PSObject Instance => Record.Of("Orrery.MSFT_StoragePool", $"S2D on {cluster}", new OrderedDictionary
    {
        ["FriendlyName"] = $"S2D on {cluster}", ["IsPrimordial"] = false, ["IsClustered"] = true,
        ["OperationalStatus"] = Added.All(IsPresent) ? "OK" : IsInUse ? "Degraded" : Record.Unknown,
        ["HealthStatus"] = Added.All(IsPresent) ? "Healthy" : IsInUse ? "Warning" : Record.Unknown, ["IsReadOnly"] = IsInUse ? false : Record.Unknown,
        ["Size"] = Added.Sum(drive => drive.Number("size")), ["AllocatedSize"] = Mirrors.Sum(FootprintOf), ["FaultDomainAwarenessDefault"] = Awareness,
    }, this);

    /// Returns the primordial pool of a host. Its sizes count the drives that `pool` has or can get, and are unknown without a pool.
    public static PSObject Primordial(Pool pool) => Record.Of("Orrery.MSFT_StoragePool", "Primordial", new OrderedDictionary
    {
        ["FriendlyName"] = "Primordial", ["OperationalStatus"] = "OK", ["HealthStatus"] = "Healthy", ["IsPrimordial"] = true, ["IsReadOnly"] = false,
        ["IsClustered"] = pool != null, ["Size"] = pool?.Drives.Sum(drive => drive.Number("size")) ?? Record.Unknown,
        ["AllocatedSize"] = pool?.Added.Sum(drive => drive.Number("size")) ?? Record.Unknown, ["FaultDomainAwarenessDefault"] = "PhysicalDisk",
    });

    // In these queries, `within` is the source of the object that a cmdlet was given, or null.
    public PSObject[] PhysicalDisks(object within) => [.. Drives.Select((drive, index) => (drive, index))
        .Where(each => Includes(within, each.drive)).Select(each => PhysicalDisk(each.drive, each.index))];
    public PSObject[] VirtualDisks(object within) => [.. MirrorsOf(within).Select(VirtualDisk)];
    public PSObject[] Jobs(object within) =>
        [.. MirrorsOf(within).Where(mirror => mirror.Word("health") != "healthy" || mirror.Amount("repair.left") > 0).Select(Job)];
    public bool IsInMaintenance(Part node) => Added.Any(drive => NodeOf(drive) == node && drive.Word("pool-state") == "maintenance");

    /// Returns the fault domains of a type, or of all types if none is given.
    public PSObject[] FaultDomains(string type, object within)
    {
        bool IsWanted(string own) => string.IsNullOrEmpty(type) || World.Same(type, own);
        PSObject[] By(string own, Func<Part, string> name) => !IsWanted(own) ? [] : [.. Nodes.GroupBy(name)
            .Where(group => group.Key != null && Meets(within, [.. group])).Select(group => Domain(group.Key, new(own, [.. group])))];
        return [.. By("StorageSite", node => node.Site?.Name), .. By("StorageRack", node => node.Text("rack")), .. By("StorageScaleUnit", node => node.Name),
                .. IsWanted("PhysicalDisk") ? PhysicalDisks(within) : Array.Empty<PSObject>()];
    }

    public PSObject[] StorageNodes(object within) => [.. Nodes
        .Where(node => MirrorOf(within) is Part mirror ? Coordinates(node, mirror) : Meets(within, [node])).Select(node =>
        Record.Of("Orrery.MSFT_StorageNode", node.FullName, new OrderedDictionary
        {
            ["Name"] = node.FullName, ["Manufacturer"] = "Orrery", ["SerialNumber"] = node.Id.ToString("N"),
            ["OperationalStatus"] = $"{Microsoft.FailoverClusters.PowerShell.ClusterNode.Of(node).State}",
        }, new FaultDomain("StorageNode", [node])))];

    Part[] Added => [.. Drives.Where(IsAdded)];
    Part[] Nodes => [.. Drives.Select(NodeOf).Distinct()];
    string Awareness => cluster.Text("pool.fault-domain") switch { "rack" => "StorageRack", "site" => "StorageSite", _ => "StorageScaleUnit" };
    static Part NodeOf(Part drive) => World.Get(drive.Key.Split('/')[0]);
    static bool IsAdded(Part drive) => drive.Word("pool-state") != "not-added";
    static bool Meets(object within, Part[] nodes) => within switch
    {
        FaultDomain domain => domain.Nodes.Intersect(nodes).Any(),
        Part { Kind: "disks" } drive => nodes.Contains(NodeOf(drive)),
        _ => true,
    };

    static Part MirrorOf(object source) => ((source as Disk)?.Part ?? source) is Part { Kind: "volumes" } mirror ? mirror : null;
    static bool Coordinates(Part node, Part mirror) => new Microsoft.FailoverClusters.PowerShell.ClusterSharedVolume(mirror).OwnerNode?.Part == node;

    /// Returns whether a drive belongs to the source of a storage object.
    bool Includes(object within, Part drive) => within switch
    {
        Pool => IsAdded(drive),
        Part { Kind: "disks" } other => other == drive,
        _ => MirrorOf(within) != null ? HoldsMirrors(drive) : Meets(within, [NodeOf(drive)]),
    };

    /// Returns the mirrors that belong to the source of a storage object. A storage node has the mirrors that it coordinates.
    public Part[] MirrorsOf(object within) => within switch
    {
        FaultDomain { Type: "StorageNode" } node => [.. Mirrors.Where(mirror => Coordinates(node.Nodes[0], mirror))],
        FaultDomain or Part { Kind: "disks" } => Drives.Any(drive => Includes(within, drive) && HoldsMirrors(drive)) ? Mirrors : [],
        _ => MirrorOf(within) is Part mirror ? [mirror] : Mirrors,
    };

    /// Returns whether a drive holds data. The run does not report which mirrors that data belongs to.
    bool HoldsMirrors(Part drive)
    {
        if (Mirrors.Length > 1)
            Needs.Assume("each virtual disk is taken to use every drive that holds data");
        return drive.Amount("pool-allocated") > 0;
    }

    bool IsInUse => Mirrors.Length == 0 || Mirrors.Any(mirror => mirror.Word("health") != "offline");
    static bool IsPresent(Part drive) => drive.Word("pool-state") is "current" or "stale";
    static long FootprintOf(Part mirror) => mirror.Number("size") * mirror.Number("mirror");
    static string NameOf(Part mirror) => mirror.Key.Split('/')[1];

    /// Returns the HealthStatus and OperationalStatus of a mirror.
    internal static (string, string) StatusOf(Part mirror) => mirror.Word("health") switch
    {
        "healthy" => ("Healthy", "OK"),
        "repairing" => ("Warning", "InService"),
        "degraded" => ("Warning", "Incomplete"),
        _ => ("Unknown", "Detached"),
    };

    static (string, string) StatusOfDrive(Part drive) => drive.Word("pool-state") switch
    {
        "failed" or "retired" => ("Unhealthy", "IO Error"),
        "missing" => ("Warning", "Lost Communication"),
        "maintenance" => ("Warning", "In Maintenance Mode"),
        _ => ("Healthy", "OK"),
    };

    /// Returns the object for a fault domain, with the status that all its drives share.
    PSObject Domain(string name, FaultDomain domain)
    {
        var states = Added.Where(drive => domain.Nodes.Contains(NodeOf(drive))).Select(StatusOfDrive).Distinct().ToArray();
        var (health, status) = states.Length == 1 ? states[0] : ("Healthy", "OK");
        return Record.Of($"Orrery.MSFT_{domain.Type}", name, new OrderedDictionary
        {
            ["FriendlyName"] = name, ["SerialNumber"] = World.IdOf(name).ToString("N"), ["HealthStatus"] = health, ["OperationalStatus"] = status,
            ["UniqueId"] = World.IdOf(name).ToString("N"), ["Manufacturer"] = "Orrery", ["PhysicalLocation"] = name,
        }, domain);
    }

    static PSObject PhysicalDisk(Part drive, int index)
    {
        string model = drive.Text("model") ?? "drive", id = drive.Id.ToString("N");
        var (health, status) = StatusOfDrive(drive);
        return Record.Of("Orrery.MSFT_PhysicalDisk", $"Orrery {model}", new OrderedDictionary
        {
            ["DeviceId"] = $"{1000 + index}", ["FriendlyName"] = $"Orrery {model}", ["Manufacturer"] = "Orrery", ["Model"] = $"Orrery {model}",
            ["SerialNumber"] = id, ["UniqueId"] = id, ["MediaType"] = model.StartsWith("sas") ? "HDD" : "SSD", ["BusType"] = model == "nvme" ? "NVMe" : "SAS",
            ["CanPool"] = !IsAdded(drive), ["Usage"] = drive.Word("pool-state") == "retired" ? "Retired" : "Auto-Select",
            ["Size"] = drive.Number("size"), ["AllocatedSize"] = drive.Amount("pool-allocated"), ["VirtualDiskFootprint"] = drive.Amount("pool-allocated"),
            ["HealthStatus"] = health, ["OperationalStatus"] = status, ["PhysicalLocation"] = drive.Key,
        }, drive);
    }

    PSObject VirtualDisk(Part mirror)
    {
        var (health, status) = StatusOf(mirror);
        return Record.Of("Orrery.MSFT_VirtualDisk", NameOf(mirror), new OrderedDictionary
        {
            ["FriendlyName"] = NameOf(mirror), ["UniqueId"] = mirror.Id.ToString("N"), ["ResiliencySettingName"] = "Mirror", ["ProvisioningType"] = "Fixed",
            ["NumberOfDataCopies"] = mirror.Number("mirror"), ["PhysicalDiskRedundancy"] = mirror.Number("mirror") - 1,
            ["OperationalStatus"] = status, ["HealthStatus"] = health, ["Size"] = mirror.Number("size"), ["FootprintOnPool"] = FootprintOf(mirror),
            ["AllocatedSize"] = mirror.Number("size"), ["FaultDomainAwareness"] = Awareness,
        }, mirror);
    }

    /// Returns the repair job of a mirror. A repair waits while a drive is missing, and a finished one is not listed.
    static PSObject Job(Part mirror)
    {
        long left = mirror.Amount("repair.left"), done = left > 0 ? mirror.Amount("repair.done") : 0;
        long total = done + left + mirror.Amount("repair.waiting");
        string health = mirror.Word("health"), name = $"{NameOf(mirror)}-{(health == "healthy" ? "Optimize" : "Repair")}";
        return Record.Of("Orrery.MSFT_StorageJob", name, new OrderedDictionary
        {
            ["Name"] = name, ["IsBackgroundTask"] = true, ["JobState"] = health is "repairing" or "healthy" ? "Running" : "Suspended",
            ["ElapsedTime"] = Session.Span(left > 0 ? mirror.Amount("repair.time") : 0),
            ["PercentComplete"] = (int)(100 * done / Math.Max(total, 1)), ["BytesProcessed"] = done, ["BytesTotal"] = total,
        }, mirror);
    }
}
