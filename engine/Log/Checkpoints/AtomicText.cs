using System.Text;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Reads and atomically replaces small UTF-8 text files. See <see cref="AtomicFile"/>.</summary>
public static class AtomicText
{
    public static EngineTask<IoStatus> Write(IDisk disk, string path, string text) =>
        AtomicFile.Write(disk, path, Encoding.UTF8.GetBytes(text));

    /// <summary>Reads the file. The text is null if the file is missing (NotFound) or unreadable.</summary>
    public static async EngineTask<(IoStatus Status, string? Text)> Read(IDisk disk, string path)
    {
        var (status, content) = await AtomicFile.Read(disk, path);
        return (status, content is null ? null : Encoding.UTF8.GetString(content));
    }
}
