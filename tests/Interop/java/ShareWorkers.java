import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * ShareWorkers.java BROKERS TOPIC COUNT: runs COUNT share consumers in a group named after the topic. Each
 * prints its number and the value of every record that it processes. The process exits after any error.
 */
public class ShareWorkers {
    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        for (var i = 0; i < Integer.parseInt(arguments[2]); i++) {
            var number = i;
            new Thread(() -> work(arguments[0], arguments[1], number)).start();
        }
    }

    private static void work(String brokers, String topic, int number) {
        var settings = Map.<String, Object>of("bootstrap.servers", brokers, "group.id", topic);
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                System.out.println(number + " " + record.value());
            }
        }
    }
}
