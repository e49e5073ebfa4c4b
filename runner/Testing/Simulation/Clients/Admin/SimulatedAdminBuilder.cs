using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Builds a simulated admin client.</summary>
internal sealed class SimulatedAdminBuilder(
    ProcessHost host, IEnumerable<KeyValuePair<string, string>> config)
    : AdminClientBuilder(config)
{
    /// <inheritdoc cref="ClientLink.IsOfProgram"/>
    public bool IsOfProgram { get; init; }

    public override IAdminClient Build()
    {
        host.Process.Enter();
        var settings = new RdKafkaSettings(Config, ClientKind.Admin);
        _ = new RdKafkaProducerSettings(settings);    // librdkafka checks an admin client as a producer
        var admin = new SimulatedAdmin(new ClientLink(host, settings, IsOfProgram), owner: null);
        admin.Link.Notices.Start<IAdminClient>(admin, ErrorHandler, LogHandler, StatisticsHandler);
        if (OAuthBearerTokenRefreshHandler is { } refresh)
        {
            IProducer<Null, Null>? inner = null;
            admin.Link.Login.Start(
                admin,
                (it, given) => refresh(inner ??= SimulatedProducerBuilder<Null, Null>.Inside(it), given));
        }
        return admin;
    }
}
