using System.Diagnostics;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Fence;

/// <summary>The parts of .ci/long, which finds the long tests in the sources.</summary>
public sealed class LongPartsTests
{
    [Fact]
    public async Task Each_long_test_has_a_part_and_each_part_has_a_test()
    {
        var start = new ProcessStartInfo("bash", [Repository.Path(".ci/long"), "--tests"]);

        var tests = (await ProcessRun.Of(start)).Succeeded();

        Assert.Contains("migration Interop/Verifying/MigrationTests.A_static_quorum_moves", tests);
        Assert.Contains("transactions Interop/Transactions/TransactionFaultTests.\n", tests);
    }
}
