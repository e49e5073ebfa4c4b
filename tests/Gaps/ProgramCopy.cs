using System;
using System.IO;

namespace Testbed.Tests.Gaps;

/// <summary>A temporary copy of this program and of `testbed`, whose assemblies may be changed.</summary>
internal sealed class ProgramCopy : IDisposable
{
    public ProgramCopy()
    {
        foreach (var file in Directory.EnumerateFiles(AppContext.BaseDirectory))
        {
            File.Copy(file, PathOf(Path.GetFileName(file)));
        }
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("testbed-gaps-").FullName;

    public string PathOf(string file) => Path.Combine(Folder, file);

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
