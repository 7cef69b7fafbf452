// The pool of a cluster, as Storage Spaces Direct shows it on each of its nodes.
using System;
using System.Collections.Specialized;
using System.Linq;
using System.Management.Automation;

namespace Orrery;

public sealed class Pool(Part cluster)
{
    /// Of the cluster of a node or a volume. Null if there is none.
    public static Pool Of(Part part) => part.Kind is "nodes" or "volumes" && part.Cluster?.Has("pool.disks") == true ? new(part.Cluster) : null;

    public Part[] Drives => [.. cluster.Texts("pool.disks").Select(World.Get)];
    public Part[] Mirrors => [.. World.Volumes.Where(volume => volume.Cluster == cluster && volume.Has("mirror"))];
    public bool IsWell => Mirrors.All(mirror => mirror.Word("health") == "healthy");

    public PSObject Instance => Record.Of("Orrery.MSFT_StoragePool", $"S2D on {cluster}", new OrderedDictionary
    {
        ["FriendlyName"] = $"S2D on {cluster}", ["IsPrimordial"] = false, ["IsClustered"] = true,
        ["OperationalStatus"] = Drives.All(IsPresent) ? "OK" : IsInUse ? "Degraded" : Record.Unknown,
        ["HealthStatus"] = Drives.All(IsPresent) ? "Healthy" : IsInUse ? "Warning" : Record.Unknown, ["IsReadOnly"] = IsInUse ? false : Record.Unknown,
        ["Size"] = Drives.Sum(drive => drive.Number("size")), ["AllocatedSize"] = Mirrors.Sum(FootprintOf),
    }, this);

    public PSObject[] PhysicalDisks => [.. Drives.Select(PhysicalDisk)];
    public PSObject[] VirtualDisks => [.. Mirrors.Select(VirtualDisk)];
    public PSObject[] Jobs => [.. Mirrors.Where(mirror => mirror.Word("health") != "healthy").Select(Job)];

    bool IsInUse => Mirrors.Length == 0 || Mirrors.Any(mirror => mirror.Word("health") != "offline");
    static bool IsPresent(Part drive) => drive.Word("pool-state") is "current" or "stale";
    static long FootprintOf(Part mirror) => mirror.Number("size") * mirror.Number("mirror");
    static string NameOf(Part mirror) => mirror.Key.Split('/')[1];

    /// HealthStatus and OperationalStatus.
    internal static (string, string) StatusOf(Part mirror) => mirror.Word("health") switch
    {
        "healthy" => ("Healthy", "OK"),
        "repairing" => ("Warning", "InService"),
        "degraded" => ("Warning", "Incomplete"),
        _ => ("Unknown", "Detached"),
    };

    static PSObject PhysicalDisk(Part drive, int index)
    {
        string model = drive.Text("model") ?? "drive", id = drive.Id.ToString("N");
        var (health, status) = IsPresent(drive) ? ("Healthy", "OK") : drive.Word("pool-state") == "failed" ? ("Unhealthy", "IO Error") : ("Warning", "Lost Communication");
        return Record.Of("Orrery.MSFT_PhysicalDisk", $"Orrery {model}", new OrderedDictionary
        {
            ["DeviceId"] = $"{1000 + index}", ["FriendlyName"] = $"Orrery {model}", ["Manufacturer"] = "Orrery", ["Model"] = $"Orrery {model}",
            ["SerialNumber"] = id, ["UniqueId"] = id, ["MediaType"] = model.StartsWith("sas") ? "HDD" : "SSD", ["BusType"] = model == "nvme" ? "NVMe" : "SAS",
            ["CanPool"] = false, ["Usage"] = "Auto-Select", ["Size"] = drive.Number("size"), ["HealthStatus"] = health, ["OperationalStatus"] = status,
            ["PhysicalLocation"] = drive.Key,
        }, drive);
    }

    static PSObject VirtualDisk(Part mirror)
    {
        var (health, status) = StatusOf(mirror);
        return Record.Of("Orrery.MSFT_VirtualDisk", NameOf(mirror), new OrderedDictionary
        {
            ["FriendlyName"] = NameOf(mirror), ["UniqueId"] = mirror.Id.ToString("N"), ["ResiliencySettingName"] = "Mirror", ["ProvisioningType"] = "Fixed",
            ["NumberOfDataCopies"] = mirror.Number("mirror"), ["PhysicalDiskRedundancy"] = mirror.Number("mirror") - 1,
            ["OperationalStatus"] = status, ["HealthStatus"] = health, ["Size"] = mirror.Number("size"), ["FootprintOnPool"] = FootprintOf(mirror),
        }, mirror);
    }

    /// A repair waits while a drive is missing. Those that are over are not listed.
    static PSObject Job(Part mirror)
    {
        long left = mirror.Amount("repair.left"), done = left > 0 ? mirror.Amount("repair.done") : 0;
        return Record.Of("Orrery.MSFT_StorageJob", $"{NameOf(mirror)}-Repair", new OrderedDictionary
        {
            ["Name"] = $"{NameOf(mirror)}-Repair", ["IsBackgroundTask"] = true, ["JobState"] = mirror.Word("health") == "repairing" ? "Running" : "Suspended",
            ["PercentComplete"] = (int)(100 * done / Math.Max(done + left, 1)), ["BytesProcessed"] = done, ["BytesTotal"] = done + left,
        }, mirror);
    }
}
