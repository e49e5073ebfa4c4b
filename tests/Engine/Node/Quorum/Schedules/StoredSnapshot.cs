using Testbed.Node.Quorum;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// A snapshot in these schedules: the hash of the log prefix that it replaces, and its voters.
/// </summary>
internal sealed record StoredSnapshot(SnapshotId Id, ulong PrefixHash, VoterSet Voters);
