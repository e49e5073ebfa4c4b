using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using Testbed.Wire;

namespace Testbed.Runner.Serving;

/// <summary>The flags of `testbed format`, named as in kafka-storage.sh format.</summary>
internal sealed class FormatFlags
{
    public StartFlags Node { get; } = new();

    public Option<string?> ClusterId { get; } = new("--cluster-id", "-t")
    {
        Description = "The cluster id. Default: a newly generated id.",
        HelpName = "id",
    };

    public Option<bool> IgnoreFormatted { get; } = new("--ignore-formatted", "-g")
    {
        Description = "Skips directories that are already formatted, instead of failing.",
    };

    public Option<bool> Standalone { get; } = new("--standalone", "-s")
    {
        Description = "Makes this controller the only initial voter. More controllers can be added later.",
    };

    public Option<string?> InitialControllers { get; } = new("--initial-controllers", "-I")
    {
        Description = "The initial voters, as 1@host:9093:DIRECTORY-ID,... Give each voter the same list.",
        HelpName = "list",
    };

    public Option<bool> NoInitialControllers { get; } = new("--no-initial-controllers", "-N")
    {
        Description = "Formats without initial voters, for a node that joins an existing quorum.",
    };

    public Option<string[]> AddScram { get; } = new("--add-scram", "-S")
    {
        Description = "A user with which a new cluster starts: SCRAM-SHA-512=[name=admin,password=secret]. "
            + "Give each controller the same users.",
        HelpName = "credential",
    };

    /// <summary>Returns the credentials of --add-scram as metadata records.</summary>
    public List<IMetadataRecord> Users(ParseResult parsed) =>
        [.. (parsed.GetValue(AddScram) ?? []).Select(text => ScramOption.RecordOf(AddScram.Name, text))];

    public void AddTo(Command command)
    {
        Node.AddTo(command);
        command.Add(ClusterId);
        command.Add(IgnoreFormatted);
        command.Add(AddScram);
        command.Add(Standalone);
        command.Add(InitialControllers);
        command.Add(NoInitialControllers);
    }
}
