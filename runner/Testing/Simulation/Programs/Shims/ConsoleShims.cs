using System;
using System.IO;
using System.Reflection;
using System.Text;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Gives each start a console of its own, which is no terminal.</summary>
[Replaces(typeof(Console))]
internal static class ConsoleShims
{
    private static ProgramConsole Own => ProgramProcess.Current.Console;

    public static TextWriter get_Out() => Own.Out;

    public static TextWriter get_Error() => Own.Error;

    public static TextReader get_In() => Own.In;

    public static void SetOut(TextWriter writer) => Own.Out = Guarded(writer);

    public static void SetError(TextWriter writer) => Own.Error = Guarded(writer);

    public static void SetIn(TextReader reader) => Own.In = reader;

    public static int Read() => Own.In.Read();

    public static string? ReadLine() => Own.In.ReadLine();

    public static ConsoleKeyInfo ReadKey(bool hides) => ReadKey();

    public static ConsoleKeyInfo ReadKey() => Read() is >= 0 and not '\n' and < 128 and var key
        ? new ConsoleKeyInfo((char)key, (ConsoleKey)char.ToUpperInvariant((char)key), false, false, false)
        : new ConsoleKeyInfo('\r', ConsoleKey.Enter, false, false, false);

    public static bool get_KeyAvailable() => Own.In.Peek() >= 0;

    public static void Write(ReadOnlySpan<char> text) => Own.Out.Write(text);

    public static void WriteLine(ReadOnlySpan<char> text) => Own.Out.WriteLine(text);

    public static void Write(string format, ReadOnlySpan<object?> values) => Own.Out.Write(format, values);

    public static void WriteLine(string format, ReadOnlySpan<object?> values) =>
        Own.Out.WriteLine(format, values);

    /// <summary>All other members. Colours, the cursor and the window have no effect.</summary>
    [Intercepts("System.Console::*")]
    public static object? Other(MethodBase method, object? self, object?[] arguments)
    {
        var types = Array.ConvertAll(method.GetParameters(), static one => one.ParameterType);
        var result = ((MethodInfo)method).ReturnType;
        return method.Name switch
        {
            nameof(Write) or nameof(WriteLine) =>
                Probes.Proceed(typeof(TextWriter).GetMethod(method.Name, types)!, Own.Out, arguments),
            nameof(Console.OpenStandardInput) =>
                new MemoryStream(Encoding.UTF8.GetBytes(ProgramProcess.Current.Options.Input)),
            nameof(Console.OpenStandardOutput) or nameof(Console.OpenStandardError) => new OutputStream(),
            "get_IsInputRedirected" or "get_IsOutputRedirected" or "get_IsErrorRedirected" => true,
            "get_InputEncoding" or "get_OutputEncoding" => Encoding.Default,
            "get_WindowWidth" or "get_BufferWidth" or "get_WindowHeight" or "get_BufferHeight" => 120,
            _ => result.IsValueType && result != typeof(void) ? Activator.CreateInstance(result) : "",
        };
    }

    /// <summary>
    /// The console logger's queue would lose the lines just before a kill, which matter most.
    /// </summary>
    [Intercepts("Microsoft.Extensions.Logging.Console.ConsoleLoggerProcessor::EnqueueMessage")]
    public static object? LogAtOnce(MethodBase method, object? self, object?[] arguments)
    {
        var write =
            method.DeclaringType!.GetMethod("WriteMessage", BindingFlags.Instance | BindingFlags.NonPublic);
        return Probes.Proceed(write ?? method, self, arguments);
    }

    /// <summary>On Windows, the Generic Host would write each warning to the real event log.</summary>
    [Intercepts("Microsoft.Extensions.Logging.EventLoggerFactoryExtensions::AddEventLog")]
    public static object? SkipEventLog(MethodBase method, object? self, object?[] arguments) => arguments[0];

    /// <summary>The real console locks its writer, so calls through it never overlap.</summary>
    private static TextWriter Guarded(TextWriter writer) =>
        UnsafeTypes.NameOf(writer.GetType()) is null ? writer : new GuardedWriter(writer);

    private sealed class GuardedWriter : TextWriter
    {
        private readonly TextWriter _inner;

        public GuardedWriter(TextWriter inner) => (_inner, NewLine) = (inner, inner.NewLine);

        public override Encoding Encoding => _inner.Encoding;

        public override void Write(char value) => _inner.Write(value);

        public override void Write(string? value) => _inner.Write(value);

        public override void Flush() => _inner.Flush();
    }

    private sealed class OutputStream : MemoryStream
    {
        private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();

        public override void WriteByte(byte value) => Write([value], 0, 1);

        public override void Write(byte[] buffer, int offset, int count)
        {
            var text = new char[Encoding.UTF8.GetMaxCharCount(count)];
            Own.Write(text.AsSpan(0, _decoder.GetChars(buffer, offset, count, text, 0)));
        }
    }
}
