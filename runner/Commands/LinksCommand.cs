using System;
using System.CommandLine;
using System.IO;
using System.Linq;

namespace Testbed.Runner.Commands;

/// <summary>`testbed links`: creates links with the names of Kafka's scripts.</summary>
internal static class LinksCommand
{
    public static Command Build(Output output)
    {
        var directory = new Argument<string>("directory") { Description = "A directory on your PATH." };
        var command =
            new Command("links", "Creates links to this program, with the names of Kafka's scripts.");
        command.Add(directory);
        command.SetAction(parsed => Run(output, parsed.GetRequiredValue(directory)));
        return command;
    }

    private static void Run(Output output, string directory)
    {
        var program = OwnProgram.Find();
        if (!OperatingSystem.IsLinux() || program.Arguments.Count > 0)
        {
            throw new CommandException(
                "links need Linux, and the program testbed instead of dotnet testbed.dll");
        }
        var links =
            KafkaNames.Commands.Keys.Select(name => new FileInfo(Path.Combine(directory, $"{name}.sh")))
            .Where(link => link.LinkTarget != program.File).ToList();
        if (links.Find(static link => Path.Exists(link.FullName)) is { } other)
        {
            throw new CommandException($"{other} exists already. Remove it, or choose another directory");
        }
        try
        {
            Directory.CreateDirectory(directory);
            links.ForEach(link => link.CreateAsSymbolicLink(program.File));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"the links cannot be created: {error.Message}");
        }
        output.WriteLine($"{KafkaNames.Commands.Count} links in {directory} lead to {program.File}");
    }
}
