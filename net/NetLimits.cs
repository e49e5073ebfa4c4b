namespace Testbed.Net;

/// <summary>
/// The fixed limits of the real network and disk layer. The engine's limits are in Foundation's Limits class.
/// A turn is one iteration of a shard's event loop.
/// </summary>
internal static class NetLimits
{
    /// <summary>
    /// The maximum number of units of work per turn, so that sockets and timers do not starve.
    /// </summary>
    public const int UnitsPerTurn = 512;

    /// <summary>After this time, long work pauses and the shard looks at its sockets and timers.</summary>
    public const int UnbrokenWorkMs = 10;

    /// <summary>The most bytes of free buffers that each network shard keeps.</summary>
    public const long NetworkShardRetainedBytes = 24 * 1024 * 1024;

    /// <summary>
    /// The maximum number of ready sockets per turn. The rest are handled in the next turn.
    /// </summary>
    public const int ReadySocketsPerTurn = 256;

    /// <summary>The maximum number of connections that one listener accepts per turn.</summary>
    public const int AcceptsPerTurn = 64;

    /// <summary>The maximum number of receive calls per connection and turn.</summary>
    public const int ReceivesPerTurn = 4;

    /// <summary>After sending this many bytes, a connection waits for the next turn.</summary>
    public const int SendBytesPerTurn = 1024 * 1024;

    /// <summary>
    /// The maximum number of buffers per vectored send. Socket.Send does not allocate for up to eight.
    /// </summary>
    public const int SegmentsPerSend = 8;

    /// <summary>
    /// Buffers up to this size are copied into one before a send. Copying is cheaper than pinning each buffer
    /// and giving it an I/O vector entry.
    /// </summary>
    public const int CopiedPieceMaxBytes = 4096;

    /// <summary>
    /// A range within this many bytes of its file's end is copied instead of sent with sendfile. It was
    /// usually just written, so the processor's cache has it, and the copy saves four system calls.
    /// </summary>
    public const int CopiedTailBytes = 128 * 1024;

    /// <summary>Larger output is sent without TCP_CORK, because corking makes it cost more.</summary>
    public const int CorkedBytesMax = 128 * 1024;

    /// <summary>
    /// The size of the buffer that holds copied small buffers, or file data if sendfile is unavailable.
    /// </summary>
    public const int SendScratchBytes = 64 * 1024;

    /// <summary>The bytes that each pipe of a connection buffers, with socket.transport=pipelines.</summary>
    public const int PipeBytesMax = 256 * 1024;

    public const int PipeSegmentBytes = 32 * 1024;

    /// <summary>The maximum number of connections that the kernel queues until they are accepted.</summary>
    public const int ListenBacklog = 512;

    /// <summary>
    /// How long a listener pauses when the process or the machine is out of file descriptors or memory.
    /// </summary>
    public const int AcceptPauseMs = 100;

    /// <summary>
    /// One in this many file descriptors is reserved and cannot be used by accepted connections. A node opens
    /// a few files briefly for checkpoints and indexes, and keeps one open for each new segment.
    /// </summary>
    public const int DescriptorsPerKept = 8;

    /// <summary>
    /// The minimum number of reserved file descriptors: enough to open sixteen logs at once, plus those for
    /// the .NET runtime.
    /// </summary>
    public const int KeptDescriptorsMin = 16 + RuntimeDescriptors;

    /// <summary>
    /// The maximum number of reserved file descriptors. An operator has time to raise the process's limit
    /// before the node opens this many more files.
    /// </summary>
    public const int KeptDescriptorsMax = 1_024;

    /// <summary>
    /// The file descriptors reserved for the .NET runtime. Starting a thread needs two, and each of the few
    /// lazily loaded libraries keeps two open.
    /// </summary>
    public const int RuntimeDescriptors = 16;

    /// <summary>The file descriptors that logs leave to loaded assemblies and a few connections.</summary>
    public const int DescriptorsBesideLogs = 200;

    /// <summary>The delay before a disk retries an operation that found no free file descriptor.</summary>
    public const int DescriptorPauseMs = 100;

    /// <summary>
    /// How long a stopping node waits for file descriptors. After that it stops as in a crash, so the next
    /// start must run log recovery.
    /// </summary>
    public const int StopWithoutDescriptorsMs = 10_000;

    /// <summary>The interval between trace events for a persistent problem.</summary>
    public const int ReminderMs = 5_000;

    /// <summary>
    /// How long a peer that has half-closed its connection may take to read the queued data.
    /// </summary>
    public const int LingerMs = 5_000;

    /// <summary>How long the engine may take to read the bytes that arrived before a reset.</summary>
    public const int ReadAfterResetMs = 1_000;

    /// <summary>The maximum number of addresses that are tried for one host name.</summary>
    public const int AddressesPerName = 8;

    /// <summary>
    /// The longest poll timeout, chosen so that it fits the timeout argument on every system.
    /// </summary>
    public const int WaitMaxMs = 60_000;

    /// <summary>
    /// The largest write that may run inline on the shard thread, because the page cache is faster than a
    /// thread switch.
    /// </summary>
    public const int InlineWriteMaxBytes = 1024 * 1024;

    /// <summary>The largest read that may run inline on the shard thread.</summary>
    public const int InlineReadMaxBytes = 64 * 1024;

    /// <summary>
    /// An inline operation that takes this long indicates a busy disk. The value is well above the few
    /// milliseconds for which the scheduler may preempt the thread.
    /// </summary>
    public const int InlineSlowMs = 50;

    /// <summary>How long all operations use the disk thread after a slow inline operation.</summary>
    public const int InlineRestMs = 1_000;

    /// <summary>
    /// The number of TLS handshake steps per turn. One takes up to a few ms, and established connections must
    /// still be served.
    /// </summary>
    public const int HandshakeStepsPerTurn = 4;

    /// <summary>More waiting handshake steps than this are worth the start of network shards.</summary>
    public const int HandshakeCrowdSize = 4 * HandshakeStepsPerTurn;

    /// <summary>
    /// The number of handshakes that may wait with a large or unfinished message. OpenSSL reserves up to 170
    /// KiB for a message as soon as its header has arrived.
    /// </summary>
    public const int CostlyHandshakesMax = 128;

    /// <summary>A handshake is costly once its peer has sent more than this.</summary>
    public const int CheapHandshakeBytes = 16 * 1024;

    /// <summary>The number of bytes that a TLS connection receives or encrypts at a time.</summary>
    public const int TlsChunkBytes = 64 * 1024;

    /// <summary>
    /// A TLS connection encrypts no more while this many encrypted bytes wait for the socket.
    /// </summary>
    public const int TlsUnsentMaxBytes = 256 * 1024;

    /// <summary>
    /// The least time between two checks whether a keystore or truststore file has changed.
    /// </summary>
    public const long KeystoreCheckMs = 1_000;

    /// <summary>The maximum size of a keystore, a key set or a response of an OAuth provider.</summary>
    public const int SecurityFileMaxBytes = 4 * 1024 * 1024;

    /// <summary>The time limit of an operation of an object store, without the time for its data.</summary>
    public const int StoreTimeoutMs = 30_000;

    /// <summary>The slowest transfer that an operation of a store waits for: a MiB in four seconds.</summary>
    public const int StoreBytesPerMsMin = 256;

    /// <summary>Joining a part of an upload gets the time of a transfer of this size.</summary>
    public const int StoreJoinedPartBytes = 1024 * 1024;

    /// <summary>The most entries in a page of a store's listing. S3 returns no more.</summary>
    public const int StorePageEntries = 1_000;

    /// <summary>The most threads of a folder store. Reads need some beside ten segments' copies.</summary>
    public const int FolderThreadsMax = 16;

    /// <summary>The bytes that a folder store reads or writes in one call.</summary>
    public const int FolderChunkBytes = 256 * 1024;
}
