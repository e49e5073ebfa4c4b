using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;

namespace Testbed.Maintenance.Procedures;

/// <summary>
/// The steps of which all procedures consist: waiting, claiming the cluster, and acting. In a dry run an
/// action is only announced, and each wait after it is skipped, because its result would never come.
/// </summary>
internal sealed class ProcedureRun(
    ClusterQueries queries, INodeControl nodes, IProcedureWatcher watcher, ProcedureOptions options)
{
    /// <summary>The time for a step that needs an election, or a node that is still starting.</summary>
    public const long StepMs = 60_000;

    private const long PollMs = 500;

    private readonly Prng _random = queries.Shard.Random("maintenance");
    private readonly SortedSet<string> _notes = new(StringComparer.Ordinal);
    private NodeCommands? _commands;
    private bool _isClaiming;    // a second claim of the same run would wait for the first

    public ClusterQueries Queries => queries;

    public IProcedureWatcher Watcher => watcher;

    public ProcedureOptions Options => options;

    public ClaimStore Claims { get; } = new(queries);

    public NodeCommands Commands => _commands ??= new(this, nodes);

    /// <summary>Whether a dry run has left out an action.</summary>
    public bool IsPretending { get; private set; }

    /// <summary>Returns true if the caller should now take the action.</summary>
    public bool Announce(string action)
    {
        watcher.OnAction(action);
        IsPretending |= options.IsDryRun;
        return !options.IsDryRun;
    }

    /// <summary>Tells each note once.</summary>
    public void Note(string words)
    {
        if (_notes.Add(words))
        {
            watcher.OnNote(words);
        }
    }

    /// <summary>Repeats a look until it finds nothing. A look that gets no answer counts as a lack.</summary>
    /// <param name="limitMs">The time after which the procedure stops.</param>
    /// <param name="cause">The cause of that stop.</param>
    /// <param name="failure">The beginning of its message.</param>
    /// <param name="lackOf">Returns what is still missing, or null.</param>
    public async EngineTask Until(
        long limitMs, StopCause cause, string failure, Func<EngineTask<string?>> lackOf)
    {
        var deadline = queries.Shard.Now.PlusMs(options.IsDryRun ? 0 : limitMs);
        while (!IsPretending)
        {
            string? lack;
            try
            {
                lack = await lackOf();
            }
            catch (MaintenanceException error) when (error.Cause is StopCause.Unknown or StopCause.Refused)
            {
                lack = error.Message;
            }
            if (lack is null)
            {
                return;
            }
            if (queries.Shard.Now >= deadline)
            {
                throw new MaintenanceException(cause, $"{failure}: {lack}");
            }
            watcher.OnWaiting(lack);
            await queries.Shard.Delay(PollMs);
        }
    }

    /// <summary>Returns the answer to a question, which it repeats during an election.</summary>
    public async EngineTask<T> Ask<T>(Func<EngineTask<T>> question)
    {
        const string Failure = "stopped, because the state of the cluster is unknown";
        var deadline = queries.Shard.Now.PlusMs(long.Min(options.WaitMs, StepMs / 2));
        while (true)
        {
            try
            {
                return await question();
            }
            catch (MaintenanceException error) when (error.Cause == StopCause.Unknown)
            {
                if (queries.Shard.Now >= deadline || queries.Client.LoginProblem is not null)
                {
                    throw new MaintenanceException(StopCause.Unknown, $"{Failure}: {error.Message}");
                }
                watcher.OnWaiting(error.Message);
            }
            await queries.Shard.Delay(PollMs);
        }
    }

    /// <summary>Does the work while no other procedure works on the cluster. A dry run gets null.</summary>
    public async EngineTask<T> Claimed<T>(string procedure, int node, Func<ClusterClaim?, EngineTask<T>> work)
    {
        if (options.IsDryRun)
        {
            return await work(null);
        }
        Invariant.Assert(!_isClaiming);
        _isClaiming = true;
        var claim = new ClusterClaim(queries, Claims, procedure, node);
        var owner = $"{_random.NextUuid()}";
        try
        {
            var limitMs = long.Max(options.WaitMs, StepMs);
            await Until(
                limitMs, StopCause.Busy, "stopped before its turn", () => claim.TryTake(owner, _random));
            var result = await work(claim);
            await claim.End(isFinished: true);
            return result;
        }
        catch (MaintenanceException error)
        {
            watcher.OnFailing(error.Message);
            await Commands.StartOwed();
            await claim.End(isFinished: false);
            throw;
        }
        finally
        {
            _isClaiming = false;
        }
    }

    /// <summary>Stores the step, and makes sure that no other procedure has taken over.</summary>
    public EngineTask RequireClaim(ClusterClaim? claim, ClaimStep step, string? detail = null)
    {
        Invariant.Assert(options.IsDryRun == claim is null);
        Invariant.Assert(options.IsDryRun || _isClaiming);
        return Until(
            ClaimStore.LeaseMs,
            StopCause.Busy,
            "stopped, because another procedure may have taken over. Run this one again",
            async () => claim is null || (await claim.Note(step, detail) && claim.IsSafe)
                ? null
                : "the cluster does not confirm the claim");
    }

    /// <summary>Returns the nodes at which a run of the procedure is unfinished.</summary>
    public async EngineTask<List<int>> Unfinished(string procedure) =>
    [
        .. (await Ask(Claims.Read)).Where(it => it.Procedure == procedure && it.Step != ClaimStep.Preparing)
            .Select(static it => it.Node).Distinct(),
    ];
}
