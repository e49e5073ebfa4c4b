using System;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>Starts the workload of a <see cref="SharePlan"/>, and makes its random choices.</summary>
internal sealed class ShareClient(ClientContext context, SharePlan plan)
{
    public const int TimeoutMs = 2_000;
    private const long CycleMs = 5_000;
    private const long BreakMs = 2_000;

    public ClientContext Context => context;

    public ClusterClient Cluster => context.Cluster;

    public SharePlan Plan => plan;

    public Prng Random { get; } = context.Shard.Random("workload");

    public MetadataImage Image => context.Expected.Oracles.NewestMetadata;

    public bool IsWorkTime => context.Expected.IsWorkTime;

    public bool IsBreak =>
        plan.TakesBreaks && IsWorkTime
            && context.Expected.Now.MsSince(default) % CycleMs >= CycleMs - BreakMs;

    /// <summary>A group of another kind, which the administrator creates.</summary>
    public string PlainGroup => $"{plan.Group}-plain";

    public async EngineTask Run(Plan whole, ShareOracles oracles)
    {
        var hasConfigs = whole.Clients.Any(
            it => it is ShareAdminPlan { Configs.Count: > 0 } admin && admin.Group == plan.Group);
        while (IsWorkTime && plan is not ShareAdminPlan && hasConfigs
            && Image.Configs(new(ConfigResourceType.Group, plan.Group)).IsEmpty)
        {
            await Pause();
        }

        await (plan switch
        {
            ShareMemberPlan member => new ShareMemberProgram(this, member, oracles).Run(),
            ShareAdminPlan admin => new ShareAdminProgram(this, admin).Run(),
            DeadLetterAdminPlan admin => new DeadLetterAdminProgram(this, admin, oracles).Run(),
            _ => new CarelessShareMember(this).Run(),
        });
    }

    public bool Slips(int rarity = 1) => IsWorkTime && Random.Below((long)plan.SlipsOneIn * rarity) == 0;

    public T OneOf<T>(params ReadOnlySpan<T> choices) => choices[Random.Below(choices.Length)];

    /// <summary>Sometimes pauses for longer than locks and sessions last.</summary>
    public EngineOp<bool> Pause() =>
        context.Shard.Delay(Random.Between(1, Slips(2) ? 2_200 : plan.PauseMsMax));

    public string AnyTopic() => Slips() ? "missing" : OneOf(plan.Topic, plan.Topic, SharePlan.Errands);

    public Uuid IdOf(string topic) => Image.Topic(topic)?.Id ?? Random.NextUuid();

    public NodeId AnyBroker() =>
        Cluster.Metadata.Brokers.Count == 0 ? NodeId.None : new(OneOf([.. Cluster.Metadata.Brokers.Keys]));

    /// <summary>
    /// Sends a request once, and sometimes to a wrong broker. Returns null without a response.
    /// </summary>
    public async EngineTask<TResponse?> Ask<TResponse>(
        CoordinatorLink link, IRequest request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IResponse<TResponse>
    {
        var terms = new RequestOptions(TimeoutMs);
        if (Slips())
        {
            _ = Cluster.Send<TResponse>(AnyBroker(), request, terms, ConnectionLane.Membership);
        }

        var response = (await link.Send<TResponse>(request, terms)).Response;
        link.OnResponse(response is null ? ErrorCode.None : errorOf(response));
        return response;
    }
}
