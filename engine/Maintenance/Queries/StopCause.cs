namespace Testbed.Maintenance.Queries;

/// <summary>
/// The reason why a procedure has stopped. Programs read these names in JSON, where NotHealthy is written
/// as "not-healthy".
/// </summary>
internal enum StopCause
{
    /// <summary>The cluster has not answered, or has refused a question.</summary>
    Unknown,

    /// <summary>The controller has refused a change.</summary>
    Refused,

    /// <summary>Another procedure works on the cluster, or may have taken over.</summary>
    Busy,

    /// <summary>The user may not take the lock that lets procedures take turns.</summary>
    Denied,

    NotHealthy,
    OtherNodeDown,
    NoSuchNode,

    /// <summary>A backup or a restore needs a node that the operator has not named.</summary>
    NodeLeftOut,

    /// <summary>A node that must be new is running.</summary>
    NodeExists,

    /// <summary>One of the operator's own commands has failed.</summary>
    CommandFailed,

    /// <summary>The node seems to run although it was stopped.</summary>
    NotMissed,

    NotReturned,

    /// <summary>No other broker has all records of some partition.</summary>
    LastCopy,

    TooFewBrokers,
    TooFewVoters,
    StaticQuorum,

    /// <summary>The other brokers are too full or cordoned.</summary>
    NoRoom,

    /// <summary>A partition would span fewer racks.</summary>
    LosesRack,

    /// <summary>The store of backups fails, or has damaged objects.</summary>
    StoreFailed,

    /// <summary>A node has kept its directories through a restore.</summary>
    NotRestored,

    /// <summary>Only some brokers have a rack.</summary>
    MixedRacks,

    /// <summary>The node may not know the cluster's id without its disk.</summary>
    NoClusterId,

    /// <summary>Replicas cannot move, or keep coming.</summary>
    MovesStuck,

    /// <summary>Kafka could not start on this cluster's directories.</summary>
    TooNewForKafka,

    /// <summary>The topic of a restore must be new.</summary>
    TopicExists,
}
