import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/** OrderCounts BOOTSTRAP FOLDER BUG: counts the orders of each customer with Kafka Streams. BUG may be `none`. */
public class OrderCounts {
    public static void main(String[] args) {
        var settings = new Properties();
        settings.put("application.id", "counts");
        settings.put("bootstrap.servers", args[0]);
        settings.put("state.dir", args[1]);
        settings.put("commit.interval.ms", "200");
        settings.put("processing.guarantee", args[2].equals("at-least-once") ? "at_least_once" : "exactly_once_v2");
        var text = Serdes.String();
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(text, text))
            .groupBy((key, order) -> order.replaceAll(".*\"customer\":\"(\\w+)\".*", "$1"), Grouped.with(text, text))
            .count(Materialized.as(Stores.inMemoryKeyValueStore("by-customer")))
            .toStream()
            .mapValues(count -> count.toString())
            .to("counts", Produced.with(text, text));
        var streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.REPLACE_THREAD);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
