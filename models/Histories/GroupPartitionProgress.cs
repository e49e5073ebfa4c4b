using System.Collections.Generic;

namespace Testbed.Models.Histories;

/// <summary>A consumer group's read and commit progress in one partition, as seen by its members.</summary>
internal sealed class GroupPartitionProgress
{
    // The offsets of commits whose result was unknown when the coordinator removed the committed offset.
    // Their late acknowledgements are ignored, because the removal may have come after these commits.
    private readonly List<long> _forgotten = [];
    private long _committed;
    private int _generation = -1;    // the generation in which _committed was committed

    public long ReadEnd { get; set; }

    /// <summary>The offsets of commits whose result is unknown, with one entry per commit sent.</summary>
    public List<long> Unsure { get; } = [];

    /// <summary>The offset known to be committed when the partition was last assigned.</summary>
    public long Owed { get; private set; }

    public int AssignmentCount { get; private set; }

    public void OnAssigned() => (Owed, AssignmentCount) = (_committed, AssignmentCount + 1);

    /// <summary>
    /// Responses may arrive late, so a commit of an older generation does not replace a newer one.
    /// </summary>
    public void OnCommitted(long offset, int generation)
    {
        Unsure.Remove(offset);
        if (!_forgotten.Remove(offset) && generation >= _generation)
        {
            (_committed, _generation) = (offset, generation);
        }
    }

    /// <summary>The committed offset was removed, so the next owner may start from the beginning.</summary>
    public void OnForgotten()
    {
        _forgotten.AddRange(Unsure);
        (_committed, Owed) = (0, 0);
    }

    public bool MayBegin(long offset) => offset >= Owed || Unsure.Contains(offset);
}
