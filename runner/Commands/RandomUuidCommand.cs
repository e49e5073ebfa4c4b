using System;
using System.CommandLine;
using Testbed.Foundation;

namespace Testbed.Runner.Commands;

/// <summary>`testbed random-uuid`: prints a new id, as `kafka-storage.sh random-uuid` does.</summary>
internal static class RandomUuidCommand
{
    public static Command Build(Output output)
    {
        var command = new Command("random-uuid", "Prints a new id for a cluster or a log directory.");
        command.SetAction(_ => output.WriteLine(NewId()));
        return command;
    }

    /// <summary>Skips ids that start with a dash, because they look like a flag on a command line.</summary>
    public static string NewId()
    {
        var id = Uuid.Read(Guid.NewGuid().ToByteArray()).ToString();
        return id[0] == '-' ? NewId() : id;
    }
}
