using System.CommandLine;
using System.CommandLine.Parsing;
using System.IO;
using Testbed.Net;
using Testbed.Node.Boot;

namespace Testbed.Runner.Commands;

/// <summary>
/// `testbed log accept`: lets an operator return a log directory to service after a failed sync.
/// </summary>
internal static class LogAcceptCommand
{
    public static Command Build(Output output)
    {
        var directory = new Argument<string>("directory")
        {
            Description = "A log directory, as log.dirs names it.",
        };
        directory.Validators.Add(PathCheck.Of(Validate));
        var command = new Command(
            "accept",
            "Lets a broker use a log directory again in which a sync has failed. Better restart the machine, "
                + "or unmount the volume and mount it again: then no broker asks for this. The command has "
                + "the system forget what it keeps of the files in memory, so that the next start reads what "
                + "the disk has. Records that the disk lacks are copied from other brokers, or lost.")
        {
            directory,
        };
        command.SetAction(parsed => Run(output, parsed.GetValue(directory)!));
        return command;
    }

    private static void Validate(ArgumentResult result)
    {
        var path = result.GetValueOrDefault<string>();
        if (!File.Exists(Path.Combine(path, MetaProperties.FileName)))
        {
            result.AddError($"'{path}' is no log directory: name one of log.dirs.");
        }
    }

    private static int Run(Output output, string path)
    {
        if (DirectoryAcceptance.Accept(path) is { } problem)
        {
            output.Error.WriteLine($"error: {problem}");
            return ExitCode.Failed;
        }
        output.WriteLine($"accepted {path}: the next start uses it as after a power cut");
        return ExitCode.Ok;
    }
}
