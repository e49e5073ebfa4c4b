namespace Testbed.Models.Histories;

/// <summary>The reason why one transaction precedes another.</summary>
internal enum DependencyKind
{
    /// <summary>
    /// In some partition, a record of the second transaction follows a record of the first.
    /// </summary>
    WriteWrite,

    /// <summary>The second transaction polled a record of the first.</summary>
    WriteRead,
}

/// <summary>
/// An edge between transactions. <see cref="From"/> wrote the record, and <see cref="To"/> polled it or wrote
/// after it.
/// </summary>
internal sealed record Dependency(int From, int To, DependencyKind Kind, HistoryRecord Record);
