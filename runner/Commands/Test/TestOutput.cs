using System.IO;
using System.Text.Json;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Terminal;
using Testbed.Testing.Common;

namespace Testbed.Runner.Commands.Test;

/// <summary>The streams of `testbed test`. Each text passes through the filter for secrets.</summary>
internal sealed class TestOutput(Output output)
{
    public SecretFilter Secrets { get; } = new();

    public Stream In => output.In;

    /// <summary>For the warnings of the parser, which name only flags.</summary>
    public TextWriter Error => output.Error;

    public ProgressLine Progress { get; } = new(output);

    /// <summary>Prints a line on standard error.</summary>
    public void Tell(string line)
    {
        Progress.Clear();
        output.Error.WriteLine(Secrets.Hide(line));
    }

    public void Print(string text)
    {
        output.WriteLine(Secrets.Hide(text));
        output.Flush();
    }

    public void PrintJson(object value) =>
        output.PrintJson(Secrets.HideInJson(JsonSerializer.SerializeToNode(value, JsonStyle.Objects))!);
}
