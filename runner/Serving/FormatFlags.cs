using System.CommandLine;

namespace Testbed.Runner.Serving;

/// <summary>The flags of `testbed format`, named as in kafka-storage.sh format.</summary>
internal sealed class FormatFlags
{
    public StartFlags Node { get; } = new();

    public Option<string?> ClusterId { get; } = new("--cluster-id", "-t")
    {
        Description = "The cluster that the directories are made part of; a new one when left out.",
        HelpName = "id",
    };

    public Option<bool> IgnoreFormatted { get; } = new("--ignore-formatted", "-g")
    {
        Description = "Leaves directories alone that are formatted already, instead of failing.",
    };

    public Option<bool> Standalone { get; } = new("--standalone", "-s")
    {
        Description = "This controller is the first voter of a quorum to which others can be added.",
    };

    public Option<string?> InitialControllers { get; } = new("--initial-controllers", "-I")
    {
        Description = "The first voters, as 1@host:9093:DIRECTORY-ID,...; the same for each of them.",
        HelpName = "list",
    };

    public Option<bool> NoInitialControllers { get; } = new("--no-initial-controllers", "-N")
    {
        Description = "The quorum has its voters, as without a flag: this controller is added to them.",
    };

    public void AddTo(Command command)
    {
        Node.AddTo(command);
        command.Add(ClusterId);
        command.Add(IgnoreFormatted);
        command.Add(Standalone);
        command.Add(InitialControllers);
        command.Add(NoInitialControllers);
    }
}
