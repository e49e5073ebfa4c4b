import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * ShareWorkers.java BROKERS TOPIC COUNT [reject]: runs COUNT share consumers in a group named after the
 * topic. Each prints its number and the value of every record that it processes. With "reject", they reject
 * the odd numbers. The process exits after any error.
 */
public class ShareWorkers {
    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        for (var i = 0; i < Integer.parseInt(arguments[2]); i++) {
            var number = i;
            new Thread(() -> work(arguments[0], arguments[1], number, arguments.length > 3)).start();
        }
    }

    private static void work(String brokers, String topic, int number, boolean rejects) {
        var settings = Map.<String, Object>of(
            "bootstrap.servers", brokers, "group.id", topic,
            "share.acknowledgement.mode", rejects ? "explicit" : "implicit");
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                System.out.println(number + " " + record.value());
                if (rejects) {
                    var isOdd = Integer.parseInt(record.value()) % 2 == 1;
                    consumer.acknowledge(record, isOdd ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
                }
            }
        }
    }
}
