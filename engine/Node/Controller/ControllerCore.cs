using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>
/// The state of the active controller for one quorum epoch. Decisions are based on the committed metadata
/// plus this controller's own uncommitted records. Losing leadership needs no rollback, because this object
/// is discarded and the node's committed metadata image is a separate copy.
/// </summary>
/// <remarks>
/// The caller must append each decision's records as one batch, in decision order, and respond after the
/// commit. After a rejected append or a loss of leadership, this object must not be used.
/// </remarks>
internal sealed class ControllerCore
{
    private readonly ControllerSettings _settings;

    /// <param name="settings">This node's static controller settings.</param>
    /// <param name="committed">
    /// The metadata replayed up to the start of this epoch; it is not modified.
    /// </param>
    /// <param name="logEnd">The offset of the first record that this controller will write.</param>
    /// <param name="now">The current time, at which every broker gets a full session timeout.</param>
    public ControllerCore(ControllerSettings settings, MetadataImage committed, Offset logEnd, Instant now)
    {
        _settings = settings;
        Image = committed.Copy();
        var heartbeatMs = settings.File.Get(Setting.Controller.BrokerHeartbeatIntervalMs);
        Sessions = new BrokerSessions(settings.SessionTimeoutMs)
        {
            HeartbeatIntervalMs = heartbeatMs,
            Sick = new(heartbeatMs, !settings.File.IsGiven(Setting.Controller.BrokerSessionTimeoutMs)),
        };
        Sessions.Begin(Image, logEnd, now);
    }

    /// <summary>The metadata including all decisions, committed or not.</summary>
    public MetadataImage Image { get; private set; }

    /// <summary>The brokers' heartbeat state, which is kept only in this controller's memory.</summary>
    public BrokerSessions Sessions { get; }

    /// <summary>
    /// Runs one controller operation. Later operations see its changes at once; brokers and clients see them
    /// after the commit.
    /// </summary>
    /// <param name="logEnd">The offset that the first record will get.</param>
    /// <param name="rule">Adds records to the draft and returns the response.</param>
    public Decision<T> Decide<T>(Offset logEnd, Func<MetadataDraft, T> rule)
    {
        var draft = new MetadataDraft(Image, _settings, Sessions, logEnd);
        var response = rule(draft);
        if (draft.IsDiscarded)
        {
            return new Decision<T>(response, []);
        }
        Image = draft.Image;
        return new Decision<T>(response, draft.Records);
    }

    /// <summary>Runs an operation and discards its records, for ValidateOnly requests.</summary>
    public T Preview<T>(Offset logEnd, Func<MetadataDraft, T> rule) =>
        rule(new MetadataDraft(Image, _settings, Sessions, logEnd));
}

/// <summary>
/// The result of a controller operation: a response, and the records to commit as one batch before sending
/// it. Without records, the response waits only for earlier decisions to commit.
/// </summary>
internal sealed record Decision<T>(T Response, IReadOnlyList<IMetadataRecord> Records);
