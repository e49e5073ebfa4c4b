namespace Testbed.Wire;

/// <summary>The internal topics of the coordinators. Each has its own numbering of record types.</summary>
public enum CoordinatorLog
{
    /// <summary>__consumer_offsets: offsets and groups of all kinds.</summary>
    Group,

    /// <summary>__transaction_state.</summary>
    Transaction,

    /// <summary>__share_group_state.</summary>
    Share,
}
