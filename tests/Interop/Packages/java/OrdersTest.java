// The manual's example for JUnit, with Kafka's client.
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import testbed.junit.FaultRule;
import testbed.junit.Testbed;
import testbed.junit.TestbedCluster;

@Testbed(brokers = 3, topics = "orders")
class OrdersTest {
    @Test
    void anOrderSurvivesErrorsAndADeadLeader(TestbedCluster cluster) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            var refusals = cluster.fault(FaultRule.on("Produce").answer("NOT_ENOUGH_REPLICAS").times(2));
            producer.send(new ProducerRecord<>("orders", "a book")).get();
            cluster.kill(cluster.leaderOf("orders", 0));

            assertEquals(1, producer.send(new ProducerRecord<>("orders", "a pen")).get().offset());
            assertEquals(2, refusals.count());
        }
    }
}
