using System.CommandLine;
using System.CommandLine.Parsing;
using System.IO;
using Testbed.Runner.Logs;

namespace Testbed.Runner.Commands;

/// <summary>`testbed log dump`: prints the contents of one file or of a partition's files.</summary>
internal static class LogDumpCommand
{
    public static Command Build(Output output)
    {
        var path = new Argument<string>("path")
        {
            Description = "A file of a log directory, or the directory of one partition.",
        };
        path.Validators.Add(PathCheck.Of(Validate));
        var records = new Option<bool>("--records")
        {
            Description = "Prints the records of each batch. Decodes records of internal topics, and prints "
                + "other binary data as Base64.",
        };
        var indexes = new Option<bool>("--index")
        {
            Description = "For a directory, also prints indexes, snapshots and checkpoints.",
        };
        var verify = new Option<bool>("--verify")
        {
            Description = "Also checks the dumped files as `testbed log verify` does.",
        };
        var json = new Option<bool>("--json") { Description = "Prints one JSON object per line." };
        var command = new Command(
            "dump",
            "Prints the contents of log files: batches, index entries, producer state and leader epochs. "
                + "Exit code 1 if a file cannot be read or --verify finds a problem.")
        {
            path,
            records,
            indexes,
            verify,
            json,
        };
        command.SetAction(parsed => new LogDumper(
            new RowPrinter(output, parsed.GetValue(json)),
            new FindingPrinter(output, parsed.GetValue(json)),
            parsed.GetValue(records)).Run(
                parsed.GetValue(path)!, parsed.GetValue(indexes), parsed.GetValue(verify)));
        return command;
    }

    private static void Validate(ArgumentResult result)
    {
        var path = result.GetValueOrDefault<string>();
        if (Directory.Exists(path))
        {
            if (!PartitionFolder.IsPartitionDirectory(path))
            {
                result.AddError(LogDirectoryVerifier.IsLogDirectory(path)
                    ? $"'{path}' is a whole log directory: name a partition's directory or a file in it."
                    : $"'{path}' is not a partition directory.");
            }
        }
        else if (!File.Exists(path))
        {
            result.AddError($"there is no file or directory '{path}'.");
        }
        else if (LogFileName.Settled(path).Kind == LogFileKind.Unknown)
        {
            result.AddError($"'{path}' is not a known type of log file, judging by its name.");
        }
    }
}
