// Finds the files of a script that PowerShell 7 misreads. It takes a file without a byte order mark for UTF-8, where
// Windows PowerShell takes the computer's code page. The file does not say which that is, so Orrery does not guess.
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Management.Automation.Language;
using System.Text;

namespace Orrery;

public static class Encodings
{
    static readonly char[] misread = ['\ufffd', '\0'];
    static readonly ConcurrentDictionary<string, bool> examined = [];

    /// Returns whether a file is UTF-8, or has the byte order mark of another form of Unicode.
    static bool IsUnicode(string file)
    {
        using StreamReader reader = new(file, new UTF8Encoding(true, throwOnInvalidBytes: true));
        try
        {
            return !reader.ReadToEnd().Contains('\0');
        }
        catch (DecoderFallbackException)
        {
            return false;
        }
    }

    /// Records a need if PowerShell misreads the code of a file, and a note if it misreads only comments.
    public static void Examine(string file)
    {
        if (!Needs.IsScripts(file) || !examined.TryAdd(file, true) || !File.Exists(file) || IsUnicode(file))
            return;
        string name = Path.GetFileName(file);
        Parser.ParseFile(file, out Token[] tokens, out _);
        Token first = tokens.FirstOrDefault(token => token.Kind != TokenKind.Comment && token.Text.IndexOfAny(misread) >= 0);
        if (first == null)
            Needs.Assume($"the encoding of {name} is not UTF-8, which affects only its comments");
        else
            Needs.Add($"its encoding is not UTF-8 but perhaps Windows-1252, so PowerShell 7 misreads this line; save it as UTF-8 with a BOM",
                $"{name}:{first.Extent.StartLineNumber}");
    }
}
