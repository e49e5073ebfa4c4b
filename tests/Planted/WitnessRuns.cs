using System.IO;
using System.Linq;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>
/// Each planted bug has a witness: a plan that shows it at once, and in which nothing breaks without it.
/// </summary>
internal static class WitnessRuns
{
    public static PlantedCopy Copy { get; } = new(PlantedBugs.All);

    public static void ShowAtOnce(string name, ITestOutputHelper output)
    {
        var bug = PlantedBugs.Find(name);
        var witness = File.ReadAllText(bug.Witness);
        // This run also shows that no other bug of the shared assemblies is on.
        Assert.Null(Copy.RunWithoutBug(witness));
        var broken = Copy.Run(bug, witness);
        output.WriteLine($"{broken}");
        Assert.True(
            broken is not null && bug.Promises.Contains(broken.Promise),
            $"The witness must break {string.Join(" or ", bug.Promises)}, but breaks "
                + $"{broken?.ToString() ?? "nothing"}. After a change of timing, run: "
                + "dotnet run -c Release --project tests/Planted -- renew");
    }
}
