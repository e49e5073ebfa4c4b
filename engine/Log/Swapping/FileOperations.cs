using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Executes a list of file operations in a partition's directory, in order.</summary>
public static class FileOperations
{
    /// <summary>Stops at the first failure and returns its status. Returns Ok if all succeed.</summary>
    public static async EngineTask<IoStatus> Run(
        IDisk disk, string directory, IReadOnlyList<FileOperation> operations)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            var operation = operations[i];
            var done = await Start(disk, directory, operation);
            var isMissing = done.Status == IoStatus.NotFound && operation.MayBeMissing;
            if (!done.IsOk && !isMissing)
            {
                return done.Status;
            }
        }
        return IoStatus.Ok;
    }

    private static EngineOp<IoResult> Start(IDisk disk, string directory, in FileOperation operation) =>
        operation.Kind switch
        {
            FileOperationKind.Delete => disk.Delete($"{directory}/{operation.Name}"),
            FileOperationKind.Rename =>
                disk.Rename($"{directory}/{operation.Name}", $"{directory}/{operation.To}"),
            FileOperationKind.SyncNames => disk.SyncDirectory(directory),
            _ => throw new InvariantException($"{operation.Kind} is no operation"),
        };
}
