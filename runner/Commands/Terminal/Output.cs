using System;
using System.IO;
using System.Text;
using System.Text.Json;
using Testbed.Operations.Text;

namespace Testbed.Runner.Commands.Terminal;

/// <summary>
/// The standard input, output and error streams of a command. Data goes to <see cref="Out"/>, which is
/// buffered. All other text goes to <see cref="Error"/>.
/// </summary>
internal sealed class Output : IDisposable
{
    private const int BufferBytes = 64 * 1024;
    private static readonly byte[] NewLine = "\n"u8.ToArray();

    private readonly Stream _unbuffered;
    private readonly StandardErrorWriter? _standardError;

    public Output(Stream input, Stream output, TextWriter error)
    {
        In = input;
        _unbuffered = output;
        Out = new BufferedStream(output, BufferBytes);
        _standardError = error as StandardErrorWriter;
        Error = TextWriter.Synchronized(error);
        Text = new StreamWriter(Out, Utf8, leaveOpen: true) { AutoFlush = true, NewLine = "\n" };
    }

    public Stream In { get; }

    public Stream Out { get; }

    /// <summary>Standard error. Any thread may write to it.</summary>
    public TextWriter Error { get; }

    /// <summary>
    /// True if the process runs only this command, so that all signals and thread pool activity belong to the
    /// command. False in tests.
    /// </summary>
    public bool OwnsProcess { get; private init; }

    /// <summary>True under the name of one of Kafka's scripts, whose callers match its lines.</summary>
    internal bool IsKafkaScript { get; set; }

    /// <summary>Whether <see cref="Error"/> is a terminal rather than a file or pipe.</summary>
    public bool IsErrorTerminal { get; private init; }

    /// <summary>Whether a user at a terminal can answer a question.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>An unbuffered text writer on top of <see cref="Out"/>.</summary>
    public TextWriter Text { get; }

    /// <summary>The encoding of these streams, also in child processes. It has no byte order mark.</summary>
    internal static Encoding Utf8 { get; } = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    /// <summary>The streams that the process was started with.</summary>
    public static Output Standard() =>
        new(
            StandardOutput.WasClosed(0) ? Stream.Null
                : OperatingSystem.IsWindows() && !Console.IsInputRedirected ? WindowsConsole.OpenKeyboard()
                : Console.OpenStandardInput(),
            StandardOutput.Open(),
            StandardOutput.WasClosed(2) ? TextWriter.Null : new StandardErrorWriter(
                OperatingSystem.IsWindows() ? WindowsConsole.OpenError() : Console.Error))
        {
            OwnsProcess = true,
            IsErrorTerminal = !Console.IsErrorRedirected,
            IsInteractive = !Console.IsErrorRedirected && !Console.IsInputRedirected,
        };

    /// <summary>Keeps a stalled reader of standard error from stalling a server.</summary>
    public void DropBlockedErrors() => _standardError?.DropsWhenBlocked = true;

    /// <summary>
    /// Initializes the console for a long-running command. The console opens files on the first write to
    /// <see cref="Error"/>, and by then the process may have run out of file descriptors.
    /// </summary>
    public void OpenError()
    {
        if (OwnsProcess)
        {
            Console.Out.Flush();
        }
    }

    public void WriteLine(string text)
    {
        Out.Write(Encoding.UTF8.GetBytes(text));
        Out.Write(NewLine);
    }

    /// <summary>
    /// Prints lines immediately, for `testbed start` and `testbed cluster`. Does not throw if the write
    /// fails, as with a closed pipe or a full disk, so that the nodes keep running.
    /// </summary>
    public void Announce(string lines)
    {
        try
        {
            Out.Flush();
            _unbuffered.Write(Encoding.UTF8.GetBytes($"{lines}\n"));
            _unbuffered.Flush();
        }
        catch (OutputClosedException)
        {
            // The reader has closed the pipe, as in `testbed start | head -1`. That is not an error.
        }
        catch (IOException failure)
        {
            Error.WriteLine($"warning: {failure.Message}. The command continues. Its output was: {lines}");
        }
    }

    /// <summary>Returns a JSON document as a string, for <see cref="Announce"/>.</summary>
    public static string Json(object value) => JsonSerializer.Serialize(value, JsonStyle.Objects);

    /// <summary>Prints an object or a list as one line of JSON.</summary>
    public void PrintJson(object value) =>
        WriteJson(json => JsonSerializer.Serialize(json, value, JsonStyle.Objects));

    /// <summary>
    /// Prints one line of JSON without reflection. Streams of records need that for their speed, and the
    /// native build of the simulator cannot serialize other types than its listed ones.
    /// </summary>
    public void WriteJson(Action<Utf8JsonWriter> write)
    {
        using (var writer = new Utf8JsonWriter(Out, JsonStyle.Writing))
        {
            write(writer);
        }
        Out.Write(NewLine);
    }

    public void Flush() => Out.Flush();

    public void Dispose()
    {
        Error.Flush();
        try
        {
            Out.Dispose();
        }
        catch (IOException)
        {
            // An earlier flush has already thrown this error. The remaining bytes cannot be written.
        }
    }
}
