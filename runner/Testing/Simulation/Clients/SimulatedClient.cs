using System;
using System.Runtime.CompilerServices;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The members that the simulated consumer, producer and admin client share.</summary>
/// <param name="link">The connections.</param>
/// <param name="owner">The client whose handle a dependent client was built from; otherwise null.</param>
internal abstract class SimulatedClient(ClientLink link, SimulatedClient? owner) : IClient
{
    private static readonly ConditionalWeakTable<Handle, SimulatedClient> Owners = [];

    private bool _isDisposed;

    public ClientLink Link => link;

    public string Name => link.Name;

    /// <summary>An empty handle, by which the replacements in a program find this client.</summary>
    public Handle Handle => field ??= owner?.Handle ?? NewHandle();

    /// <summary>The session that dependent producers share; null unless this client is a producer.</summary>
    public virtual ProducerSession? Producing => null;

    /// <summary>Returns null for a handle that no simulated client has created.</summary>
    public static SimulatedClient? Find(Handle handle) =>
        Owners.TryGetValue(handle, out var found) ? found : null;

    public static SimulatedClient OwnerOf(Handle handle) => Find(handle) ?? throw new ArgumentException(
        "The handle belongs to no simulated client. A wrapper must return the Handle of its inner client.",
        nameof(handle));

    /// <summary>Only counts the addresses, because a simulated client knows its cluster.</summary>
    public int AddBrokers(string brokers)
    {
        link.Enter();
        ArgumentNullException.ThrowIfNull(brokers);
        return brokers.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Length;
    }

    public void SetSaslCredentials(string username, string password)
    {
        link.Enter();
        if (username is null || password is null)
        {
            throw Errors.Invalid("Username and password are required");
        }
        link.Login.SetPassword(password);
    }

    /// <summary>Neither flushes, commits nor leaves a group, as in Confluent.Kafka.</summary>
    public void Dispose()
    {
        if (_isDisposed || link.Process.IsOver)
        {
            return;
        }
        _isDisposed = true;
        ReleaseFormats();
        if (owner is null)
        {
            link.Close();
        }
    }

    /// <summary>Called by Dispose to release the serializers that the client has built itself.</summary>
    protected virtual void ReleaseFormats()
    {
    }

    private Handle NewHandle()
    {
        if (!link.IsOfProgram && !ClientTerms.Of(link.Host.Parts).HasPrograms)
        {
            throw new NotSupportedException(
                "Only a program can use the handle of a simulated client. Start the service with "
                + "cluster.RunProgram, or create each client through the host.");
        }
        var handle = new Handle();
        Owners.Add(handle, this);
        return handle;
    }
}
