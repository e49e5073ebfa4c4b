package testbed.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Running brokers with the ids 1, 2 and so on. They end with {@link #close}, or with this JVM. */
public final class TestbedCluster implements AutoCloseable {
    private final ClusterProcess process;
    private final Routes routes;
    private final Map<String, Integer> keptTopics = new ConcurrentHashMap<>();
    private volatile boolean isDisturbed;

    private TestbedCluster(ClusterProcess process) {
        this.process = process;
        this.routes = new Routes(controlUrl());
    }

    /**
     * Starts a cluster on free ports, and waits until it serves. This needs no JUnit.
     *
     * @param brokers the number of brokers; three survive a killed one
     * @param settings entries of server.properties, each as name=value
     */
    public static TestbedCluster start(int brokers, String... settings) {
        return startAt(0, brokers, settings);
    }

    /** Like {@link #start}, with this port for broker 1. It is for a service whose address is fixed. */
    public static TestbedCluster startAt(int port, int brokers, String... settings) {
        var flags = new ArrayList<>(List.of("--brokers=" + brokers, "--port=" + port));
        for (var setting : settings) {
            flags.add("--override=" + setting);
        }
        return new TestbedCluster(new ClusterProcess(flags));
    }

    /** Returns the version of this jar and of its program. */
    public static String version() {
        return Program.VERSION;
    }

    /** Returns the value for bootstrap.servers. It stays the same after restarts. */
    public String bootstrapServers() {
        return process.address("bootstrapServers");
    }

    /** Returns the value for schema.registry.url. */
    public String schemaRegistryUrl() {
        return process.address("schemaRegistryUrl");
    }

    /** Returns the address of the HTTP routes that control the cluster. */
    public String controlUrl() {
        return process.address("controlUrl");
    }

    /** Returns the address of the web console. */
    public String consoleUrl() {
        return process.address("consoleUrl");
    }

    /** Creates a topic, and waits until all brokers know it. */
    public void createTopic(String name, int partitions) {
        createTopic(name, partitions, Map.of());
    }

    /** Creates a topic with settings such as cleanup.policy. */
    public void createTopic(String name, int partitions, Map<String, ?> configs) {
        routes.post("/topics", Map.of("name", name, "partitions", partitions, "configs", configs));
    }

    /** Creates a topic, unless it exists with this number of partitions. */
    public void createTopicIfNotExists(String name, int partitions) {
        routes.post("/topics", Map.of("name", name, "partitions", partitions, "ifNotExists", true));
    }

    /** Returns the partition's leader. If that broker is down or paused, waits for its successor. */
    public int leaderOf(String topic, int partition) {
        var path = "/topics/" + URLEncoder.encode(topic, UTF_8) + "/" + partition + "/leader";
        return routes.number(path, "broker");
    }

    /** Stops brokers as {@code kill -9} would. */
    public void kill(int... brokers) {
        change("kill", brokers);
    }

    /** Shuts brokers down cleanly. {@link #close} ends the whole cluster. */
    public void stop(int... brokers) {
        change("stop", brokers);
    }

    /** Starts brokers again with their data and ports, and waits until they serve. */
    public void restart(int... brokers) {
        change("restart", brokers);
    }

    /** Freezes brokers as SIGSTOP would. */
    public void pause(int... brokers) {
        change("pause", brokers);
    }

    /** Lets paused brokers continue. */
    public void resume(int... brokers) {
        change("resume", brokers);
    }

    /** Closes the connections of the clients with this client.id, and returns their number. */
    public int disconnect(String clientId) {
        var reply = routes.post("/disconnect", Map.of("clientId", clientId));
        return Integer.parseInt(Json.member(reply, "count"));
    }

    /** Adds a rule for the requests of one API. */
    public Fault fault(FaultRule rule) {
        isDisturbed = true;
        return new Fault(routes, Json.member(routes.post("/faults", rule.members()), "id"));
    }

    /** Ends all faults, brings all brokers back, and waits until all replicas are in sync. */
    public void heal() {
        isDisturbed = false;
        routes.post("/heal", Map.of());
    }

    /** Heals the cluster, and deletes all topics, groups and schemas. Close the clients first. */
    public void reset() {
        routes.post("/reset", Map.of());
        keptTopics.forEach(this::createTopicIfNotExists);
    }

    /** Ends the brokers, and deletes their data. */
    @Override
    public void close() {
        process.close();
    }

    void keepTopic(String name, int partitions) {
        if (!Integer.valueOf(partitions).equals(keptTopics.get(name))) {
            createTopicIfNotExists(name, partitions);
            keptTopics.put(name, partitions);
        }
    }

    void healIfDisturbed() {
        if (isDisturbed) {
            heal();
        }
    }

    private void change(String action, int... brokers) {
        isDisturbed = true;
        var ids = Arrays.stream(brokers).mapToObj(Integer::toString).collect(Collectors.joining(","));
        routes.post("/brokers/" + ids + "/" + action, Map.of());
    }
}
