using Testbed.Node.Coordinators;
using Testbed.Node.Requests.Admin;
using Testbed.Node.ShareLeaders;

namespace Testbed.Node.Requests.Shares;

/// <summary>The parts of a broker that serve share groups.</summary>
internal sealed class ShareServices
{
    public ShareServices(AdminContext admin, GroupCoordinator groups)
    {
        (Node, Groups) = (admin.Node, groups);
        Coordinator = new(Node);
        Topic = new(Node, admin.Controller, ShareCoordinator.TopicSpec);
        States = new(Node, Coordinator, Topic);
        Admin = new(Node.Shard, groups, States);
        Sessions = new(Node, States);
        Ends = new(Node);
    }

    public NodeContext Node { get; }

    public GroupCoordinator Groups { get; }

    public ShareCoordinator Coordinator { get; }

    public CoordinatorTopic Topic { get; }

    public ShareStateClient States { get; }

    public ShareAdministration Admin { get; }

    public ShareSessions Sessions { get; }

    public PartitionEnds Ends { get; }

    public void Start()
    {
        Coordinator.Start();
        Node.Self.Watch(Sessions);
    }

    public void Stop()
    {
        Sessions.Stop();
        Ends.Stop();
        States.Stop();
        Coordinator.Stop();
    }
}
