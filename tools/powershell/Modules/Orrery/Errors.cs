// Lists the errors that the script prints and survives, and decides whether its last command failed. An error
// that the script catches, silences or redirects never gets here.
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;
using System.Management.Automation.Runspaces;
using System.Reflection;

namespace Orrery;

public static class Errors
{
    // PowerShell marks what came through the error stream, and its host prints that on standard error.
    static readonly PropertyInfo stream = typeof(PSObject).GetProperty("WriteStream", BindingFlags.Instance | BindingFlags.NonPublic);
    static ErrorRecord last;
    static string lastLine;
    static bool isLastInScript, hasExited;

    /// Examines an object of the script's merged output. Returns whether it is an error, which the caller then prints.
    public static bool Take(PSObject output)
    {
        if (output.BaseObject is not ErrorRecord failure || (stream != null && $"{stream.GetValue(output)}" != "Error"))
            return false;
        CallStackFrame[] frames = [.. Runspace.DefaultRunspace.Debugger.GetCallStack().Where(frame => Needs.IsScripts(frame.ScriptName))];
        (last, lastLine, hasExited) = (failure, $"{Needs.Place()}: {failure}", false);
        isLastInScript = frames.Length > 0 && frames.All(IsAtLastStatement);
        if (!Needs.IsNeed(failure) && !$"{failure}".StartsWith("Orrery: ")) // Needs have a list of their own.
            Needs.List("errors", lastLine);
        return true;
    }

    /// Returns whether no statement of the frame's script or function can follow the present one, other than those of `finally`.
    static bool IsAtLastStatement(CallStackFrame frame)
    {
        Ast root = (frame.InvocationInfo?.MyCommand switch
        {
            ExternalScriptInfo script => script.ScriptBlock,
            FunctionInfo function => function.ScriptBlock,
            _ => null,
        })?.Ast;
        Ast node = root?.Find(each => each is PipelineBaseAst && each.Extent.StartOffset == frame.Position.StartOffset, true);
        for (; node != null; node = node.Parent)
        {
            switch (node.Parent)
            {
                case NamedBlockAst block:
                    return block.BlockKind == TokenKind.End && block.Statements[^1] == node && (block.Parent == root || block.Parent.Parent == root);
                case StatementBlockAst block when block.Statements[^1] == node:
                case IfStatementAst or TryStatementAst or CatchClauseAst when node is StatementBlockAst or CatchClauseAst:
                    continue;
                default:
                    return false;
            }
        }
        return false;
    }

    /// Notes that the script has run `exit`, and so has chosen its own status.
    internal static void NoticeExit() => hasExited |= Strand.Current == Strand.Main;

    /// Whether the script's last statement has set $? to true, which a function does even if its own last command failed.
    public static bool HasEndedWell { get; set; } = true;

    /// Returns whether the last command of a script that has run to its end printed an error. If so, the report blames that error.
    public static bool BlameLastCommand()
    {
        object newest = Strand.Main.Errors?.Count > 0 ? Strand.Main.Errors[0] : null;
        ErrorRecord failure = newest as ErrorRecord ?? (newest as IContainsErrorRecord)?.ErrorRecord;
        bool hasFailed = last != null && !hasExited && (isLastInScript || (!HasEndedWell && $"{failure}" == $"{last}"));
        if (hasFailed)
            Needs.Blame(lastLine);
        return hasFailed;
    }
}
