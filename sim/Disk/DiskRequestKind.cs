namespace Testbed.Sim;

/// <summary>
/// The kind of a disk operation. Do not change the numbers, because they enter the trace hash.
/// </summary>
public enum DiskRequestKind
{
    Open = 0,
    Write = 1,
    Read = 2,
    Sync = 3,
    Truncate = 4,
    Rename = 5,
    Delete = 6,
    CreateDirectory = 7,
    SyncDirectory = 8,
    List = 9,

    /// <summary>A read that goes straight to a connection, like sendfile. It adds no delay.</summary>
    ReadForSending = 10,
}
