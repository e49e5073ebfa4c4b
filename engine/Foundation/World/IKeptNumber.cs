namespace Testbed.Foundation;

/// <summary>
/// A number that survives a process restart, such as a log end offset. Updates are not synced. A busy or
/// failing disk may miss updates, and after a power loss the number may have any earlier value. A process
/// that is killed may lose an increase if it has sent nothing since.
/// </summary>
public interface IKeptNumber
{
    /// <summary>The value that the previous process stored; -1 if there is none.</summary>
    long Before { get; }

    void Set(long number);

    /// <summary>Deletes the number, so that the next process finds none.</summary>
    void Forget();
}
