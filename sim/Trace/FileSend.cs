namespace Testbed.Sim;

/// <summary>A byte range sent straight from a file to a connection, as with sendfile.</summary>
public readonly struct FileSend
{
    internal FileSend(string path, FileNode file, long startBytes, long endBytes)
    {
        Path = path;
        File = file;
        StartBytes = startBytes;
        EndBytes = endBytes;
    }

    /// <summary>The path that the file was opened with.</summary>
    public string Path { get; }

    public long StartBytes { get; }

    public long EndBytes { get; }

    /// <summary>The synced length of the file.</summary>
    public long DurableBytes => File.DurableLength;

    internal FileNode File { get; }
}
