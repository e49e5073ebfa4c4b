using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Serializes the writes to one checkpoint file. Callers that arrive during a write share the next write,
/// which takes the content that is current when it starts. With several paths, it writes them in order.
/// </summary>
internal sealed class CheckpointWriter(
    IShard shard, IDisk disk, IReadOnlyList<string> paths, Func<string> content)
{
    private List<EngineOp<bool>> _waiting = [];
    private bool _isWriting;

    /// <summary>
    /// Completes when the current content, or a newer one, is durable. Returns false if the write failed.
    /// </summary>
    public EngineOp<bool> Write()
    {
        var written = new EngineOp<bool>(shard);
        _waiting.Add(written);
        if (!_isWriting)
        {
            _isWriting = true;
            _ = WritePending();
        }
        return written;
    }

    private async EngineTask WritePending()
    {
        while (_waiting.Count > 0)
        {
            var served = _waiting;
            _waiting = [];
            var (text, isWritten) = (content(), true);
            foreach (var path in paths)
            {
                isWritten = isWritten && await AtomicText.Write(disk, path, text) == IoStatus.Ok;
            }
            foreach (var one in served)
            {
                one.Complete(isWritten);
            }
        }
        _isWriting = false;
    }
}
