using System.Diagnostics;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Fence;

/// <summary>The parts of .ci/long, which finds the long tests in the sources.</summary>
public sealed class LongPartsTests
{
    [Fact]
    public async Task Each_long_test_has_a_part_and_each_part_has_a_test()
    {
        var start = new ProcessStartInfo("bash", [Repository.Path(".ci/long"), "--tests"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        using var bash = Process.Start(start)!;
        var errors = bash.StandardError.ReadToEndAsync();
        var tests = await bash.StandardOutput.ReadToEndAsync();
        await bash.WaitForExitAsync();

        Assert.True(bash.ExitCode == 0, await errors);
        Assert.Contains("migration Interop/Verifying/MigrationTests.A_static_quorum_moves", tests);
        Assert.Contains("transactions Interop/Transactions/TransactionFaultTests.\n", tests);
    }
}
