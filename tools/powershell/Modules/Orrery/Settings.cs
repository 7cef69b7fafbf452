// Changes settings. One table translates each property or parameter of Windows into keys of the scenario, and the
// session's request `set` carries them out (tools/session/settings.h).
using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.FailoverClusters.PowerShell;
using Microsoft.HyperV.PowerShell;

namespace Orrery;

/// A value of a key that has a unit. `Amount` is the integer by which the session lists it.
readonly record struct Quantity(long Amount, string Text)
{
    public static Quantity Time(long count, string unit, long unitNs) => new(count * unitNs, count + unit);
    public static Quantity Milliseconds(long count) => Time(count, "ms", Session.Millisecond);
    public static Quantity Seconds(long count) => Time(count, "s", Session.Second);
    public static Quantity Hours(long count) => Time(count, "h", Session.Hour);
    public static Quantity Bytes(long count) => new(count, count + "B");
    public static Quantity Percent(long count) => new(count * 10_000_000, count + "%");
}

/// The changes of one cmdlet or assignment to one object, while the table collects them.
sealed class Change(string kind, Part part, string caller)
{
    public readonly SortedDictionary<(string Part, string Path), object> Values = [];
    public readonly Dictionary<string, object> Kept = [];
    /// The property or parameter that is being translated, and its new value.
    public string Name;
    public object Value;

    public string Kind => kind;
    public Part Part => part;
    public string Title => caller == null ? Name : $"{caller} -{Name}";
    public bool Flag => LanguagePrimitives.IsTrue(Value);
    public string[] Texts => [.. (Value is IEnumerable list and not string ? list.Cast<object>() : [Value]).Select(one => $"{one}").Where(text => text != "")];

    /// Returns the value as a number, which Windows accepts only within these limits.
    public long Number(long min = 0, long max = uint.MaxValue) => LanguagePrimitives.TryConvertTo(Value, out long number) && number >= min && number <= max
        ? number : throw new ClusterException($"{Name} takes {min} to {max}, and not '{Value}'");

    /// Returns what the value stands for. `pairs` has each value that Windows accepts, followed by its meaning.
    public object Choose(params object[] pairs)
    {
        object[][] choices = [.. pairs.Chunk(2)];
        return (choices.FirstOrDefault(pair => World.Same($"{pair[0]}", $"{Value}"))
            ?? throw new ClusterException($"{Name} takes {string.Join(", ", choices.Select(pair => pair[0]))}, and not '{Value}'"))[1];
    }

    public void Set(string path, object value, Part other = null) => Values[((other ?? part).Key, path)] = value;
    public bool Sets(string path) => Values.ContainsKey((part.Key, path));
    /// Returns the quantity that a key will have after this change.
    public long Next(string path, long present) => Values.GetValueOrDefault((part.Key, path)) switch { Quantity next => next.Amount, long next => next, _ => present };
    /// Remembers the value for the script's later queries.
    public void Keep() => Kept[Name] = Value;
    public NotSupportedException Lack(string what = null) => Needs.Add(what ?? $"setting {Title} to {string.Join(", ", Texts)} is not simulated");
}

public static class Settings
{
    static readonly Dictionary<(string Kind, Part Part, string Name), object> kept = [];
    static readonly Dictionary<(string Kind, string Name), Action<Change>> table = [];
    /// The keys that Hyper-V changes only while the VM is off.
    static readonly string[] whileOff = ["vcpus", "guest.compatible", "dynamic-memory", "stop-action"];

    static void Row(string kind, string names, Action<Change> write)
    {
        foreach (string name in names.Split(' '))
            table.Add((kind, name), write);
    }

    /// The row of a setting that the model lacks, and that decides nothing that it simulates.
    static void WithoutEffect(Change change)
    {
        change.Keep();
        Needs.Assume($"{change.Title} is not simulated: the script sees the new value, which has no effect");
    }

    static Settings()
    {
        Row("Cluster", "SameSubnetDelay", c => c.Set("heartbeat.interval", Quantity.Milliseconds(c.Number(250, 2000))));
        Row("Cluster", "SameSubnetThreshold", c => c.Set("heartbeat.threshold", c.Number(3, 120)));
        Row("Cluster", "CrossSubnetThreshold CrossSiteThreshold", c => c.Set("heartbeat.cross-subnet-threshold", c.Number(3, 120)));
        Row("Cluster", "ResiliencyDefaultPeriod", c => c.Set("isolation", Quantity.Seconds(c.Number())));
        Row("Cluster", "ResiliencyLevel", WriteResiliencyLevel);
        Row("Cluster", "QuarantineThreshold", c => c.Set("quarantine.threshold", c.Number()));
        Row("Cluster", "QuarantineDuration", c => c.Set("quarantine.duration", Quantity.Seconds(c.Number())));
        Row("Cluster", "AutoBalancerMode", c => c.Set("balance.mode", c.Choose(0, "none", 1, null, 2, "move") ?? throw c.Lack()));
        Row("Cluster", "AutoBalancerLevel", c => c.Set("balance.above", c.Choose(1, Quantity.Percent(80), 2, Quantity.Percent(70), 3, Quantity.Percent(60))));
        Row("Cluster", "DrainOnShutdown", c => c.Set("on-shutdown", c.Choose(0, "save", 1, "conditional")));
        Row("Cluster", "ClusterEnforcedAntiAffinity", c => c.Set("failover.strict-anti-affinity", c.Choose(0, false, 1, true)));
        Row("Cluster", "CsvBalancer", c => c.Set("spread-volumes", c.Choose(0, false, 1, true)));
        Row("Cluster", "DynamicQuorum", c => c.Set("quorum", c.Choose(0, "static", 1, c.Part.Text("quorum") == "dynamic-nodes" ? "dynamic-nodes" : "dynamic")));
        Row("Cluster", "PreferredSite", c => c.Set("preferred-site", c.Texts.Select(site => World.Named(World.Sites, site)?.Key ?? site).FirstOrDefault()));
        Row("Cluster", "LowerQuorumPriorityNodeId", c => c.Set("loses-ties", c.Part.Texts("nodes").Where((_, index) => index + 1 == c.Number(0, c.Part.Texts("nodes").Length)).ToArray()));
        Row("Cluster", "MaximumParallelMigrations", c => Array.ForEach(c.Part.Texts("nodes"), node => WriteMigrations(c, World.Get(node))));
        Row("Cluster", "Witness", c => c.Set("witness", c.Value));
        Row("Cluster", "Description CrossSubnetDelay CrossSiteDelay BlockCacheSize ClusterLogLevel", WithoutEffect);

        Row("ClusterNode", "NodeWeight", c => c.Set("no-vote",
            c.Part.Cluster.Texts("nodes").Where(node => node == c.Part.Key ? c.Number(0, 1) == 0 : c.Part.Cluster.Texts("no-vote").Contains(node)).ToArray(), c.Part.Cluster));

        Row("ClusterGroup", "Priority", c => c.Set("failover.priority", c.Choose(3000, "high", 2000, "medium", 1000, "low", 0, "no-auto-start")));
        Row("ClusterGroup", "AntiAffinityClassNames", c => c.Set("failover.anti-affinity", c.Texts.Distinct().Count() <= 1 ? c.Texts.FirstOrDefault() : throw c.Lack()));
        Row("ClusterGroup", "AutoFailbackType", c => c.Set("failover.failback", c.Choose(0, null, 1, Quantity.Milliseconds(c.Part.Number("failover.failback", 0) / Session.Millisecond))));
        Row("ClusterGroup", "FailbackWindowStart FailbackWindowEnd", WriteFailbackWindow);
        Row("ClusterGroup", "FailoverThreshold", c => c.Set("failover.threshold", c.Number() == uint.MaxValue ? c.Part.Cluster.Texts("nodes").Length - 1 : c.Number()));
        Row("ClusterGroup", "FailoverPeriod", c => c.Set("failover.period", Quantity.Hours(c.Number(0, 1193))));
        Row("ClusterGroup", "ResiliencyPeriod", c => c.Set("failover.isolation", c.Number() == uint.MaxValue ? null : Quantity.Seconds(c.Number())));
        Row("ClusterGroup", "Description", WithoutEffect);

        Row("ClusterResource", "PossibleOwners", c => c.Set("failover.possible-owners", c.Texts));
        Row("ClusterResource", "RestartThreshold", c => c.Set("failover.restarts", c.Number()));
        Row("ClusterResource", "RestartPeriod", c => c.Set("failover.restart-period", Quantity.Milliseconds(c.Number())));
        Row("ClusterResource", "RetryPeriodOnFailure", c => c.Set("failover.retry-after", Quantity.Milliseconds(c.Number() == uint.MaxValue ? 0 : c.Number())));
        Row("ClusterResource", "OfflineAction", c => c.Set("failover.offline-action", c.Choose(0, "turn-off", 1, "save", 2, "shut-down", 3, "shut-down")));
        Row("ClusterResource", "CheckHeartbeat", c => c.Set("failover.heartbeat-timeout",
            Quantity.Seconds(c.Number(0, 1) == 0 ? 0 : c.Part.Number("failover.heartbeat-timeout") is > 0 and long time ? time / Session.Second : throw c.Lack())));

        Row("ClusterResourceType", "MigrationExcludeNetworks MigrationNetworkOrder", WriteMigrationNetworks);
        Row("ClusterNetwork", "Role", c => WriteNetwork(c, "role", c.Choose("None", "none", "Cluster", "cluster", "ClusterAndClient", "cluster-and-client")));
        Row("ClusterNetwork", "Metric", c => WriteNetwork(c, "metric", c.Number(1)));
        Row("ClusterNetwork", "AutoMetric", c => WriteNetwork(c, "metric", c.Flag ? null : ClusterOf(c).Number($"networks.{c.Part.Key}.metric")));
        Row("ClusterNetwork", "Name Description", WithoutEffect);

        Row("VMHost", "MaximumVirtualMachineMigrations", c => WriteMigrations(c, c.Part));
        Row("VMHost", "MaximumStorageMigrations", c => c.Set("migration.max-storage-moves", c.Number(1)));
        Row("VMHost", "VirtualMachineMigrationAuthenticationType UseAnyNetworkForMigration VirtualHardDiskPath VirtualMachinePath " +
            "NumaSpanningEnabled EnableEnhancedSessionMode", WithoutEffect);
        Row("VMHost", "VirtualMachineMigrationEnabled", c => c.Keep());
        Row("VMReplicationServer", "ReplicationEnabled", c => c.Keep());
        Row("VMReplicationServer", "AllowedAuthenticationType ReplicationAllowedFromAnyServer DefaultStorageLocation KerberosAuthenticationPort " +
            "CertificateAuthenticationPort", WithoutEffect);

        Row("VM", "ProcessorCount Count", c => c.Set("vcpus", c.Number(1, 2048)));
        Row("VM", "CompatibilityForMigrationEnabled", c => c.Set("guest.compatible", c.Flag));
        Row("VM", "MemoryStartupBytes StartupBytes", c => c.Set("memory", MemoryOf(c)));
        Row("VM", "MemoryMinimumBytes MinimumBytes", c => c.Set("dynamic-memory.minimum", MemoryOf(c)));
        Row("VM", "MemoryMaximumBytes MaximumBytes", c => c.Set("dynamic-memory.maximum", MemoryOf(c)));
        Row("VM", "Buffer", c => c.Set("dynamic-memory.buffer", Quantity.Percent(c.Number(5, 2000))));
        Row("VM", "Priority", c => c.Set("dynamic-memory.priority", c.Number(0, 100)));
        Row("VM", "DynamicMemory DynamicMemoryEnabled", c => WriteDynamicMemory(c, c.Flag));
        Row("VM", "StaticMemory", c => WriteDynamicMemory(c, false));
        Row("VM", "AutomaticStartAction", WriteStartAction);
        Row("VM", "AutomaticStopAction", c => c.Set("stop-action", c.Choose("TurnOff", "turn-off", "Save", "save", "ShutDown", "shut-down")));
        Row("VM", "CheckpointType", WriteCheckpointType);
        Row("VM", "VSS", c => c.Set("backup-service", c.Flag));
        Row("VM", "Cds", c => c.Set("cds", c.Texts));
        Row("VM", "Notes AutomaticStartDelay AutomaticCheckpointsEnabled Reserve Maximum RelativeWeight ExposeVirtualizationExtensions " +
            "CompatibilityForOlderOperatingSystemsEnabled", WithoutEffect);

        Row("VMReplication", "ReplicationFrequencySec", c => c.Set("replica.every", c.Choose(30, Quantity.Seconds(30), 300, Quantity.Seconds(300), 900, Quantity.Seconds(900))));
        Row("VMReplication", "RecoveryHistory", c => c.Set("replica.points", c.Number(0, 24)));
        Row("VMReplication", "VSSSnapshotFrequencyHour", c => c.Set("replica.consistent-every", c.Number(0, 12) == 0 ? null : Quantity.Hours(c.Number())));
        Row("VMReplication", "DisableVSSSnapshotReplication", c => c.Set("replica.consistent-every", null));
        Row("VMReplication", "CompressionEnabled", c => c.Set("replica.compress", c.Flag));
        Row("VMReplication", "AutoResynchronizeEnabled", c => c.Set("replica.resync.start", c.Flag ? "auto" : "manual"));
        Row("VMReplication", "AutoResynchronizeIntervalStart AutoResynchronizeIntervalEnd", WriteResyncWindow);
        Row("VMReplication", "ReplicaSite", WriteReplicaSite);
        Row("VMReplication", "ExcludedDisks", c => Array.ForEach(c.Texts, number => c.Set($"disks.{int.Parse(number) - 1}.replicate", false)));
    }

    // ---- rows of more than one key ----

    static void WriteMigrations(Change change, Part node)
    {
        change.Set("migration.max-at-once", change.Number(1), node);
        change.Set("migration.max-per-pair", change.Number(1), node);
        if (change.Kind == "VMHost" && node.Cluster?.Windows.ClusterLevel >= 11)
            Needs.Assume($"{change.Title} sets the limit of a cluster's node; in Windows the cluster's MaximumParallelMigrations takes precedence");
    }

    static void WriteResiliencyLevel(Change change)
    {
        if (!(bool)change.Choose(1, false, "IsolateOnSpecialHeartbeat", false, 2, true, "AlwaysIsolate", true))
        {
            change.Set("isolation", Quantity.Seconds(0));
            Needs.Assume("ResiliencyLevel 1 is taken for a ResiliencyDefaultPeriod of 0");
        }
        else if (change.Part.Number("isolation") == 0)
            throw change.Lack("ResiliencyLevel 2 is simulated only with a ResiliencyDefaultPeriod; set that first");
    }

    /// Windows has a window only when both hours are set.
    static void WriteFailbackWindow(Change change)
    {
        var group = new ClusterGroup(change.Part, GroupType.VirtualMachine);
        long hour = change.Number() == uint.MaxValue ? uint.MaxValue : change.Number(0, 23);
        (long start, long end) = change.Name == "FailbackWindowStart" ? (hour, (long)group.FailbackWindowEnd) : (group.FailbackWindowStart, hour);
        bool hasWindow = start < 24 && end < 24 && start != end;
        (change.Kept["FailbackWindowStart"], change.Kept["FailbackWindowEnd"]) = (start, end);
        change.Set("failover.failback-from", Quantity.Hours(hasWindow ? start : 0));
        change.Set("failover.failback-for", Quantity.Hours(hasWindow ? (end - start + 24) % 24 : 24));
    }

    static Part ClusterOf(Change change) => (Part)change.Kept[nameof(Cluster)];
    static void WriteNetwork(Change change, string key, object value) => change.Set($"networks.{change.Part.Key}.{key}", value, ClusterOf(change));

    /// The model has one list: the networks in their order, without those that are excluded or have the role None.
    static void WriteMigrationNetworks(Change change)
    {
        change.Keep();
        ClusterNetwork[] all = Find.NetworksOf(new Cluster(change.Part));
        string[] present = change.Part.Texts("migration-networks");
        string[] KeysOf(string name, IEnumerable<string> otherwise) => (change.Kept.GetValueOrDefault(name) ?? kept.GetValueOrDefault((change.Kind, change.Part, name))) is object ids
            ? [.. $"{ids}".Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Select(id => all.FirstOrDefault(network => World.Same(network.Id, id))?.Part.Key ?? throw new ClusterException($"'{id}' is not the ID of a cluster network"))]
            : [.. otherwise];
        string[] usable = [.. all.Where(network => network.Role != ClusterNetworkRole.None).OrderByDescending(network => network.Part.Number("rate", 0)).Select(network => network.Part.Key)];
        string[] excluded = KeysOf("MigrationExcludeNetworks", present.Length > 0 ? usable.Except(present) : []);
        string[] chosen = [.. KeysOf("MigrationNetworkOrder", present).Union(usable).Intersect(usable).Except(excluded)];
        change.Set("migration-networks", chosen.Length > 0 ? chosen : throw change.Lack("a cluster without any network for live migration is not simulated"));
    }

    static Quantity MemoryOf(Change change) => change.Number(1, long.MaxValue) % (2 << 20) == 0 ? Quantity.Bytes(change.Number(1, long.MaxValue))
        : throw new ClusterException($"{change.Name} has to be a multiple of 2 MB");

    static void WriteDynamicMemory(Change change, bool isOn)
    {
        if (isOn != change.Part.Has("dynamic-memory"))
            change.Set("dynamic-memory", isOn ? new Dictionary<string, object> { ["priority"] = 50 } : null);
    }

    static void WriteStartAction(Change change)
    {
        if (change.Part.Cluster != null)
        {
            WithoutEffect(change);
            return;
        }
        change.Set("starts-with-node", change.Choose("Nothing", false, "StartIfRunning", true, "Start", true));
        change.Set("always-starts", World.Same($"{change.Value}", "Start"));
    }

    static void WriteCheckpointType(Change change)
    {
        change.Keep(); // Checkpoint-VM tests for Disabled and ProductionOnly.
        if (change.Choose("Disabled", null, "Standard", "standard", "Production", "production", "ProductionOnly", "production") is string type)
            change.Set("snapshots.type", type);
    }

    static void WriteResyncWindow(Change change)
    {
        const long Day = 24 * 3600;
        long seconds = (long)((TimeSpan)change.Value).TotalSeconds;
        if (seconds is < 0 or >= Day)
            throw new ClusterException($"{change.Name} takes a time of day, and not '{change.Value}'");
        long start = change.Next("replica.resync.from", change.Part.Number("replica.resync.from", 0)) / Session.Second;
        long end = start + change.Next("replica.resync.for", change.Part.Number("replica.resync.for", Day * Session.Second)) / Session.Second;
        (start, end) = change.Name.EndsWith("Start") ? (seconds, end % Day) : (start, seconds);
        change.Set("replica.resync.from", Quantity.Seconds(start));
        change.Set("replica.resync.for", Quantity.Seconds(end == start ? Day : (end - start + Day) % Day));
    }

    /// Gives the VM a replica whose first copy waits for Start-VMInitialReplication.
    static void WriteReplicaSite(Change change) => change.Set("replica",
        new Dictionary<string, object> { ["to"] = change.Value, ["as"] = "vhdx", ["first-copy"] = new Dictionary<string, object> { ["at"] = "8760h" } });

    // ---- what Hyper-V refuses ----

    static void CheckMemory(Change change, VirtualMachine vm, bool isOff)
    {
        bool isDynamic = change.Sets("dynamic-memory") ? !vm.DynamicMemoryEnabled : vm.DynamicMemoryEnabled;
        var limits = change.Values.Keys.Where(key => key.Path.StartsWith("dynamic-memory.")).ToList();
        if (!isDynamic && limits.Count > 0)
        {
            limits.ForEach(key => change.Values.Remove(key));
            Needs.Assume("the limits, the buffer and the priority of memory have no effect on a VM with static memory, and are not kept");
        }

        if (change.Sets("memory") && !isOff && (isDynamic || vm.Host.Windows.ClusterLevel < 9))
            throw new ClusterException("its startup memory can change only while it is off");
        long startup = change.Next("memory", vm.MemoryStartup);
        long minimum = change.Next("dynamic-memory.minimum", vm.DynamicMemoryEnabled ? vm.MemoryMinimum : startup);
        long maximum = change.Next("dynamic-memory.maximum", vm.DynamicMemoryEnabled ? vm.MemoryMaximum : startup);
        if (isDynamic && (minimum > startup || startup > maximum))
            throw new ClusterException("its startup memory has to lie between the minimum and the maximum");
        if (isDynamic && !vm.DynamicMemoryEnabled && !(change.Sets("dynamic-memory.minimum") && change.Sets("dynamic-memory.maximum")))
            Needs.Assume("a limit of dynamic memory that the script does not set is taken for the startup memory");
    }

    static void CheckVm(Change change)
    {
        var vm = VirtualMachine.Of(change.Part);
        bool isOff = vm.State == VMState.Off;
        if (!isOff && whileOff.Any(change.Sets))
            throw new ClusterException($"it is {vm.State.ToString().ToLowerInvariant()}, and has to be off for that");
        CheckMemory(change, vm, isOff);

        if (change.Sets("replica.points") || change.Sets("replica.consistent-every"))
        {
            bool hasPoints = change.Next("replica.points", change.Part.Number("replica.points", 0)) > 0;
            if (!hasPoints && change.Next("replica.consistent-every", 0) > 0)
                throw new ClusterException("VSSSnapshotFrequencyHour needs a RecoveryHistory");
            if (!hasPoints && change.Part.Has("replica.consistent-every"))
                change.Set("replica.consistent-every", null);
        }
    }

    // ---- carrying a change out ----

    static bool IsPresent(Part part, string path, object value) => !path.StartsWith("dynamic-memory.") && value switch
    {
        null => !part.Has(path),
        Quantity quantity => part.Number(path, -1) == quantity.Amount,
        string[] names => part.Texts(path).SequenceEqual(names),
        IDictionary => false,
        _ => !path.StartsWith("disks.") && !path.EndsWith(".metric") && (part.Text(path) ?? "false") == (value is bool flag ? (flag ? "true" : "false") : $"{value}"),
    };

    static void Await(Order order)
    {
        order.Wait(-1);
        if (order.Failure != null)
            throw new ClusterException(order.Failure);
    }

    /// Sends the new values of one part. The limits of dynamic memory have an order of their own, which the hosts store.
    static void Send(Part part, Dictionary<string, object> values, string title)
    {
        bool hasLimits = Order.Last("set-memory", "vm", part.Key) != null;
        var limits = values.Where(pair => pair.Key.StartsWith("dynamic-memory.")).ToDictionary(pair => pair.Key.Split('.')[1], pair => pair.Value);
        if (limits.Count > 0 && !values.ContainsKey("dynamic-memory") && !values.ContainsKey("memory"))
        {
            Await(new Order(new Hashtable { ["set-memory"] = new Hashtable(limits) { ["vm"] = part.Key } }, true));
            values = values.Where(pair => !pair.Key.StartsWith("dynamic-memory.")).ToDictionary();
        }
        else if (hasLimits && (values.ContainsKey("dynamic-memory") || limits.Count > 0))
            throw Needs.Add($"changing the kind or the size of the memory of {part} after its limits is not simulated");
        if (values.Count == 0)
            return;

        JsonNode result;
        Order.Prepare();
        try
        {
            result = Session.Call("set", new { part = part.Key, values, title, rewrite = true });
        }
        catch (ClusterException refusal)
        {
            throw Needs.Add($"{title} is not simulated here: {refusal.Message}");
        }
        part.FollowSettings();
        if (result["name"] is JsonNode name)
            Await(Order.Adopt((string)name, JsonSerializer.SerializeToNode(new { configure = new { part = part.Key } })));
        else
            Needs.Assume($"{title} holds from the start of the run, because the simulated world is built with it");
    }

    /// Changes the settings of one object. Throws a ClusterException for what Windows refuses, and a need for what the model lacks.
    static void Apply(Change change, string subject, IEnumerable<(string Name, object Value)> settings)
    {
        var names = new List<string>();
        string only = ""; // The report names the value if there is only one.
        foreach ((string name, object value) in settings)
        {
            (change.Name, change.Value) = (name, (value as PSObject)?.BaseObject ?? value);
            int before = change.Values.Count;
            (table.GetValueOrDefault((change.Kind, name)) ?? throw change.Lack($"setting the property '{name}' of a {change.Kind} is not simulated"))(change);
            if (change.Values.Count > before)
            {
                names.Add(name);
                only = change.Value is SwitchParameter || name.StartsWith("Migration") ? "" : $" to {string.Join(", ", change.Texts.DefaultIfEmpty("none"))}";
            }
        }
        foreach (var key in change.Values.Where(pair => IsPresent(World.Get(pair.Key.Part), pair.Key.Path, pair.Value)).Select(pair => pair.Key).ToArray())
            change.Values.Remove(key);
        if (change.Kind is "VM" or "VMReplication")
            CheckVm(change);

        string what = names.Count > 1 ? $"{string.Join(", ", names[..^1])} and {names[^1]}" : names.FirstOrDefault();
        foreach (var group in change.Values.GroupBy(pair => pair.Key.Part))
            Send(World.Get(group.Key), group.ToDictionary(pair => pair.Key.Path, pair => pair.Value is Quantity quantity ? quantity.Text : pair.Value),
                subject ?? $"setting {what} of {(change.Kind == "Cluster" ? World.Get(group.Key) : change.Part)}{(names.Count == 1 ? only : "")}");
        foreach ((string name, object value) in change.Kept)
            kept[(change.Kind, change.Part, name)] = value;
    }

    /// Assigns a property of an object of the cluster.
    internal static void Assign(ClusterObject target, string name, object value)
    {
        var change = new Change(target.GetType().Name, target.Part, null);
        if (target is ClusterNetwork network)
            change.Kept[nameof(Cluster)] = network.Cluster.Part;
        if (!HasSettings(target))
            throw Needs.Add($"changing the settings of '{target}' is not simulated");
        Session.Charge();
        try
        {
            Apply(change, null, [(name, value)]);
        }
        catch (ClusterException refusal)
        {
            throw new ClusterCmdletException($"Could not change {target}: {refusal.Message}.");
        }
    }

    /// Returns whether the object stands for a part of the scenario. The core groups and their resources do not.
    public static bool HasSettings(ClusterObject target) => target switch
    {
        ClusterGroup group => !group.IsCoreGroup,
        ClusterResource resource => resource.ResourceType.Name == "Virtual Machine",
        ClusterResourceType type => type.Name == "Virtual Machine",
        _ => true,
    };

    /// Changes an object by the cmdlet's parameters that the table has for its kind, and by `further` settings.
    /// `subject` is what the report calls the change, or empty. Reports a refusal, and returns whether there was none.
    public static bool Change(PSCmdlet cmdlet, string kind, Part part, IDictionary further = null, string subject = "")
    {
        var given = cmdlet.MyInvocation.BoundParameters.Where(pair => table.ContainsKey((kind, pair.Key)) && pair.Value is not SwitchParameter { IsPresent: false })
            .Select(pair => (pair.Key, pair.Value));
        var others = further?.Keys.Cast<object>().Select(key => (table.Keys.Select(row => row.Name).FirstOrDefault(name => World.Same(name, $"{key}")) ?? $"{key}", further[key])) ?? [];
        try
        {
            Apply(new Change(kind, part, cmdlet.MyInvocation.MyCommand.Name), subject == "" ? null : subject, [.. others.OrderBy(pair => pair.Item1, StringComparer.Ordinal), .. given]);
            return true;
        }
        catch (ClusterException refusal)
        {
            Session.Fail(cmdlet, $"Could not change {part}: {refusal.Message}.", part);
        }
        catch (NotSupportedException need)
        {
            cmdlet.ThrowTerminatingError(new ErrorRecord(need, "NotSimulated", ErrorCategory.NotImplemented, null));
        }
        return false;
    }

    /// Replaces each of an object's properties that the script has set, although the model lacks it.
    public static IDictionary WithKept(string kind, Part part, IDictionary properties)
    {
        foreach (var pair in kept.Where(pair => pair.Key.Kind == kind && pair.Key.Part == part && properties.Contains(pair.Key.Name)))
            properties[pair.Key.Name] = pair.Value;
        return properties;
    }

    /// Returns the value that the script has given to a setting that the model lacks, or `otherwise`.
    public static object Kept(string kind, Part part, string name, object otherwise) => kept.GetValueOrDefault((kind, part, name), otherwise);
    internal static T KeptAs<T>(string kind, Part part, string name, T otherwise) =>
        kept.TryGetValue((kind, part, name), out object value) ? LanguagePrimitives.ConvertTo<T>(value) : otherwise;
}
