// The connection to `orrery session`, simulated time, and how cmdlets fail. `orrery script`
// describes its run in environment variables (cli/script/script_run.c).
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Win32.SafeHandles;

namespace Orrery;

/// A failure that a real cluster might report, too.
public class ClusterException(string message) : Exception(message);

/// Marks a parameter that Windows has and the simulation lacks.
public sealed class NotSimulatedAttribute : Attribute;

/// Marks a parameter that has an effect in Windows and none here. The cmdlet runs, and a note names the parameter.
public sealed class NoEffectAttribute : Attribute;

/// Declares the values that Windows accepts for a parameter: an enumeration, a range or a list.
/// Another value gets a note, and the cmdlet runs.
public sealed class TakesAttribute : Attribute
{
    readonly Func<string, bool> accepts;
    readonly string description;

    public TakesAttribute(Type enumeration) =>
        (accepts, description) = (value => LanguagePrimitives.TryConvertTo(value, enumeration, out _), string.Join(", ", Enum.GetNames(enumeration)));

    public TakesAttribute(int min, int max) =>
        (accepts, description) = (value => int.TryParse(value, out int number) && number >= min && number <= max, $"{min} to {max}");

    public TakesAttribute(params string[] words) =>
        (accepts, description) = (value => words.Any(word => World.Same(word, value)), string.Join(", ", words));

    /// Prints a note for each value that Windows rejects.
    public void Check(string command, string parameter, string[] values)
    {
        foreach (string value in values.Where(value => !accepts(value)))
            Needs.Assume($"Windows rejects {command} -{parameter} '{value}'; it takes {description}");
    }
}

public static class Session
{
    internal const long Millisecond = 1_000_000, Second = 1000 * Millisecond, Hour = 3600 * Second, Never = long.MaxValue;
    static DateTime? epoch;
    public static readonly TimeSpan RebootTime = Span(long.Parse(Setting("REBOOT_NS")));
    static readonly FileStream socket =
        new(new SafeFileHandle(int.Parse(Setting("SOCKET")), false), FileAccess.ReadWrite, 0);
    static readonly StreamReader answers = new(socket);
    static readonly Dictionary<string, JsonNode> known = []; // Caches answers until simulated time advances.
    static readonly HashSet<string> asked = [], explained = [];
    static int requests, reads;

    public static long Nanoseconds { get; private set; }
    public static DateTime Now => Epoch + Span(Nanoseconds);
    public static TimeSpan Span(long nanoseconds) => TimeSpan.FromTicks(nanoseconds / 100);

    /// When the run started. Unless the scenario gives a day or a time, that is Saturday, 10 January 2026, at midnight.
    public static DateTime Epoch => epoch ??= StartIn(Call("list", new { kind = "clusters", settings = false }));

    static DateTime StartIn(JsonNode listing)
    {
        DateTime day = IntegerOf(listing["start_day"]) is long days ? DateTime.UnixEpoch.AddDays(days) : new(2026, 1, 10);
        return DateTime.SpecifyKind(day + Span(IntegerOf(listing["start_time_ns"]) ?? 0), DateTimeKind.Local);
    }

    public static string Setting(string name) =>
        Environment.GetEnvironmentVariable("ORRERY_SCRIPT_" + name) ??
        throw new InvalidOperationException("These modules work only under 'orrery script'.");

    internal static JsonNode Call(string method, object parameters)
    {
        var request = new { jsonrpc = "2.0", id = ++requests, method, @params = parameters };
        socket.Write(Encoding.UTF8.GetBytes(JsonSerializer.Serialize(request) + "\n"));
        JsonNode answer = JsonNode.Parse(answers.ReadLine() ?? Stop("the simulation has ended"));
        if (answer["error"] != null)
            throw new ClusterException((string)answer["error"]["message"]);
        if (IntegerOf(answer["result"]["now_ns"]) != Nanoseconds)
        {
            Nanoseconds = IntegerOf(answer["result"]["now_ns"]).Value;
            known.Clear();
            reads = 0;
        }
        return answer["result"];
    }

    /// Returns a JSON value as an integer. The protocol sends integers beyond 2^53 as strings.
    internal static long? IntegerOf(JsonNode value) => value?.GetValueKind() == JsonValueKind.String ? long.Parse((string)value) : (long?)value;

    /// Counts the reading of a property, so that time passes in a loop that calls no cmdlet.
    internal static void Read()
    {
        if (++reads > 200_000)
        {
            Strand.Wait(Nanoseconds + (Second << Math.Min(Strand.Current.Repeats++ / 4, 10)));
            reads = 199_000;
        }
    }

    static JsonNode Remember(string key, Func<JsonNode> ask)
    {
        Read();
        if (!known.TryGetValue(key, out JsonNode value))
            known[key] = value = ask();
        return value;
    }

    /// Returns the value of a scenario expression, or null while it is unknown.
    internal static JsonNode Value(string expression) =>
        Remember(expression, () => Call("get", new { expression })["value"]);

    internal static JsonNode Details(string kind, string name) =>
        Remember(kind + " " + name, () => Call("list", new { kind, name, settings = false })["parts"][0]["details"]);

    internal static JsonNode SettingsOf(string kind, string name) =>
        Remember("settings " + name, () => Call("list", new { kind, name })["parts"][0]["settings"]);

    /// Drops the cached answers after a change that took no time.
    internal static void Forget() => known.Clear();

    // ---- time ----

    /// Returns the simulated time that many seconds from now, or Never if `seconds` is negative or huge.
    internal static long After(double seconds) => seconds is < 0 or > 1e8 ? Never : Nanoseconds + (long)(seconds * Second);

    /// Advances time by the cost of a query: 10 ms, and more after many repeated queries, so that a loop
    /// without a sleep ends.
    public static void Charge(PSCmdlet cmdlet = null)
    {
        if (cmdlet != null && asked.Add($"{cmdlet.MyInvocation.MyCommand.Name} {string.Join(' ', cmdlet.MyInvocation.BoundParameters.Keys.SelectMany(name => Given.Texts(cmdlet, name)))}"))
            Strand.Current.Repeats = 0;
        Needs.Review();
        Strand.Wait(Nanoseconds + (10 * Millisecond << Math.Min(Strand.Current.Repeats++ / 250, 14)));
    }

    public static void Sleep(TimeSpan time)
    {
        long end = After(Math.Max(0, time.TotalSeconds));
        if (time.TotalSeconds >= 1)
            Strand.Current.Repeats = 0;
        else
            Charge();
        Strand.Wait(end);
    }

    /// Waits for a condition, and returns false on a time-out. There is no time-out if `seconds` is negative.
    public static bool WaitUntil(string condition, double seconds) => Strand.Wait(After(seconds), condition);

    /// Lets the report say what a slow cmdlet has waited for since the time `began`. `what` begins like "for hv1".
    /// A line of the script gives one reason for each wait, and each reason once.
    public static void Explain(PSCmdlet cmdlet, long began, string what, int leastSeconds = 60)
    {
        long seconds = (Nanoseconds - began) / Second;
        if (seconds < leastSeconds)
            return;
        string place = Needs.Place();
        if (!explained.Add($"{place} {Nanoseconds}") || !explained.Add($"{place} {what}"))
            return;
        string time = seconds < 60 ? $"{seconds} s" : seconds % 60 == 0 ? $"{seconds / 60} min" : $"{seconds / 60} min {seconds % 60} s";
        Needs.List("notes", $"{place}: {cmdlet.MyInvocation.MyCommand.Name} waited {time} {what}");
    }

    /// Works like WaitUntil, and lets the report say that a slow cmdlet has waited for `what`.
    public static bool Await(PSCmdlet cmdlet, string what, string condition, double seconds)
    {
        long began = Nanoseconds;
        bool holds = WaitUntil(condition, seconds);
        Explain(cmdlet, began, $"{(holds ? "" : "in vain ")}for {what}");
        return holds;
    }

    // ---- the script ----

    /// Prints what the script has put out so far.
    public static ScriptBlock BeforeStop { get; set; }

    /// Ends the script in a way that it cannot catch.
    public static string Stop(string why)
    {
        if (Strand.Current == Strand.Main)
            BeforeStop?.Invoke();
        Needs.EndWith(why);
        Environment.Exit(1);
        return null;
    }

    /// Writes an error according to the caller's $ErrorActionPreference, which a module's function does not inherit.
    public static void Report(PSCmdlet cmdlet, ErrorRecord failure)
    {
        string preference = Given.Value(cmdlet, "ErrorAction") != null ? "" : $"{cmdlet.GetVariableValue("ErrorActionPreference")}";
        if (World.Same(preference, "Stop"))
            cmdlet.ThrowTerminatingError(failure);
        if (World.Same(preference, "SilentlyContinue")) // The error must still set $? and $Error.
            cmdlet.MyInvocation.MyCommand.Module.SessionState.PSVariable.Set("ErrorActionPreference", ActionPreference.SilentlyContinue);
        if (!World.Same(preference, "Ignore"))
            cmdlet.WriteError(failure);
    }

    /// Calls ShouldProcess, and honours the caller's $WhatIfPreference.
    public static bool Should(PSCmdlet cmdlet, string target)
    {
        if (Given.Value(cmdlet, "WhatIf") != null || !LanguagePrimitives.IsTrue(cmdlet.GetVariableValue("WhatIfPreference")))
            return cmdlet.ShouldProcess(target);
        Console.WriteLine(Needs.Plain($"What if: {cmdlet.MyInvocation.MyCommand.Name} on {target}."));
        return false;
    }

    /// Reports a non-terminating error, with the exception type of the cmdlet's module.
    public static void Fail(PSCmdlet cmdlet, string message, object target = null, ErrorCategory category = ErrorCategory.OperationStopped)
    {
        ClusterException exception = cmdlet.MyInvocation.MyCommand.ModuleName switch
        {
            "FailoverClusters" => new Microsoft.FailoverClusters.PowerShell.ClusterCmdletException(message),
            "Hyper-V" => new Microsoft.HyperV.PowerShell.VirtualizationException(message),
            _ => new ClusterException(message),
        };
        Report(cmdlet, new ErrorRecord(exception, category == ErrorCategory.ObjectNotFound ? "ObjectNotFound" : "OperationFailed", category, target));
    }

    /// Ends the command if it was given a parameter that is marked [NotSimulated()], and prints a note for each [NoEffect()]
    /// and for each value outside [Takes()].
    public static void Refuse(PSCmdlet cmdlet)
    {
        CommandInfo command = cmdlet.MyInvocation.MyCommand;
        // Notes use an alias such as Get-WmiObject, which is a separate cmdlet in Windows.
        string called = cmdlet.MyInvocation.InvocationName.Contains('-') ? cmdlet.MyInvocation.InvocationName : command.Name;
        foreach ((string name, object value) in cmdlet.MyInvocation.BoundParameters)
        {
            if (value is SwitchParameter { IsPresent: false } || !command.Parameters.TryGetValue(name, out ParameterMetadata parameter))
                continue;
            if (parameter.Attributes.OfType<NotSimulatedAttribute>().Any())
                Lack(cmdlet, $"{command.Name} -{name} is not simulated");
            if (parameter.Attributes.OfType<NoEffectAttribute>().Any())
                Needs.Assume($"{called} -{name} is not simulated, and has no effect");
            parameter.Attributes.OfType<TakesAttribute>().FirstOrDefault()?.Check(called, name, Given.Texts(cmdlet, name));
        }
    }

    public static void Lack(PSCmdlet cmdlet, string what) =>
        cmdlet.ThrowTerminatingError(new ErrorRecord(Needs.Add(what), "NotSimulated", ErrorCategory.NotImplemented, null));
}
