namespace Testbed.Net;

/// <summary>
/// The result of <see cref="DirectoryLock.Acquire"/>. <paramref name="Lock"/> is set only on success.
/// <paramref name="OwnerProcessId"/> is the other process that holds the lock, or 0 if unknown.
/// <paramref name="Reason"/> is the operating system's error message.
/// </summary>
public readonly record struct DirectoryLockResult(
    LockStatus Status, DirectoryLock? Lock, int OwnerProcessId, string Reason);
