namespace Testbed.Node.Settings;

/// <summary>Kafka's other settings that Testbed validates but does not use.</summary>
internal static class IgnoredServerSettings
{
    public static void OfNodes(SettingList list)
    {
        OAuth(list);
        Security(list);
        Controllers(list);
        Process(list);
    }

    private static void OAuth(SettingList list)
    {
        list.String("sasl.oauthbearer.assertion.algorithm", "RS256").Allows("ES256|RS256")
            .Text("Algorithm that signs the assertion which is exchanged for an OAuth token.");
        list.String("sasl.oauthbearer.assertion.claim.aud")
            .Text("Audience (claim aud) in the assertion for an OAuth token.");
        list.Int("sasl.oauthbearer.assertion.claim.exp.seconds", 300).Between(0, 86_400)
            .Text("Time until the assertion for an OAuth token expires (claim exp), in seconds.");
        list.String("sasl.oauthbearer.assertion.claim.iss")
            .Text("Issuer (claim iss) in the assertion for an OAuth token.");
        list.Boolean("sasl.oauthbearer.assertion.claim.jti.include", false)
            .Text("Adds a unique id (claim jti) to the assertion for an OAuth token.");
        list.Int("sasl.oauthbearer.assertion.claim.nbf.seconds", 60).Between(0, 3_600)
            .Text("How long before its creation the assertion for an OAuth token is already valid (claim "
                + "nbf), in seconds.");
        list.String("sasl.oauthbearer.assertion.claim.sub")
            .Text("Subject (claim sub) in the assertion for an OAuth token.");
        list.String("sasl.oauthbearer.assertion.file")
            .Text("File with a finished assertion that is exchanged for an OAuth token.");
        list.String("sasl.oauthbearer.assertion.private.key.file")
            .Text("File with the private key that signs the assertion for an OAuth token.");
        list.Password("sasl.oauthbearer.assertion.private.key.passphrase")
            .Text("Passphrase of the file in sasl.oauthbearer.assertion.private.key.file.");
        list.String("sasl.oauthbearer.assertion.template.file")
            .Text("File with further claims and headers for the assertion for an OAuth token.");
        list.Class("sasl.oauthbearer.jwt.retriever.class")
            .Text("Class that gets OAuth tokens for the broker's own logins.");
        list.Class("sasl.oauthbearer.jwt.validator.class")
            .Text("Class that checks OAuth tokens.");
        list.String("sasl.oauthbearer.scope.claim.name", "scope")
            .Text("Name of the claim with the scope in an OAuth token.");
    }

    private static void Security(SettingList list)
    {
        list.Class("alter.config.policy.class.name")
            .Text("Class that decides whether a change of settings is allowed.");
        list.Class("client.quota.callback.class")
            .Text("Class that computes the quotas of clients.");
        list.Class("create.topic.policy.class.name")
            .Text("Class that decides whether a new topic is allowed.");
        list.Long("delegation.token.expiry.check.interval.ms", 3_600_000).AtLeast(1)
            .Text("Time between two searches for expired delegation tokens, in milliseconds.");
        list.Class("principal.builder.class").Dynamic()
            .Text("Class that computes the user from a connection.");
        list.Class("sasl.client.callback.handler.class")
            .Text("Class that supplies the credentials when the broker logs in to another node.");
        list.Class("sasl.login.class")
            .Text("Class that does the login of SASL.");
        list.Int("sasl.login.connect.timeout.ms")
            .Text("Time after which connecting to the provider of OAuth tokens fails, in milliseconds.");
        list.Int("sasl.login.read.timeout.ms")
            .Text("Time after which reading from the provider of OAuth tokens fails, in milliseconds.");
        list.Short("sasl.login.refresh.buffer.seconds", 300).Dynamic()
            .Text("Time before the end of a token by which it is to be renewed, in seconds.");
        list.Short("sasl.login.refresh.min.period.seconds", 60).Dynamic()
            .Text("Shortest time between two renewals of a token, in seconds.");
        list.Double("sasl.login.refresh.window.factor", 0.8).Dynamic()
            .Text("Share of its lifetime after which a token is renewed.");
        list.Double("sasl.login.refresh.window.jitter", 0.05).Dynamic()
            .Text("Random share that is added to the time until a token is renewed.");
        list.String("security.providers")
            .Text("Classes that add Java security providers.");
        list.Class("ssl.engine.factory.class").Dynamic()
            .Text("Class that creates the TLS engine.");
        list.String("ssl.keymanager.algorithm", "SunX509").Dynamic()
            .Text("Algorithm of the key manager of Java.");
        list.String("ssl.protocol", "TLSv1.3").Dynamic()
            .Text("Version of TLS that is preferred.");
        list.String("ssl.provider").Dynamic()
            .Text("Java security provider for TLS. Without it the default is used.");
        list.String("ssl.secure.random.implementation").Dynamic()
            .Text("Source of random numbers for TLS.");
        list.String("ssl.trustmanager.algorithm", "PKIX").Dynamic()
            .Text("Algorithm of the trust manager of Java.");
    }

    private static void Controllers(SettingList list)
    {
        list.Int("controller.quorum.append.linger.ms", 25).AtLeast(0)
            .Text("How long the leading controller collects records before it writes them, in milliseconds.");
        list.Int("controller.quorum.fetch.max.bytes", 1_048_576).AtLeast(1)
            .Text("Most bytes in one response when nodes fetch the metadata log.");
        list.Int("controller.quorum.fetch.snapshot.max.bytes", 1_048_576).AtLeast(1)
            .Text("Most bytes in one response when nodes fetch a snapshot of the metadata.");
        list.Int("controller.socket.timeout.ms", 30_000)
            .Text("Time after which a request of a broker to the controller fails, in milliseconds.");
        list.Int("initial.broker.registration.timeout.ms", 60_000)
            .Text("A broker that cannot register with the controller within this time, in milliseconds, "
                + "stops.");
    }

    private static void Process(SettingList list)
    {
        list.Int("background.threads", 10).AtLeast(1).Dynamic()
            .Text("Number of threads for background work of the broker.");
        list.List("config.providers", "").Dynamic()
            .Text("Names of the providers that replace variables such as ${file:PATH:KEY} in the settings.");
        list.Int("delete.records.purgatory.purge.interval.requests", 1)
            .Text("Number of finished DeleteRecords requests that are kept before they are cleaned up.");
        list.List("early.start.listeners")
            .Text("Listeners that accept connections before the authorizer is ready.");
        list.Int("fetch.purgatory.purge.interval.requests", 1_000)
            .Text("Number of finished fetches that are kept before they are cleaned up.");
        list.Int("kafka.metrics.polling.interval.secs", 10).AtLeast(1)
            .Text("Time between two collections of metrics for kafka.metrics.reporters, in seconds.");
        list.List("kafka.metrics.reporters", "")
            .Text("Classes that report the broker's metrics.");
        list.List("metric.reporters").Dynamic()
            .Text("Classes that are told of new metrics.");
        list.Int("metrics.num.samples", 2).AtLeast(1)
            .Text("Number of samples from which a metric is computed.");
        list.String("metrics.recording.level", "INFO")
            .Text("Least important metrics that are recorded: INFO, DEBUG or TRACE.");
        list.Long("metrics.sample.window.ms", 30_000).AtLeast(1)
            .Text("Length of the time window of one sample of a metric, in milliseconds.");
        list.Int("num.io.threads", 8).AtLeast(1).Dynamic()
            .Text("Number of threads that process requests.");
        list.Int("num.network.threads", 3).AtLeast(1).Dynamic()
            .Text("Number of threads for each listener that read requests and write responses.");
        list.Int("producer.purgatory.purge.interval.requests", 1_000)
            .Text("Number of finished produce requests that are kept before they are cleaned up.");
        list.Int("queued.max.requests", 500).AtLeast(1)
            .Text("Most requests that wait to be processed before the broker reads no more.");
        list.Int("request.timeout.ms", 30_000)
            .Text("Time after which a request of the broker to another node fails, in milliseconds.");
        list.Long("socket.connection.setup.timeout.max.ms", 30_000)
            .Text("Longest time that the broker waits for a connection to another node after repeated "
                + "failures, in milliseconds.");
        list.Long("socket.connection.setup.timeout.ms", 10_000)
            .Text("Time that the broker waits for a connection to another node at the first attempt, in "
                + "milliseconds.");
        list.Int("socket.listen.backlog.size", 50).AtLeast(1)
            .Text("Most connections that wait to be accepted. The system may allow fewer.");
        list.Int("socket.receive.buffer.bytes", 102_400)
            .Text("Size of the receive buffer of connections, in bytes. -1 is the default of the system.");
        list.Int("socket.send.buffer.bytes", 102_400)
            .Text("Size of the send buffer of connections, in bytes. -1 is the default of the system.");
    }
}
