using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Hides the file rules of Windows from the engine, on a real disk and on a simulated disk.
/// </summary>
internal static class WindowsDisk
{
    /// <summary>
    /// Exists in a log directory during a rename. Its two lines are the old and the new name.
    /// </summary>
    public const string RenameJournal = "rename-in-progress";

    public static IDisk Over(IShard shard, IDisk disk) =>
        new StepwiseRenameDisk(shard, new RetryingDisk(shard, disk));
}
