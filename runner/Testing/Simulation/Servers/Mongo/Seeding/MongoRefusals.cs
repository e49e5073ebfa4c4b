using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Names the part of a command that cannot follow the virtual clock and the seed.</summary>
internal static class MongoRefusals
{
    private const string Operators = "$where|$function|$accumulator|$createUUID|$createObjectId|$currentOp"
        + "|$indexStats|$planCacheStats|$queryStats|$list*|$search*|$vectorSearch|$changeStreamSplit*";

    /// <summary>Returns words that complete "billing ...", or null.</summary>
    public static string? Of(MongoCommand command, bool isShared)
    {
        if (PartOf(command) is { } part)
        {
            return $"used {part} of MongoDB, which the simulator cannot control. Switch that code off in "
                + "ProgramOptions.Settings, or replace it in ProgramOptions.ConfigureServices.";
        }
        var seesNames = command.ChangeStream is { } options
            && (options.IsTrue("allChangesForCluster") || Reads(command, "ns|ns.db"));
        return isShared && seesNames
            ? "watched all databases of MongoDB, or looked at a database's name in the pipeline of a change "
                + $"stream. That needs a private server, so remove {MongoLauncher.Variable}."
            : null;
    }

    /// <summary>Returns null if the whole command can be controlled.</summary>
    public static string? PartOf(MongoCommand command) => command switch
    {
        { Kind: MongoCommandKind.Refused } => $"the command {command.Body.FirstName}",
        { Kind: MongoCommandKind.Local } => command.Body.IsTrue("loadBalanced") ? "loadBalanced=true" : null,
        _ when Wildcards.Match("local.oplog.rs|admin.system.*|config.system.*", $"{command.Place}") =>
            $"the collection {command.Place}",
        { Name: "insert" } => null,
        { Name: "aggregate" } when command.Body.IsTrue("explain") => "explain",
        { ChangeStream: not null } when Reads(command, "clusterTime|wallTime") =>
            "clusterTime or wallTime in the pipeline of a change stream",
        { Name: "create" or "collmod" } when StoredPartOf(command.Body) is { } stored => stored,
        _ when command.Writes.Exists(IsSampledUpsert) => "$sampleRate in an upsert",
        _ => OperatorOf(command.Body),
    };

    private static bool IsSampledUpsert(MongoWrite write) =>
        write.Fields.IsTrue("upsert")
            && write.Filter.Descendants().Any(static one => one.Name == "$sampleRate");

    /// <summary>With a text, $search is the argument of $text and no stage.</summary>
    private static string? OperatorOf(BsonFields body) => body.Descendants()
        .Where(static one => one is (['$', ..], _) and not ("$search", string))
        .Select(static one => one.Name)
        .FirstOrDefault(static name => Wildcards.Match(Operators, name));

    /// <summary>The server evaluates these later, when the bridge cannot change them.</summary>
    private static string? StoredPartOf(BsonFields body)
    {
        if (body.Number("expireAfterSeconds") is not null)
        {
            return "expireAfterSeconds on a time series or a clustered collection";
        }
        var isUnstable = body.Descendants().Any(static one =>
            one is ("$rand" or "$sample" or "$sampleRate", _) or (_, "$$NOW" or "$$CLUSTER_TIME"));
        return isUnstable ? "the clock or a random number in a view or a validator" : null;
    }

    /// <summary>Whether a stage compares or copies one of these fields. It may keep or drop them.</summary>
    private static bool Reads(MongoCommand command, string fields) =>
        command.Body.Documents("pipeline").Exists(
        stage => stage.Descendants().Any(one => (stage.Has("$match") && Wildcards.Match(fields, one.Name))
            || (one.Value is string and ['$', .. var path] && Wildcards.Match(fields, path))));
}
