using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Platforms;

/// <summary>Runs programs in a new folder. Disposal kills them and deletes the folder.</summary>
internal sealed class Terminal : IDisposable
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private readonly List<Process> _started = [];
    private readonly CancellationTokenSource _hang = new(TimeSpan.FromMinutes(10));

    public string Folder { get; } = Directory.CreateTempSubdirectory("testbed å ").FullName;

    public string Program { get; init; } =
        Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "testbed.exe" : "testbed");

    public CancellationToken Hang => _hang.Token;

    public Process Start(string arguments)
    {
        _started.Add(Process.Start(new ProcessStartInfo(Program, arguments)
        {
            WorkingDirectory = Folder,
            UseShellExecute = false,
            RedirectStandardInput = true,
            StandardInputEncoding = Utf8,
            RedirectStandardOutput = true,
            StandardOutputEncoding = Utf8,
            RedirectStandardError = true,
            StandardErrorEncoding = Utf8,
        })!);
        return _started[^1];
    }

    public async Task<string> ReadLine(Process process) =>
        await process.StandardOutput.ReadLineAsync(Hang).AsTask().WaitAsync(Hang)
        ?? throw new IOException(await process.StandardError.ReadToEndAsync(Hang));

    /// <summary>Returns the standard output, or the errors of a command that must fail.</summary>
    public async Task<string> Run(string arguments, string input = "", int exitCode = 0)
    {
        var process = Start(arguments);
        var reading = Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(Hang), process.StandardError.ReadToEndAsync(Hang));
        await process.StandardInput.WriteAsync(input.AsMemory(), Hang);
        process.StandardInput.Close();
        await process.WaitForExitAsync(Hang);
        var texts = await reading;
        Assert.True(
            process.ExitCode == exitCode, $"{arguments}: code {process.ExitCode}\n{string.Concat(texts)}");
        return texts[exitCode == 0 ? 0 : 1];
    }

    /// <summary>Adds a process that one of the programs has started.</summary>
    public Process Adopt(int id)
    {
        _started.Add(Process.GetProcessById(id));
        return _started[^1];
    }

    public void Dispose()
    {
        foreach (var process in Enumerable.Reverse(_started))
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }
        _hang.Dispose();
        Directory.Delete(Folder, recursive: true);
    }
}
