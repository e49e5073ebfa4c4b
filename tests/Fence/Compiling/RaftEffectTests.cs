using System.IO;
using System.Linq;
using Xunit;

namespace Testbed.Tests.Fence;

/// <summary>The compiler makes sure that the host of the Raft core handles each of its effects.</summary>
public class RaftEffectTests
{
    private const string MissingCase = "CS8509";    // a warning, which each build treats as an error

    [Fact]
    public void A_new_kind_of_effect_without_its_case_does_not_compile()
    {
        var runner = Snippet.Parse(Source("EffectRunner.cs"), "EffectRunner.cs");
        var effects = Snippet.Parse(
            $"{Source("Raft/RaftEffect.cs")} internal sealed record NewKind : RaftEffect;", "RaftEffect.cs");
        var friend = Snippet.World.WithAssemblyName("Testbed.Tests.Sim").AddSyntaxTrees(runner, effects);

        var missing = friend.GetSemanticModel(runner).GetDiagnostics().Where(it => it.Id == MissingCase);

        Assert.Contains("NewKind", Assert.Single(missing).GetMessage());
    }

    private static string Source(string path) =>
        File.ReadAllText(Repository.Path($"engine/Node/Quorum/{path}"));
}
