using System;
using System.IO;
using System.IO.Hashing;
using System.Linq;
using System.Text;
using System.Threading;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Keeps rewritten assemblies beside the tests. Several processes may use it at once.</summary>
internal static class RewriteCache
{
    private static readonly TimeSpan StaleAfter = TimeSpan.FromHours(1);
    private static readonly Lock Rewriting = new();
    private static readonly AssemblyFile Package = AssemblyFile.At(typeof(RewriteCache).Assembly.Location)!;
    private static readonly Lazy<string> Root = new(ChooseRoot);

    /// <summary>Returns the file to load, which is the original if that needs no change.</summary>
    public static string PathOf(AssemblyFile file, BuildFolder build)
    {
        // Rewritten code names the static fields of other assemblies by their positions.
        var inputs = file.References.Where(static name => !RewriteScope.SharesStatics(name))
            .Select(build.Find).Append(file).Append(Package).Select(static one => one?.Hash);
        var isOwn = build.IsProject(file.Name);
        var path = Provide(
            file.Name,
            Encoding.UTF8.GetBytes(string.Concat(inputs) + isOwn),
            draft => AssemblyRewriter.Rewrite(file.Path, draft, build.PathOf, isOwn));
        return new FileInfo(path).Length > 0 ? path : file.Path;
    }

    /// <summary>Gives an assembly that a program has generated a file.</summary>
    public static AssemblyFile Store(byte[] image) =>
        AssemblyFile.At(Provide("generated", image, draft => File.WriteAllBytes(draft, image)))
        ?? throw new ArgumentException("The bytes are no .NET assembly.", nameof(image));

    /// <summary>
    /// The names do not end in .dll, so that test runners and scanning programs pass them by.
    /// </summary>
    private static string Provide(string name, byte[] key, Action<string> write)
    {
        var path = Path.Combine(Root.Value, $"{name}.{XxHash3.HashToUInt64(key):x16}");
        lock (Rewriting)
        {
            if (!File.Exists(path))
            {
                var draft = Path.Combine(Root.Value, Path.GetRandomFileName());
                write(draft);
                _ = Try(() => File.Move(draft, path)) || Try(() => File.Delete(draft));
            }
            Try(() => File.SetLastAccessTimeUtc(path, DateTime.UtcNow));
        }
        return path;
    }

    private static string ChooseRoot()
    {
        var root = new DirectoryInfo(Path.Combine(Path.GetDirectoryName(Package.Path)!, ".testbed"));
        if (!Try(() => root.CreateSubdirectory(Path.GetRandomFileName()).Delete()))
        {
            root = Directory.CreateTempSubdirectory("testbed-cache-");
            AppDomain.CurrentDomain.ProcessExit += (_, _) => Try(() => root.Delete(recursive: true));
        }

        // Each build leaves files that the last tests no longer used.
        var files = root.GetFiles();
        var limit = files.Max(static one => (DateTime?)one.LastAccessTimeUtc) - StaleAfter;
        Array.ForEach(
            Array.FindAll(files, one => one.LastAccessTimeUtc < limit), static one => Try(one.Delete));
        return root.FullName;
    }

    /// <summary>Returns false if the folder is read-only, or if another process was faster.</summary>
    private static bool Try(Action access)
    {
        try
        {
            access();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
