// The DVD drives of VMs. The scenario knows only where their images lie (`cds`), so the drives are kept here.
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Microsoft.FailoverClusters.PowerShell;
using Orrery;

namespace Microsoft.HyperV.PowerShell;

public sealed class DvdDrive(VirtualMachine vm, int slot) : VMObject(vm)
{
    /// The image in a drive. `Place` is one of the VM's `cds`.
    sealed record Image(string Path, string Place);
    static readonly Dictionary<Part, SortedDictionary<int, Image>> all = [];

    static SortedDictionary<int, Image> ImagesOf(Part vm)
    {
        if (!all.ContainsKey(vm))
            all[vm] = new(vm.Texts("cds").Select((place, slot) => (slot, new Image($@"{FolderOf(place)}\{vm.Key}.iso", place))).ToDictionary());
        return all[vm];
    }

    static string FolderOf(string place) => World.Get(place)?.Kind == "volumes" ? ClusterSharedVolumeInfo.PathOf(place)
        : World.Get(place)?.Kind == "nodes" ? @"C:\ISO" : place.Contains('/') ? @"\\" + place.Replace('/', '\\') : $@"\\{place}\iso";

    static Image ImageAt(VirtualMachine vm, string path)
    {
        path = path.Replace(Drive.Root, "C:").Replace('/', '\\');
        if (Regex.Match(path, @"^.:\\ClusterStorage\\([^\\]+)", RegexOptions.IgnoreCase) is { Success: true } onVolume)
            return new(path, World.Volumes.FirstOrDefault(volume => volume.Cluster == vm.Host.Cluster && World.Same(volume.Key.Split('/')[1], onVolume.Groups[1].Value))?.Key
                ?? throw new ClusterException($"the path '{path}' does not exist"));
        if (Regex.Match(path, @"^\\\\([^\\]+)\\([^\\]+)") is not { Success: true } onShare)
            return new(path, vm.Host.Key);
        Part server = World.Named([.. World.Clients, .. World.Arrays], onShare.Groups[1].Value) ?? throw Needs.Add($"the file server of {path} is not in the scenario");
        return new(path, server.Kind == "clients" ? server.Key : $"{server.Key}/{onShare.Groups[2].Value}");
    }

    /// Returns the drives of a VM. A VM that is tied to its node gets a note, because the scenario does not tell why it is.
    public static DvdDrive[] Of(VirtualMachine vm, bool warns = false)
    {
        if (warns && (vm.Part.Text("migration") == "none" || vm.Part.Texts("devices-on").Length > 0))
            Needs.Assume($"{vm} cannot move freely in the scenario; if a local ISO image is the reason, name its node in `cds` instead, so that a DVD drive shows it");
        return [.. ImagesOf(vm.Part).Keys.Select(slot => new DvdDrive(vm, slot))];
    }

    /// Returns whether a node has the devices of a VM and its local images.
    public static bool HasDevices(Part node, Part vm) =>
        (vm.Texts("devices-on").Length == 0 || vm.Texts("devices-on").Contains(node.Key)) &&
        vm.Texts("cds").All(place => place == node.Key || World.Get(place)?.Kind != "nodes");

    /// Returns a drive that the VM does not have until Insert is called.
    public static DvdDrive Next(VirtualMachine vm) => new(vm, Enumerable.Range(0, 64).First(slot => !ImagesOf(vm.Part).ContainsKey(slot)));

    /// Inserts an image, or ejects it if `path` is empty. With `removes`, the VM loses the drive. Reports a refusal, and returns whether there was none.
    public bool Insert(PSCmdlet cmdlet, string path, bool removes = false)
    {
        if (Replica.ActiveSite(VM.Part) != 0)
            Session.Lack(cmdlet, $"changing the DVD drives of {VM}, which has failed over to its replica, is not simulated");
        var images = new SortedDictionary<int, Image>(ImagesOf(VM.Part));
        try
        {
            images[slot] = path == "" ? null : ImageAt(VM, path);
        }
        catch (ClusterException refusal)
        {
            Session.Fail(cmdlet, $"Could not change {VM}: {refusal.Message}.", VM);
            return false;
        }

        var settings = new Hashtable { ["Cds"] = images.Values.Select(image => image?.Place).OfType<string>().Distinct().ToArray() };
        if (!Settings.Change(cmdlet, "VM", VM.Part, settings, path == "" ? $"ejecting the DVD of {VM}" : $"inserting a DVD into {VM}"))
            return false;
        if (removes)
            images.Remove(slot);
        all[VM.Part] = images;
        return true;
    }

    protected override Shown Holder => VM;
    public string Name => $"DVD Drive on {ControllerType} controller number {ControllerNumber} at location {ControllerLocation}";
    public string Id => $@"Microsoft:{VMId}\dvd{slot}";
    public string Path => ImagesOf(VM.Part).GetValueOrDefault(slot)?.Path;
    public string DvdMediaType => Path == null ? "None" : "ISO";
    public string ControllerType => VM.Generation == 1 ? "IDE" : "SCSI";
    public int ControllerNumber => VM.Generation == 1 ? 1 : 0;
    public int ControllerLocation => slot + VM.HardDrives.Count(drive => drive.ControllerType == ControllerType && drive.ControllerNumber == ControllerNumber);
    public string PoolName => "Primordial";
    public override string ToString() => Name;
}
