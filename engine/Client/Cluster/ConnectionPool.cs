using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The connections of one client: one per address and <see cref="ConnectionLane"/>, created on first use.
/// </summary>
internal sealed class ConnectionPool(IShard shard, ConnectionOptions options)
{
    private readonly Dictionary<(NetworkAddress, ConnectionLane), BrokerConnection> _byAddress = [];
    private readonly List<(BrokerConnection Connection, ConnectionLane Lane)> _all = [];

    /// <summary>The details of a failed TLS handshake or SASL login; null if there is none.</summary>
    public string? LoginProblem =>
        _all.Find(static one => one.Connection.LoginProblem is not null).Connection?.LoginProblem;

    public BrokerConnection Get(NetworkAddress address, ConnectionLane lane)
    {
        if (!_byAddress.TryGetValue((address, lane), out var connection))
        {
            connection = new BrokerConnection(shard, address, options);
            _byAddress.Add((address, lane), connection);
            _all.Add((connection, lane));
        }
        return connection;
    }

    /// <summary>
    /// Returns the time at which the broker stops throttling the connection; in the past if it is not
    /// throttled.
    /// </summary>
    public Instant ThrottledUntil(NetworkAddress address, ConnectionLane lane) =>
        _byAddress.TryGetValue((address, lane), out var connection) ? connection.ThrottledUntil : default;

    /// <summary>Closes the connections without pending requests whose address is not in the list.</summary>
    public void CloseUnusedExcept(List<NetworkAddress> named)
    {
        for (var i = _all.Count - 1; i >= 0; i--)
        {
            var (connection, lane) = _all[i];
            if (connection.IsUnused && !named.Contains(connection.Address))
            {
                connection.Close();
                _byAddress.Remove((connection.Address, lane));
                _all.RemoveAt(i);
            }
        }
    }

    public void CloseAll()
    {
        foreach (var (connection, _) in _all)
        {
            connection.Close();
        }
    }
}

/// <summary>
/// Selects one of the separate connections to a broker. A broker responds in request order, so a request that
/// waits there would block all later requests on the same connection.
/// </summary>
public enum ConnectionLane
{
    /// <summary>For ordinary requests, which the broker answers as soon as it has handled them.</summary>
    Prompt,

    /// <summary>For requests that wait at the broker for an event, such as Fetch.</summary>
    LongPoll,

    /// <summary>
    /// For JoinGroup and SyncGroup, which may wait minutes for other members and must not block fetches.
    /// </summary>
    Membership,
}
