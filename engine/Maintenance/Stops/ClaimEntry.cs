using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Stops;

/// <summary>
/// A procedure's note in the cluster's metadata: who works on which node, and how far it is.
/// </summary>
/// <remarks>
/// Its text in <see cref="ClusterNotes"/> has the fields, and its number is the beat:
/// <code>
///   testbed-maintenance OWNER PROCEDURE NODE STEP [DETAIL]
/// </code>
/// </remarks>
/// <param name="Owner">The id of one run, or <see cref="Nobody"/> after that run has ended.</param>
/// <param name="Procedure">The procedure's name.</param>
/// <param name="Node">The node that it works on.</param>
/// <param name="Step">How far it is.</param>
internal sealed record ClaimEntry(string Owner, string Procedure, int Node, ClaimStep Step)
{
    public const string Nobody = "nobody";

    private const string Prefix = "testbed-maintenance";

    /// <summary>The listener of a voter that must be added again, or the nodes that a backup stops.</summary>
    public string? Detail { get; init; }

    /// <summary>The nodes that the procedure must bring back.</summary>
    public List<int> Nodes => IsOfVoter || Detail is null
        ? [Node]
        : [.. Detail.Split(',').Select(static it =>
            int.TryParse(it, CultureInfo.InvariantCulture, out var id) ? id : (int?)null).OfType<int>()];

    private bool IsOfVoter => Detail?.Contains("://", StringComparison.Ordinal) == true;

    /// <summary>Grows with each write, which shows that the owner is alive.</summary>
    public long Beat { get; init; }

    public string Name => $"{Prefix} {Owner} {Procedure} {Node} {Step} {Detail}".TrimEnd();

    /// <summary>Whether the situation for which this note was written has ended.</summary>
    public bool IsSettled(HealthCheck now) => Step == ClaimStep.Preparing
        || (!Nodes.Exists(now.Misses) && (!IsOfVoter || now.Voter(Node) is not null));

    /// <summary>Returns null for an ordinary quota.</summary>
    public static ClaimEntry? Of(string name, long beat)
    {
        if (name.Split(' ') is not [Prefix, var owner, var procedure, var node, var step, .. var rest]
            || !int.TryParse(node, CultureInfo.InvariantCulture, out var id)
            || !Enum.TryParse<ClaimStep>(step, out var known))
        {
            return null;
        }
        return new(owner, procedure, id, known) { Detail = rest.FirstOrDefault(), Beat = beat };
    }
}

/// <summary>The steps at which an interruption leaves something to finish.</summary>
internal enum ClaimStep
{
    /// <summary>The node has not been touched.</summary>
    Preparing,

    /// <summary>The command that stops the node may have run.</summary>
    Stopping,

    /// <summary>That command has succeeded.</summary>
    Stopped,

    /// <summary>The work on the stopped node is done, and the command that starts it may have run.</summary>
    Starting,
}
