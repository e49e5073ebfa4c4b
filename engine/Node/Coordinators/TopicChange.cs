using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;

namespace Testbed.Node.Coordinators;

/// <summary>A change of the topics, as far as it concerns groups.</summary>
/// <param name="Deleted">The ids of the deleted topics.</param>
/// <param name="Grown">The created and expanded topics.</param>
/// <param name="Names">The names of all those topics.</param>
internal sealed record TopicChange(
    SortedSet<Uuid> Deleted, IReadOnlyCollection<GroupTopic> Grown, List<string> Names)
{
    /// <summary>Returns one change with the effect of this one and a later one.</summary>
    public TopicChange Then(TopicChange later)
    {
        var outdated = new SortedSet<Uuid>([.. later.Deleted, .. later.Grown.Select(static it => it.Id)]);
        return new(
            [.. Deleted, .. later.Deleted],
            [.. Grown.Where(it => !outdated.Contains(it.Id)), .. later.Grown],
            [.. Names, .. later.Names]);
    }

    public void ApplyTo(GroupTable groups)
    {
        if (Deleted.Count > 0)
        {
            groups.Offsets.ForgetTopics(Deleted);
        }
        if (Deleted.Count + Grown.Count > 0)
        {
            groups.OnTopicsChanged(Grown, Names);
        }
    }
}
