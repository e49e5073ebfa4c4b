using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Bridges one simulated address to a real PostgreSQL.</summary>
internal sealed class PostgresServer : BridgedServer
{
    private RealPostgres? _real;
    private PostgresDatabases? _databases;
    private long _clockMicrosecondsMin;

    public PostgresServer(ProcessHost host, ListenAddress? address)
        : base(host, ServerProduct.Postgres, address)
    {
        Waits = new LockWaits(this);
        StartedAtMicroseconds = host.World.Options.StartWallMs * 1_000;
    }

    public RealPostgres Real => _real!;

    public PostgresDatabases Databases => _databases!;

    public LockWaits Waits { get; }

    public List<IWalReader> Readers { get; } = [];

    /// <summary>How often a fault has ended all sessions.</summary>
    public int DropCount { get; private set; }

    /// <summary>The time of the last start or restart.</summary>
    public long StartedAtMicroseconds { get; private set; }

    /// <summary>True once a function or a view exists that may look at the sessions.</summary>
    public bool HasSessionReaders { get; set; }

    /// <summary>True once a table has row-level security.</summary>
    public bool HasPolicies { get; set; }

    /// <summary>The virtual time, or a little more after many calls of clock_timestamp.</summary>
    public long ClockMicroseconds => Math.Max(NowMicroseconds, _clockMicrosecondsMin);

    /// <summary>The sessions that have logged in, the oldest first.</summary>
    public IEnumerable<PostgresSession> LoggedIn =>
        Sessions.Cast<PostgresSession>().Where(static one => one.Backend is not null);

    public override bool HasListeners => LoggedIn.Any(static one => one.IsSilentListener);

    /// <summary>Starts or finds the real server. Call it outside the fiber.</summary>
    public void Open()
    {
        var servers = BridgedServers.Of(Host.Parts);
        var lease = PostgresLauncher.Rent(servers.Variable(PostgresLauncher.Variable));
        _real = new RealPostgres(lease, servers.All.OfType<PostgresServer>().Count() - 1);
        _databases = new PostgresDatabases(_real, StartedAtMicroseconds);
        try
        {
            _real.Open();
        }
        catch (IOException error) when (_real.IsShared)
        {
            throw new InvalidOperationException(
                $"The PostgreSQL in {PostgresLauncher.Variable} cannot be used. {error.Message}", error);
        }
    }

    public override IRequestFramer NewFramer() => new PostgresFramer(Real);

    /// <summary>Returns the statement that fills the view testbed_sessions.</summary>
    public string SessionsSql()
    {
        var rows = LoggedIn.Select(static one => one.Backend!.ToJson());
        return $"set testbed.sessions = '[{CallWords.List(rows)}]';";
    }

    /// <summary>
    /// Carries out a notice of clock_timestamp, pg_terminate_backend or pg_cancel_backend; false for others.
    /// </summary>
    public bool TrySignal(string[] words)
    {
        if (words is [PostgresBackend.NoticeMark, "clock", var time])
        {
            var microseconds = long.Parse(time, CultureInfo.InvariantCulture);
            _clockMicrosecondsMin = Math.Max(_clockMicrosecondsMin, microseconds);
            return true;
        }
        if (words is not [PostgresBackend.NoticeMark, ("terminate" or "cancel") and var action, var pid])
        {
            return false;
        }
        After(0, () =>
        {
            var session = LoggedIn.FirstOrDefault(one => $"{one.Pid}" == pid);
            if (action == "terminate")
            {
                session?.Terminate();
            }
            else
            {
                session?.Cancel();
            }
        });
        return true;
    }

    /// <summary>Call after each transaction, which may have sent notifications.</summary>
    public void Notify()
    {
        LoggedIn.ToList().ForEach(static one => one.FetchNotifications());
        Readers.ForEach(static one => one.Notify());
    }

    /// <inheritdoc cref="IWalReader.Read"/>
    public void ReadWal() => Readers.ForEach(static one => one.Read());

    public override void Dispose()
    {
        try
        {
            Waits.NewestFirst().Union(LoggedIn.Select(static one => one.Backend!)).ToList()
                .ForEach(static one => one.Dispose());
        }
        catch (IOException)
        {
            // The real server has failed, and the run has reported that.
        }
        Readers.ForEach(static one => one.Dispose());
        _databases?.Dispose();
        _real?.Dispose();
    }

    protected override BridgedSession NewSession(BridgedPeer peer) => new PostgresSession(this, peer);

    /// <summary>The waiting sessions end first. Otherwise they would get their locks and go on.</summary>
    protected override void DropConnections()
    {
        Waits.IsStopped = true;
        Waits.NewestFirst().Select(static one => one.Session).ToList().ForEach(static one => one.Terminate());
        var listeners = LoggedIn.Where(static one => one.IsSilentListener).ToList();
        if (listeners.Count > 0 && DropsSilently())
        {
            listeners.ForEach(static one => one.BecomeHalfOpen());
        }
        base.DropConnections();
        Waits.IsStopped = false;
        DropCount++;
        Notify();
    }

    /// <summary>A server that only has too many clients has not crashed.</summary>
    protected override void OnRestart()
    {
        StartedAtMicroseconds = NowMicroseconds;
        if (Outage == CallFailure.Throttled)
        {
            return;
        }
        var gaps = Databases.InUse.SelectMany(static one => one.SkipSequenceValues()).ToList();
        if (gaps.Count > 0)
        {
            Host.Journal.OnAftermath(
                AtCall.TestNode, $"PostgreSQL's recovery skipped the values {CallWords.Some(gaps)}");
        }
    }

    /// <summary>
    /// A server that refuses logins is still there, and has closed its connections. Half of the drops without
    /// an outage are silent, because a client must cope both with a reset and with no packet at all.
    /// </summary>
    private bool DropsSilently() => Outage is { } how
        ? how is CallFailure.TimedOut or CallFailure.Error
        : Random("silent drops").Chance(1, 2);
}
