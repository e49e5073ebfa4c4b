using System.IO;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Runner.Commands.Terminal;

/// <summary>Asks the user on standard error, and reads the answer from standard input.</summary>
internal static class Questions
{
    public static async Task<bool> IsConfirmed(this Output output, string question, CancellationToken cancel)
    {
        await output.Error.WriteLineAsync($"{question} (y/n)", cancel);
        using var input = new StreamReader(output.In, leaveOpen: true);
        var answer = await Task.Run(input.ReadLine, cancel).WaitAsync(cancel);
        return answer?.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
