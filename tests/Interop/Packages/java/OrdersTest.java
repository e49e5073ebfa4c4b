// The manual's example for JUnit, with Kafka's client.
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import testbed.junit.Api;
import testbed.junit.ErrorCode;
import testbed.junit.FaultRule;
import testbed.junit.Sasl;
import testbed.junit.StoredRecord;
import testbed.junit.Testbed;
import testbed.junit.TestbedCluster;

@Testbed(brokers = 3, topics = "orders")
class OrdersTest {
    @Test
    void anOrderSurvivesErrorsAndADeadLeader(TestbedCluster cluster) {
        var text = new StringSerializer();
        try (var producer = new KafkaProducer<>(cluster.clientConfig(), text, text)) {
            var refusals =
                cluster.fault(FaultRule.on(Api.PRODUCE).answer(ErrorCode.NOT_ENOUGH_REPLICAS).times(2));
            producer.send(new ProducerRecord<>("orders", "a book"));
            producer.flush();
            cluster.kill(cluster.leaderOf("orders", 0));
            producer.send(new ProducerRecord<>("orders", "a pen"));

            var stored = cluster.waitForRecords("orders", 2);
            assertEquals(List.of("a book", "a pen"), stored.stream().map(StoredRecord::value).toList());
            assertEquals(2, refusals.count());
        }
    }
}

/** The same test, with a client that must log in over TLS. */
@Testbed(brokers = 3, topics = "orders", cleanEachTest = true, sasl = Sasl.PLAIN, tls = true)
class SecuredOrdersTest extends OrdersTest {}
