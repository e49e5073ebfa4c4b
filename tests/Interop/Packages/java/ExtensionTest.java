import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import testbed.junit.ClusterException;
import testbed.junit.FaultRule;
import testbed.junit.Testbed;
import testbed.junit.TestbedCluster;

/** With this lifecycle, Spring reads its properties before any BeforeAll callback. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Testbed(brokers = 3, topics = "payments", partitions = 2)
class ExtensionTest {
    private final String servers = System.getProperty("spring.kafka.bootstrap-servers");
    private final String registry = System.getProperty("spring.kafka.properties.schema.registry.url");

    @Test
    void aSchemaSurvivesADeadLeader(TestbedCluster cluster) throws Exception {
        var schema = HttpRequest.BodyPublishers.ofString("{\"schema\":\"\\\"string\\\"\"}");
        send(to(registry + "/subjects/orders-value/versions").POST(schema));

        cluster.kill(cluster.leaderOf("_schemas", 0));

        assertEquals("[\"orders-value\"]", send(to(registry + "/subjects")));
    }

    @RepeatedTest(2)
    void eachTestBeginsWithAllBrokers(TestbedCluster cluster) throws Exception {
        assertFalse(send(to(cluster.controlUrl())).contains("paused"));
        cluster.pause(1);
    }

    @Test
    void theTopicsOfTheClassOutliveAReset(TestbedCluster cluster) {
        cluster.reset();
        assertTrue(cluster.leaderOf("payments", 1) > 0);
    }

    @Test
    void mistakesHaveTheirReasons(TestbedCluster cluster) {
        var text = "a\"b\\c\n$1\u00e9";
        var refused = assertThrows(ClusterException.class, () -> cluster.fault(FaultRule.on(text)));
        var failed = assertThrows(ClusterException.class, () -> TestbedCluster.start(1, "colour=red"));

        assertTrue(refused.getMessage().endsWith("but is '" + text + "'"), refused.getMessage());
        assertTrue(failed.getMessage().contains("colour is not a broker setting"), failed.getMessage());
    }

    @Nested
    class Inner {
        @Test
        void hasTheClusterOfTheProperties(TestbedCluster cluster) {
            assertEquals(servers, cluster.bootstrapServers());
        }
    }

    static HttpRequest.Builder to(String url) {
        return HttpRequest.newBuilder(URI.create(url));
    }

    static String send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
