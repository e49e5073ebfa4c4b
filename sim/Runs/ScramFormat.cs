using System.Linq;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Boot;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Runs;

/// <summary>
/// Formats the disks of new nodes with the super users' SCRAM credentials, as `testbed format --add-scram`
/// does. Each format runs in a separate simulation, so that no fault can interrupt it.
/// </summary>
internal sealed class ScramFormat(ScramMechanism scram)
{
    private const long FormatMsMax = 60_000;

    /// <summary>Call before the node's first unit of work.</summary>
    public void Apply(World world, SimNode node, NodeSettings settings)
    {
        var credentials = SimUsers.SuperUsers.Select(user => CredentialOf(world, user)).ToList();
        var scratch = new World(~world.Seed);
        var options = new NodeOptions { DiskNames = [.. node.Disks.Select(static disk => disk.Name)] };
        string? problem = "the format has not finished";
        var formatted = scratch.AddNode(node.Id, shard => _ = Format(shard), options);
        scratch.RunForMs(FormatMsMax);
        if (problem is not null)
        {
            throw new InvariantException($"node {node.Id} cannot be formatted: {problem}");
        }
        foreach (var (from, to) in formatted.Disks.Zip(node.Disks))
        {
            foreach (var name in from.FilePaths().Where(static path => !path.Contains('/')))
            {
                to.Tree.Put(to.Tree.Root, name, from.Contents(name)!);
            }
            if (from.CopyOf(MetadataQuorum.Directory) is { } files)
            {
                to.Tree.Replace(MetadataQuorum.Directory, files, world.Now);
            }
        }

        async EngineTask Format(IShard shard) =>
            problem = await NodeFormat.Run(shard, settings, new() { FirstRecords = credentials });
    }

    private IMetadataRecord CredentialOf(World world, string user)
    {
        var credential = new ScramCredential(user, scram);
        var salt = Encoding.UTF8.GetBytes($"salt of {user}");
        var rounds = world.Options.KeyRounds(credential.Iterations);
        var salted = scram.Salt(SimUsers.Password(user), salt, rounds);
        return ScramAlteration.RecordOf(credential, salt, salted);
    }
}
