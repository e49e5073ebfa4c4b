using System;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The console of one start. Its lines go to the service's output and to the timeline.</summary>
internal sealed class ProgramConsole(ProgramProcess process)
{
    private const string Frames = "at *(*|--- End of *";
    private const string Banner =
        "*Press Ctrl+C to shut down.|* Hosting environment: *|* Content root path: *";

    private readonly StringBuilder _unfinished = new();

    public TextWriter Out { get; set; } = new Lines();

    public TextWriter Error { get; set; } = new Lines();

    public TextReader In { get; set; } = new Keyboard(process);

    public void Write(ReadOnlySpan<char> text)
    {
        var end = text.LastIndexOf('\n');
        if (!process.IsLive)
        {
            return;
        }
        if (end >= 0)
        {
            var lines = _unfinished.Append(text[..end]).Replace("\r", "").ToString().Split('\n');
            _unfinished.Clear();
            ProgramRun.Of(process.Host.Parts).OutputOf(process.Host.Name).AddRange(lines);

            // A logger writes an entry of several lines at once. The timeline gets it without stack frames.
            var entry = string.Join(' ', lines.Select(static line => line.Trim())
                .Where(static (line, index) => index == 0 || !Wildcards.Match(Frames, line)));
            if (!Wildcards.Match(Banner, entry))
            {
                process.Host.Log(entry);
            }
        }
        _unfinished.Append(text[(end + 1)..]);
    }

    /// <summary>Asks for the process at each call, because a shared library may keep the writer.</summary>
    private sealed class Lines : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Write(new ReadOnlySpan<char>(in value));

        public override void Write(string? value) => Write(value.AsSpan());

        public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

        public override void Write(ReadOnlySpan<char> buffer) => ProgramProcess.Current.Console.Write(buffer);

        public override void WriteLine(string? value) => Write($"{value}\n");
    }

    /// <summary>Gives the text of the options. The input ends when the program is told to stop.</summary>
    private sealed class Keyboard(ProgramProcess process) : TextReader
    {
        private readonly string _text = process.Options.Input is "" or [.., '\n']
            ? process.Options.Input
            : $"{process.Options.Input}\n";

        private int _position;

        public override int Peek() => _position < _text.Length ? _text[_position] : -1;

        public override int Read()
        {
            if (_position < _text.Length)
            {
                return _text[_position++];
            }
            process.Lifetime.WaitForStop();
            return -1;
        }
    }
}
