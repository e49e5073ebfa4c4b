using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>One call of a service to Kafka, to an HTTP server or to a database.</summary>
/// <param name="host">The caller.</param>
/// <param name="kind">The kind of the call.</param>
/// <param name="target">The topic, route or database. Calls are counted by kind and target.</param>
/// <param name="words">Completes "just before billing ...", as in "committed orders-0 offset 7".</param>
internal sealed class ServiceCall(ProcessHost host, ServiceCallKind kind, string target, string words)
{
    /// <summary>The result of a call to a database server that has read and changed nothing.</summary>
    public const string NothingFound = "found nothing";

    /// <summary>The result of a call whose connection has ended.</summary>
    public const string NoResponse = "no response";

    public ProcessHost Host => host;

    public ServiceCallKind Kind => kind;

    public string Target => target;

    public string Words => words;

    public int Node => host.Process.Shard.Id.Node.Value;

    public Instant BeganAt { get; } = host.World.Now;

    /// <inheritdoc cref="AtCall.Nth"/>
    public int Nth { get; set; }

    /// <summary>Marks a special case of the call, such as a record without a value.</summary>
    public int Variant { get; init; }

    public CallSituation Situation { get; set; }

    /// <summary>The branches that a program's own code has taken since its previous call.</summary>
    public int[] Branches { get; set; } = [];

    /// <summary>The hashes of the Sometimes that have been true since the previous call.</summary>
    public long[] Reached { get; set; } = [];

    /// <summary>The place of the last record that the call commits; null for other calls.</summary>
    public string? Place { get; init; }

    /// <summary>The record that the call seems to be for.</summary>
    public ToldRecord? Cause { get; set; }

    /// <summary>Tells which input the call serves, also in a run with fewer inputs.</summary>
    public string Subject => Cause?.Content ?? words;

    /// <summary>The call's line in the journal; null if it has none.</summary>
    public JournalEntry? Entry { get; set; }

    /// <summary>The data of its line in the journal; null if the story cannot follow it.</summary>
    public CallValues? Values { get; set; }

    /// <summary>The body of an HTTP request, or the value of a sent record.</summary>
    public byte[]? Body { get; init; }

    /// <summary>True for an HTTP request to the schema registry.</summary>
    public bool IsToRegistry { get; init; }

    /// <summary>False if the caller has no way to report a lost response.</summary>
    public bool MayLoseResponse { get; init; } = true;

    /// <summary>False if no fault may fail the call or slow it down.</summary>
    public bool MayFail { get; init; } = true;

    /// <summary>The message.timeout.ms of a producer; 0 for other calls.</summary>
    public long TimeoutMs { get; init; }

    /// <summary>Not null if the call must fail without its effect.</summary>
    public DueFailure? Failure { get; set; }

    /// <summary>True if the call must take effect, and then fail without a response.</summary>
    public bool LosesResponse { get; set; }

    /// <summary>True once the network has lost a broker's response to the call.</summary>
    public bool NeedsRetry { get; set; }

    /// <summary>True if the call before it had not ended when it began.</summary>
    public bool Overlaps { get; set; }

    /// <summary>True if the call must have no further effect, because its process will be killed.</summary>
    public bool IsStuck { get; set; }

    /// <summary>The time by which a call to an HTTP or database server must be delayed.</summary>
    public long DelayMs { get; set; }

    /// <summary>The database server that the call goes to; null for other calls.</summary>
    public ICalledServer? Server { get; init; }

    /// <summary>The tables and keys that the call uses on that server.</summary>
    public DataAccess? Access { get; init; }

    /// <summary>For a write or a commit, the reads of its process on which it may depend.</summary>
    public IReadOnlyList<DataAccess> Basis { get; set; } = [];

    /// <summary>True if another service is likely to use the same tables.</summary>
    public bool IsContended { get; set; }

    /// <summary>Not null if the server must not carry out the call before the hold is over.</summary>
    public CallHold? Hold { get; set; }

    /// <summary>Call on a fiber just after the effect or its failure. May never return.</summary>
    /// <param name="result">A few words such as "200 OK"; empty for a plain success.</param>
    public void End(string result = "") => host.Calls.End(this, result);
}

/// <summary>
/// Hashes that group similar calls, over all runs and instances. They guide the search, and are never saved.
/// </summary>
/// <param name="Target">Covers the kind and the target.</param>
/// <param name="Site">Also covers the variant, and a wait or overlap before the call.</param>
/// <param name="Pair">Covers the targets of this call and of the previous one.</param>
/// <param name="Sequence">Covers the sites of those two calls, and the target of the one before.</param>
internal readonly record struct CallSituation(long Target, long Site, long Pair, long Sequence)
{
    private static long Mix(long first, long second) => unchecked(
        (long)StableHash.Finish(StableHash.Add(StableHash.Add(StableHash.Seed, first), second)));

    /// <summary>Returns the situation of the call that follows this one.</summary>
    public CallSituation Then(ServiceCall call, int pace)
    {
        var target = Mix((long)call.Kind, unchecked((long)StableHash.Of(call.Target)));
        var site = Mix(Mix(target, call.Variant), pace);
        return new(target, site, Mix(Target, target), Mix(Mix(Site, Pair), site));
    }
}
