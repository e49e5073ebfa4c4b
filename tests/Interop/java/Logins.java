// Logins.java TOPIC FILE...: with each properties file, writes a record and reads it back. Prints the file's
// "name", the milliseconds, and "ok" or the error. With "renewals", it first writes until the producer has
// re-authenticated that often.
import java.io.FileReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Logins {
    public static void main(String[] args) throws Exception {
        var pool = Executors.newFixedThreadPool(8);
        var lines = new ArrayList<Future<String>>();
        for (var file : List.of(args).subList(1, args.length)) {
            var settings = new Properties();
            settings.load(new FileReader(file));
            lines.add(pool.submit(() -> timed(args[0], settings)));
        }
        for (var line : lines) {
            System.out.println(line.get());
        }
        System.exit(0);
    }

    static String timed(String topic, Properties settings) {
        var since = System.currentTimeMillis();
        String outcome;
        try {
            outcome = attempt(topic, settings);
        } catch (Exception error) {
            outcome = error + ", caused by " + error.getCause();
        }
        return settings.get("name") + "\t" + (System.currentTimeMillis() - since) + "\t" + outcome;
    }

    static String attempt(String topic, Properties settings) throws Exception {
        var record = new ProducerRecord<String, String>(topic, settings.getProperty("name"));
        var renewals = Integer.parseInt(settings.getProperty("renewals", "0"));
        settings.put("buffer.memory", "1048576");
        settings.put("fetch.max.wait.ms", "10");
        settings.put("enable.idempotence", "false");
        var text = new StringDeserializer();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
             var consumer = new KafkaConsumer<>(settings, text, text)) {
            var sent = producer.send(record).get();
            while (renewalsOf(producer) < renewals) {
                Thread.sleep(100);
                sent = producer.send(record).get();
            }
            var partition = new TopicPartition(topic, sent.partition());
            consumer.assign(List.of(partition));
            consumer.seek(partition, sent.offset());
            var read = consumer.poll(Duration.ofSeconds(30)).iterator().next();
            return read.value().equals(record.value()) ? "ok" : "another record was read";
        }
    }

    static double renewalsOf(KafkaProducer<?, ?> producer) {
        return producer.metrics().values().stream()
            .filter(metric -> metric.metricName().name().equals("successful-reauthentication-total"))
            .mapToDouble(metric -> (Double) metric.metricValue())
            .sum();
    }
}
