import java.io.FileReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/**
 * MigrationLoad.java SETTINGS: runs producers and all kinds of group until the file "stop" exists. Then it
 * checks all records and offsets, and prints the longest wait for an acknowledgement.
 */
public class MigrationLoad {
    static final Duration POLL = Duration.ofMillis(500);
    static final Properties shared = new Properties();
    static final Map<String, Set<Integer>> readByGroup = new HashMap<>();
    static final Map<Integer, String> places = new ConcurrentHashMap<>();
    static final List<Integer> committed = new ArrayList<>();
    static final AtomicLong longestMs = new AtomicLong();

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
        shared.load(new FileReader(arguments[0]));
        startGroups();
        var producer = producer();
        var transactor = producer("transactional.id", "app-writer");
        var admin = Admin.create(settings("metadata.max.age.ms", "1000"));
        transactor.initTransactions();
        var workers = List.of(
            repeat(50, number -> send(producer, number)),
            repeat(500, number -> transact(transactor, number)),
            repeat(500, number -> checkHostAcls(admin)));
        while (readByGroup.values().stream().anyMatch(Set::isEmpty)) Thread.sleep(100);
        longestMs.set(0);
        System.out.println("running");
        for (var worker : workers) worker.join();
        producer.close();
        checkRecords();
        System.out.println(places.size() + " records, longest pause " + longestMs + " ms");
        Runtime.getRuntime().halt(longestMs.get() <= 10_000 ? 0 : 1);
    }

    static void startGroups() {
        for (var protocol : List.of("classic", "consumer")) {
            var member = consumer("group.id", "app-" + protocol, "group.protocol", protocol);
            member.subscribe(List.of("app-numbers"));
            follow(protocol, () -> member.poll(POLL));
        }
        var worker = new KafkaShareConsumer<>(
            settings("group.id", "app-share"), new IntegerDeserializer(), new IntegerDeserializer());
        worker.subscribe(List.of("app-numbers"));
        follow("share", () -> worker.poll(POLL));

        var builder = new StreamsBuilder();
        builder.stream("app-numbers").to("app-copies");
        var serde = Serdes.IntegerSerde.class.getName();
        new KafkaStreams(builder.build(), settings(
            "application.id", "app-streams", "group.protocol", "streams", "state.dir", "state",
            "processing.guarantee", "exactly_once_v2", "commit.interval.ms", "1000",
            "default.key.serde", serde, "default.value.serde", serde)).start();
        var reader = consumer("group.id", "app-copies");
        reader.subscribe(List.of("app-copies"));
        follow("streams", () -> reader.poll(POLL));
    }

    static void send(KafkaProducer<Integer, Integer> producer, int number) {
        var sentMs = System.currentTimeMillis();
        producer.send(new ProducerRecord<>("app-numbers", number, number), (stored, failure) -> {
            if (failure != null) fail(failure);
            places.put(number, stored.partition() + "@" + stored.offset());
            longestMs.accumulateAndGet(System.currentTimeMillis() - sentMs, Math::max);
        });
        producer.send(new ProducerRecord<>("app-latest", number / 10, number));
    }

    static void transact(KafkaProducer<Integer, Integer> producer, int number) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("app-ledger", number, number)).get();
        if (number % 3 == 0) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            committed.add(number);
        }
    }

    /** Only an ACL for this host allows the first name, and only such an ACL denies the second. */
    static void checkHostAcls(Admin admin) throws InterruptedException {
        for (var name : List.of("from-here", "app-not-from-here")) {
            var isDenied = false;
            try {
                var trial = new CreateTopicsOptions().validateOnly(true);
                admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)), trial).all().get();
            } catch (ExecutionException failure) {
                isDenied = failure.getCause() instanceof AuthorizationException;
                if (!isDenied) fail(failure);
            }
            check(isDenied == name.startsWith("app-"), "the host ACL of " + name);
        }
    }

    static void checkRecords() throws InterruptedException {
        var numbers = places.keySet().stream().sorted().toList();
        for (var group : readByGroup.entrySet()) {
            for (var i = 0; i < 900 && !group.getValue().containsAll(numbers); i++) Thread.sleep(100);
            check(group.getValue().containsAll(numbers), "the records of the " + group.getKey() + " group");
        }
        for (var record : readAll("app-numbers")) {
            check((record.partition() + "@" + record.offset()).equals(places.get(record.value())), "an offset");
        }
        check(values("app-numbers").equals(numbers), "the plain topic");
        check(values("app-copies").equals(numbers), "the output of Kafka Streams");
        check(values("app-ledger").equals(committed), "the transactional topic");
        var latest = values("app-latest");
        check(latest.size() < numbers.size(), "the size of the compacted topic");
        check(numbers.stream().filter(it -> it % 10 == 9).allMatch(latest::contains), "the compacted topic");
    }

    static List<Integer> values(String topic) {
        return readAll(topic).stream().map(ConsumerRecord::value).sorted().toList();
    }

    static List<ConsumerRecord<Integer, Integer>> readAll(String topic) {
        try (var reader = consumer()) {
            var partitions =
                reader.partitionsFor(topic).stream().map(it -> new TopicPartition(topic, it.partition())).toList();
            reader.assign(partitions);
            var ends = reader.endOffsets(partitions);
            var records = new ArrayList<ConsumerRecord<Integer, Integer>>();
            while (partitions.stream().anyMatch(it -> reader.position(it) < ends.get(it))) {
                reader.poll(POLL).forEach(records::add);
            }
            return records;
        }
    }

    static void follow(String kind, Callable<ConsumerRecords<Integer, Integer>> poll) {
        Set<Integer> read = ConcurrentHashMap.newKeySet();
        readByGroup.put(kind, read);
        repeat(0, unused -> {
            while (true) poll.call().forEach(record -> read.add(record.value()));
        });
    }

    static Thread repeat(long pauseMs, Step step) {
        var thread = new Thread(() -> {
            try {
                for (var number = 0; !Files.exists(Path.of("stop")); number++) {
                    step.run(number);
                    Thread.sleep(pauseMs);
                }
            } catch (Exception failure) {
                fail(failure);
            }
        });
        thread.start();
        return thread;
    }

    static KafkaProducer<Integer, Integer> producer(String... pairs) {
        return new KafkaProducer<>(settings(pairs), new IntegerSerializer(), new IntegerSerializer());
    }

    static KafkaConsumer<Integer, Integer> consumer(String... pairs) {
        var settings = settings(pairs);
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", "read_committed");
        return new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer());
    }

    static Properties settings(String... pairs) {
        var settings = (Properties) shared.clone();
        for (var i = 0; i < pairs.length; i += 2) settings.put(pairs[i], pairs[i + 1]);
        return settings;
    }

    static void check(boolean isRight, String subject) {
        if (!isRight) fail(new AssertionError("wrong: " + subject));
    }

    static void fail(Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    interface Step {
        void run(int number) throws Exception;
    }
}
