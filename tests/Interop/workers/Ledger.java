import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Ledger BOOTSTRAP BUG: books each order exactly once, in a group of KIP-848. BUG may be `none`. */
public class Ledger {
    public static void main(String[] args) throws Exception {
        var bug = args[1];
        var plain = Map.<String, Object>of("bootstrap.servers", args[0]);
        var reading = new HashMap<>(plain);
        reading.putAll(Map.of("group.id", "ledger", "group.protocol", "consumer", "enable.auto.commit", false));
        var writing = new HashMap<>(plain);
        writing.put("transactional.id", "ledger-" + System.getenv("TESTBED_INSTANCE"));
        try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
             var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
             var refunds = new KafkaProducer<>(plain, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of("orders"));
            while (true) {
                var orders = consumer.poll(Duration.ofMillis(100));
                if (orders.isEmpty()) {
                    continue;
                }
                producer.beginTransaction();
                for (var order : orders) {
                    var isRefund = order.value().contains("refund");
                    var entry = new ProducerRecord<String, String>(isRefund ? "refunds" : "ledger", order.value());
                    (isRefund && bug.equals("refund-outside") ? refunds : producer).send(entry);
                }
                refunds.flush();
                if (bug.equals("offsets-outside")) {
                    producer.commitTransaction();
                    consumer.commitSync();
                } else {
                    producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
                    producer.commitTransaction();
                }
            }
        }
    }
}
