using System;
using System.Collections.Generic;
using System.IO;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The files and output that the programs of one run keep across their crashes.</summary>
internal sealed class ProgramRun : IDisposable
{
    private readonly Dictionary<string, List<string>> _output = [];
    private DirectoryInfo? _root;

    /// <summary>The context of the test's rewritten copy; null if the test runs as it is.</summary>
    public ProgramContext? Tests { get; set; }

    /// <summary>Whether anything has needed the real folder yet.</summary>
    public bool HasFiles => _root is not null;

    /// <summary>Whether EF Core has got SQLite in place of a server.</summary>
    public bool HasSqliteForServer { get; set; }

    /// <summary>The twins of real files. If such a twin is missing, the program has deleted it.</summary>
    public HashSet<string> Copied { get; } = new(ProgramFiles.Names);

    /// <summary>The virtual times of the written files.</summary>
    public Dictionary<(string Path, bool IsCreation), DateTime> FileTimes { get; } = [];

    public static ProgramRun Of(PartSet parts) => parts.Get(static () => new ProgramRun());

    /// <summary>Creates a real folder that lasts until the run ends.</summary>
    public string Folder(string name) =>
        (_root ??= Directory.CreateTempSubdirectory("testbed-run-")).CreateSubdirectory(name).FullName;

    public bool Contains(string path) => _root is not null && ProgramFiles.IsBelow(path, _root.FullName);

    public List<string> OutputOf(string service) =>
        _output.TryGetValue(service, out var lines) ? lines : _output[service] = [];

    public void Dispose()
    {
        try
        {
            _root?.Delete(recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A native library still has a file open. That must not change the verdict.
        }
    }
}
