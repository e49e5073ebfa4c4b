using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Launchers;

/// <summary>Keeps the end of the output of a service's processes. Thread-safe.</summary>
internal sealed class OutputTail(SecretFilter secrets)
{
    private const int KeptBytes = 256 * 1024;
    private const int LineLengthMax = 300;

    /// <summary>
    /// Beyond this, reading slows down, so that endless output leaves the processors to the run.
    /// </summary>
    private const long FloodBytes = 8 * 1024 * 1024;

    private static readonly Regex Colour = new(@"\e\[[0-9;]*[A-Za-z]", RegexOptions.NonBacktracking);

    private readonly byte[] _ring = new byte[KeptBytes];
    private long _count;

    /// <summary>Once this is true, output is dropped. The end of a run would only add noise.</summary>
    public bool IsClosed { get; set; }

    /// <summary>The kept output, without secrets, colours, or a line that lacks its beginning.</summary>
    public string Text
    {
        get
        {
            string text;
            lock (_ring)
            {
                var end = (int)(_count % KeptBytes);
                text = Encoding.UTF8.GetString(
                    _count < KeptBytes ? _ring[..end] : [.. _ring[end..], .. _ring[..end]]);
                text = _count < KeptBytes ? text : text[(text.IndexOf('\n') + 1)..];
            }
            return secrets.HideInLog(Colour.Replace(text, ""));
        }
    }

    public bool IsEmpty => Volatile.Read(ref _count) == 0;

    /// <summary>Returns the last lines that are not blank, shortened.</summary>
    public List<string> Last(int count) =>
    [
        .. Text.Split('\n').Where(static it => !string.IsNullOrWhiteSpace(it)).TakeLast(count)
            .Select(static it => CallWords.Short(it.TrimEnd(), LineLengthMax)),
    ];

    public void Write(string line) => Write(Encoding.UTF8.GetBytes($"{line}\n"));

    /// <summary>Completes when the process and its children have closed their output.</summary>
    public Task Follow(GuardedProcess process) => Task.WhenAll(process.Outputs.Select(Follow));

    /// <inheritdoc cref="Follow(GuardedProcess)"/>
    public Task Follow(LaunchedProgram program) => Task.WhenAll(program.Outputs.Select(Follow));

    private async Task Follow(Stream output)
    {
        await using var owned = output;
        var buffer = new byte[64 * 1024];
        while (await output.ReadAsync(buffer) is > 0 and var count)
        {
            Write(buffer.AsSpan(0, count));
            await Task.Delay(_count > FloodBytes ? 10 : 0);
        }
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        lock (_ring)
        {
            while (!bytes.IsEmpty && !IsClosed)
            {
                var at = (int)(_count % KeptBytes);
                var count = Math.Min(bytes.Length, KeptBytes - at);
                bytes[..count].CopyTo(_ring.AsSpan(at));
                bytes = bytes[count..];
                _count += count;
            }
        }
    }
}
