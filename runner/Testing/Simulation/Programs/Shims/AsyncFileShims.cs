using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Runs asynchronous file calls on the thread pool, as .NET does on Linux. Windows would complete them on a
/// thread that the simulator does not control.
/// </summary>
internal static class AsyncFileShims
{
    private const string Openers = "System.IO.File*|System.IO.Stream*::.ctor|Create|Open*";

    [FiltersArgument("useAsync|isAsync", Openers)]
    public static bool OfFlag(bool isAsync) => false;

    [FiltersArgument("options", Openers)]
    public static FileOptions OfOptions(FileOptions options) => options & ~FileOptions.Asynchronous;

    [FiltersArgument("options", Openers)]
    public static FileStreamOptions? OfStreamOptions(FileStreamOptions? options)
    {
        options?.Options = OfOptions(options.Options);
        return options;
    }

    /// <summary>These methods open their file themselves, so their synchronous forms run instead.</summary>
    [Intercepts("System.IO.File::*Async")]
    public static object? OfWholeFile(MethodBase method, object? self, object?[] arguments)
    {
        var (given, cancel) = (arguments[..^1], (CancellationToken)arguments[^1]!);
        var types = Array.ConvertAll(method.GetParameters()[..^1], static one => one.ParameterType);
        if (given is [_, ReadOnlyMemory<byte> or ReadOnlyMemory<char>, ..])
        {
            given[1] = given[1] is ReadOnlyMemory<byte> bytes ? bytes.ToArray() : $"{given[1]}";
            types[1] = given[1]!.GetType();
        }
        var blocking = typeof(File).GetMethod(method.Name[..^"Async".Length], types)!;
        return blocking.Name switch
        {
            nameof(File.ReadLines) => ((IEnumerable<string>)FileShims.TrackInner(Call<object>()))
                .Select(Checked).ToAsyncEnumerable(),
            nameof(File.ReadAllText) => Task.Run(Call<string>, cancel),
            nameof(File.ReadAllLines) => Task.Run(Call<string[]>, cancel),
            nameof(File.ReadAllBytes) => Task.Run(Call<byte[]>, cancel),
            _ => Task.Run(Call<object>, cancel),
        };

        T Call<T>() => (T)LineEndShims.OfFile(blocking, self, given)!;

        string Checked(string line)
        {
            cancel.ThrowIfCancellationRequested();
            return line;
        }
    }
}
