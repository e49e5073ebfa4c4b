namespace Testbed.Foundation;

/// <summary>An open file in a log directory. Pass the file only to the IDisk that opened it.</summary>
public interface IFile
{
    /// <summary>The path relative to the log directory, with '/' as the separator.</summary>
    string Path { get; }

    /// <summary>The file length in bytes, counting only completed writes.</summary>
    long Length { get; }
}

/// <summary>
/// A byte range of a file, sent to a connection without being copied through the engine. Real sockets use
/// sendfile(2).
/// </summary>
public readonly record struct FileRange(IFile File, long Offset, int Count);
