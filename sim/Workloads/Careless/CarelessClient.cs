using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Runs one careless client, and makes the random choices that all kinds share. The clients check little
/// themselves, because <see cref="CoordinatorModels"/> sees each request and response at the broker.
/// </summary>
/// <param name="context">The client's incarnation.</param>
/// <param name="plan">The client's plan.</param>
/// <param name="whole">The plan of the run.</param>
/// <param name="identities">
/// The identities that members have had, oldest first. All clients share them.
/// </param>
internal sealed class CarelessClient(
    ClientContext context, CarelessPlan plan, Plan whole, List<CarelessIdentity> identities)
{
    private const long StallMsMax = 2_500;
    private const long ShiftMs = 3_000;
    private const long BreakMs = 2_000;
    private const int RecentIdentities = 5;

    public ClientContext Context => context;

    public CarelessPlan Plan => plan;

    public Prng Random { get; } = context.Shard.Random("workload");

    public bool IsWorkTime => context.Expected.IsWorkTime;

    public bool MayExpireProducers => whole.MayExpireProducers;

    public CarelessLink Groups => field ??= new CarelessLink(this, CoordinatorLink.Group, plan.Group);

    public CarelessTopics Topics =>
        field ??= new CarelessTopics(this, whole.Topics.First(topic => topic.Name == plan.Topic).Replicas);

    public CarelessOffsets Offsets => field ??= new CarelessOffsets(this);

    public long BreakLeftMs =>
        plan is CarelessMemberPlan { TakesBreaks: true } or StreamsMemberPlan { TakesBreaks: true }
        && context.Expected.Now.MsSince(default) % (ShiftMs + BreakMs) is >= ShiftMs and var ms
            ? ShiftMs + BreakMs - ms
            : 0;

    public async EngineTask Run()
    {
        await (plan switch
        {
            CarelessMemberPlan member => RunMember(member),
            StreamsMemberPlan { IsOrderly: true } thread => new OrderlyStreamsMember(this, thread).Run(),
            StreamsMemberPlan thread => new CarelessStreamsMember(this, thread).Run(),
            CarelessTransactorPlan transactor => new CarelessTransactor(this, transactor).Run(),
            _ => new CarelessAdmin(this).Run(),
        });
        context.Expected.Done.Add(context.Node.Value);
    }

    /// <summary>Decides whether to be careless now. Grave slips have a higher rarity.</summary>
    public bool Slips(int rarity = 1) => IsWorkTime
        && plan is not StreamsMemberPlan { IsOrderly: true }
        && Random.Below((long)plan.SlipsOneIn * rarity) == 0;

    /// <summary>Decides whether a member lives on. Static members restart more often.</summary>
    public bool Stays() =>
        IsWorkTime && BreakLeftMs == 0
            && !Slips(rarity: plan is CarelessMemberPlan { Instance: null } ? 2 : 1);

    /// <summary>
    /// Checks a promise about a transaction's write to a partition, unless damage excuses it.
    /// </summary>
    public void Require(string promise, TopicPartition at, bool holds, string otherwise)
    {
        var excuse = context.Expected.ExcuseForTransactions.Or(context.Expected.ExcuseFor(at.Topic));
        if (context.Judges(promise, excuse) && !holds)
        {
            context.Check(new BrokenPromise(promise, $"{at} {otherwise}"));
        }
    }

    public bool PicksNewProtocol() => Random.Chance(plan.NewProtocolPercent, 100);

    public T OneOf<T>(params IReadOnlyList<T> items) => items[Random.Below(items.Count)];

    /// <summary>Returns a version of the range, the newest one in half of the cases.</summary>
    public short Version(int oldest, int newest) =>
        (short)(Random.Chance(1, 2) ? newest : Random.Between(oldest, newest));

    /// <summary>Waits, sometimes for longer than a session or a transaction may last.</summary>
    public async EngineTask Pause() =>
        await Context.Shard.Delay(Random.Between(1, Slips(rarity: 5) ? StallMsMax : plan.PauseMsMax));

    /// <summary>Returns a timeout of a few pauses, so that a slow member can miss it.</summary>
    public int RebalanceTimeoutMs() => (int)(Math.Min(plan.PauseMsMax, StallMsMax) * Random.Between(1, 5));

    public void Publish(CarelessIdentity identity)
    {
        identities.RemoveAll(it => it with { Owned = identity.Owned } == identity);
        identities.Add(identity);
    }

    /// <summary>Returns the identity of a present or former member, or one that is made up.</summary>
    public CarelessIdentity AnyMember() => identities.Count == 0 || Slips()
        ? new CarelessIdentity(OneOf("", "nobody"), OneOf(null, "no-instance"), OneOf(-1, 0, 1))
        : identities[^(1 + Random.Below(Math.Min(identities.Count, RecentIdentities)))];

    private async EngineTask RunMember(CarelessMemberPlan member)
    {
        var subscribed = Topics.Some();
        while (IsWorkTime)
        {
            subscribed = Random.Chance(1, 3) ? Topics.Some() : subscribed;
            await (PicksNewProtocol()
                ? new CarelessConsumerMember(this, member.Instance, subscribed).Live()
                : new CarelessClassicMember(this, member.Instance, subscribed).Live());
            await Pause();
            await Context.Shard.Delay(1 + BreakLeftMs);
        }
    }
}

/// <summary>The fields with which a request names a group member.</summary>
/// <param name="Id">The member id.</param>
/// <param name="Instance">The group.instance.id, or null.</param>
/// <param name="Epoch">The generation or the member epoch.</param>
internal sealed record CarelessIdentity(string Id, string? Instance, int Epoch)
{
    public static CarelessIdentity None => new("", null, -1);

    /// <summary>The partitions that the member had in this epoch.</summary>
    public List<TopicPartition> Owned { get; init; } = [];
}
