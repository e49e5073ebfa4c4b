using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Settings;

namespace Testbed.Sim.Plans;

/// <summary>
/// A client of a share group. It uses its topic, which churners fill, and the topic `errands`.
/// </summary>
internal abstract record SharePlan : ClientPlan
{
    /// <summary>The topic that the administrator creates, fills, grows and deletes.</summary>
    internal const string Errands = "errands";

    /// <summary>Keeps the group ids apart from those of other kinds of client.</summary>
    internal const string GroupPrefix = "share-";

    public string Group { get; init; } = GroupPrefix + "0";

    /// <summary>The longest usual pause between two requests.</summary>
    public int PauseMsMax { get; init; } = 200;

    /// <summary>The client takes each chance to be careless with a probability of 1 in N.</summary>
    public int SlipsOneIn { get; init; } = 15;

    /// <summary>If true, a member stays away for two of every five seconds, so its group can empty.</summary>
    public bool TakesBreaks { get; init; }

    /// <summary>A second share group, which is mostly empty, so that operators can change it.</summary>
    internal string IdleGroup => $"{Group}-idle";

    internal IEnumerable<string> Problems(Plan plan)
    {
        if (this is { PauseMsMax: < 1 } or { SlipsOneIn: < 2 } or ShareMemberPlan { RecordsMax: < 1 })
        {
            yield return $"clients: {Id} needs a pauseMsMax and recordsMax above 0, and slipsOneIn above 1.";
        }

        if (!Group.StartsWith(GroupPrefix, System.StringComparison.Ordinal))
        {
            yield return $"clients: the group of {Id} must begin with '{GroupPrefix}'.";
        }

        if (!plan.Topics.Any(it => it.Name == Topic && plan.IsChurned(it)))
        {
            yield return $"clients: {Id} needs a client of the kind churner on its topic '{Topic}'.";
        }

        if (plan.Topics.Any(static it => it.Name == Errands))
        {
            yield return $"topics: share groups create '{Errands}' themselves; choose another name.";
        }

        foreach (var (name, value) in (this as ShareAdminPlan)?.Configs ?? TextOrder.Empty<string>())
        {
            var problem = Setting.GroupTable.Find(name) is { } setting
                ? setting.Problem(value)
                : $"{name} is no setting of a group";
            if (problem is not null)
            {
                yield return $"clients: {Id}: {problem}.";
            }
        }
    }
}

/// <summary>
/// A member that uses the client library. After the plan's duration it accepts all records.
/// </summary>
internal sealed record ShareMemberPlan : SharePlan
{
    /// <summary>The highest max.poll.records.</summary>
    public int RecordsMax { get; init; } = 10;
}

/// <summary>A member that sends raw requests, also with wrong epochs and for the records of others.</summary>
internal sealed record CarelessShareMemberPlan : SharePlan;

/// <summary>An administrator that describes, configures, resets and deletes the group.</summary>
internal sealed record ShareAdminPlan : SharePlan
{
    /// <summary>The configs that the group has before its members start.</summary>
    public ImmutableSortedDictionary<string, string> Configs { get; init => field = TextOrder.Of(value); } =
        TextOrder.Empty<string>();
}
