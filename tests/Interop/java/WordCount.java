import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/**
 * WordCount.java BROKERS INPUT OUTPUT STATE_FOLDER [PROTOCOL [REPLICAS]]: a Kafka Streams application with
 * exactly_once_v2. The key and the value of an input record are one word each. The output has every new count
 * of every word. With "streams", two threads form a streams group. The process exits after a fatal error.
 */
public class WordCount {
    public static void main(String[] arguments) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(arguments[1])
            .flatMapValues((key, value) -> List.of(key, value))
            .groupBy((key, word) -> word)
            .count()
            .toStream()
            .mapValues(count -> count.toString())
            .to(arguments[2]);

        var settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("application.id", arguments[2]);
        settings.put("state.dir", arguments[3]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("replication.factor", arguments.length > 5 ? arguments[5] : "3");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("statestore.cache.max.bytes", 0);    // a cache would merge the counts of a word
        if (arguments.length > 4 && arguments[4].equals("streams")) {
            settings.put("group.protocol", arguments[4]);
            settings.put("num.stream.threads", 2);
            settings.put("application.server", "localhost:1");    // only announced to the other members
        } else {
            settings.put("session.timeout.ms", 6000);
            settings.put("heartbeat.interval.ms", 1000);
        }

        var streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(failure -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
            return null;
        });
        streams.start();
    }
}
