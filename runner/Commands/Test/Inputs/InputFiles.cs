using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Operations.Records;
using Testbed.Operations.Sessions;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Records;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Runner.Commands.Test;

/// <summary>Reads the files and folders of --input and --post, and numbers their records.</summary>
/// <param name="flags">Say how a line becomes a record.</param>
/// <param name="parsed">The command line.</param>
/// <param name="standardInput">Is read for the path "-".</param>
/// <param name="bareSubjects">The subjects whose data has no frame with a schema's id.</param>
internal sealed class InputFiles(
    RecordFormatFlags flags, ParseResult parsed, Stream standardInput, IReadOnlyList<string> bareSubjects)
{
    private static readonly Regex Digits = new("[0-9]+", RegexOptions.NonBacktracking);

    private int _count;

    public List<string> Warnings { get; } = [];

    /// <exception cref="CommandException">The file is unreadable, empty or broken.</exception>
    public TestInput Topic(string topic, string path)
    {
        var records = Read("--input", path, topic);
        var isBinary = Directory.Exists(path) && !FilesOf(path).TrueForAll(InputText.IsJsonFile);
        var isWhole = isBinary || (Directory.Exists(path) && !parsed.GetValue(flags.Json));
        if (isWhole && (flags.SplitsLines(parsed) || parsed.GetValue(flags.Json)))
        {
            Warnings.Add($"--input {path} is a folder, so each file is a value without a key or headers.");
        }
        var format = isWhole ? new PlainRecordFormat(topic, null) : flags.Format(parsed, topic);
        return new(topic, path, records, Format);

        async Task<IRecordFormat> Format(ClusterTarget cluster, CancellationToken cancel) =>
            !isBinary && flags.Encodes(parsed, topic)
                ? await flags.WithSchemas(format, parsed, topic, cluster, bareSubjects, cancel)
                : format;
    }

    /// <summary>Returns the bodies of HTTP requests. The flags for keys and schemas do not apply.</summary>
    /// <exception cref="CommandException">The file is unreadable, empty or broken.</exception>
    public List<InputLine> Bodies(string path) => Read("--post", path, topic: null);

    /// <summary>Sorts 2.bin before 10.bin, and skips hidden files such as .gitkeep.</summary>
    private static List<string> FilesOf(string folder) =>
    [
        .. Directory.EnumerateFileSystemEntries(folder)
            .Where(static it => Path.GetFileName(it) is not (['.', ..] or "Thumbs.db" or "desktop.ini"))
            .OrderBy(static it => Digits.Replace(it, n => n.Value.PadLeft(20, '0')), StringComparer.Ordinal)
            .ThenBy(static it => it, StringComparer.Ordinal),
    ];

    private static List<InputLine> ReadFolder(string folder)
    {
        var files = FilesOf(folder);
        WholeInput.Require(
            files.Where(File.Exists).Sum(static it => new FileInfo(it).Length), WholeInput.BytesMax);
        return [.. files.Select(ReadWhole)];
    }

    private static InputLine ReadWhole(string path, int index)
    {
        if (Directory.Exists(path))
        {
            throw new CommandException($"it contains the folder {path}. Give each folder its own flag.");
        }
        using var file = File.OpenRead(path);
        using var content = InputText.IsJsonFile(path) ? new Utf8Stream(file) : (Stream)file;
        using var bytes = WholeInput.Read(content);
        return new(0, index + 1, bytes.ToArray());
    }

    private List<InputLine> Read(string flag, string path, string? topic)
    {
        var isFolder = Directory.Exists(path);
        List<InputLine> records;
        try
        {
            records = isFolder ? ReadFolder(path) : ReadText(flag, path, topic);
        }
        catch (Exception error) when (PathCheck.IsAccessError(error) || error is CommandException)
        {
            throw CommandException.NothingRun($"cannot read {flag} {path}: {error.Message}");
        }
        if (records is [])
        {
            throw CommandException.NothingRun($"{flag} {path} has no {(isFolder ? "files" : "lines")}.");
        }
        var first = _count + 1;
        _count += records.Count;
        return [.. records.Select((it, index) => it with { Number = first + index })];
    }

    private List<InputLine> ReadText(string flag, string path, string? topic)
    {
        using var file = path == "-" ? null : File.OpenRead(path);
        using var all = WholeInput.Read(file ?? standardInput);
        var hasSeparators = topic is not null && flags.SplitsLines(parsed);
        if (file is not null && CsvInput.IsCsvFile(path) && !hasSeparators)
        {
            using var csv = new StreamReader(all);
            return CsvInput.RecordsOf(path, csv.ReadToEnd());
        }
        var reader = RecordFormatFlags.Open(all);
        var lines = new List<ReadOnlyMemory<byte>>();
        while (reader.Read() is [_, ..] block)
        {
            lines.AddRange(block);
        }
        var text = new InputText(warning => Warnings.Add($"{flag} {path}: {warning}"))
        {
            HasSeparators = hasSeparators,
            IsJson = InputText.IsJsonFile(path),
            HasOnlyObjects = topic is not null && parsed.GetValue(flags.Json),
        };
        return text.RecordsOf(lines);
    }
}
