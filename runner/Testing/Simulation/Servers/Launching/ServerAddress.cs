using System.Net;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Tells a bridge how to reach a real server and how to log in.</summary>
/// <param name="EndPoint">A Unix socket, an IP address or a host name.</param>
/// <param name="User">Empty for the default user of Redis.</param>
/// <param name="Password">Empty if the server asks for none.</param>
/// <param name="Database">A name for PostgreSQL, a number for Redis, and MongoDB's authSource.</param>
/// <param name="IsPrivate">True if Testbed has started the server, and only one run uses it.</param>
internal sealed record ServerAddress(
    EndPoint EndPoint, string User, string Password, string Database, bool IsPrivate)
{
    /// <summary>Leaves out the password, so that messages can show the address.</summary>
    public override string ToString() =>
        EndPoint is DnsEndPoint named ? $"{named.Host}:{named.Port}" : $"{EndPoint}";
}
