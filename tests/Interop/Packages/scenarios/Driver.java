import static java.lang.Integer.parseInt;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import testbed.junit.Api;
import testbed.junit.ClusterException;
import testbed.junit.ClusterOptions;
import testbed.junit.ErrorCode;
import testbed.junit.Fault;
import testbed.junit.FaultRule;
import testbed.junit.NewRecord;
import testbed.junit.Sasl;
import testbed.junit.StoredRecord;
import testbed.junit.TestbedCluster;

/** Makes the calls of all.txt with the jar. */
final class Driver {
    private final List<Fault> rules = new ArrayList<>();
    private TestbedCluster cluster;

    public static void main(String[] arguments) {
        var driver = new Driver();
        var output = new PrintStream(System.out, true, UTF_8);
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(line -> {
            var words = line.split(" ");
            Object result;
            try {
                result = driver.ask(words[0], Arrays.copyOfRange(words, 1, words.length));
            } catch (ClusterException error) {
                result = "error: " + error.getMessage();
            }
            output.println(result.toString().replace('\n', ' '));
        });
    }

    private Object ask(String name, String[] it) {
        return switch (name) {
            case "control" -> cluster.controlUrl();
            case "addresses" -> String.join(" ", cluster.bootstrapServers(), cluster.schemaRegistryUrl(),
                cluster.containerBootstrapServers(), cluster.containerSchemaRegistryUrl());
            case "security" -> cluster.clientConfig().get("security.protocol")
                + " " + cluster.clientConfig().get("sasl.mechanism");
            case "connect-and-read" -> show(TestbedCluster.connect(cluster.controlUrl()).read(it[0]));
            case "leader" -> cluster.leaderOf(it[0], parseInt(it[1]));
            case "register" -> cluster.registerSchema(it[0], it[1], it[2]);
            case "read" -> show(cluster.read(it[0]));
            case "describe-last" -> describe(cluster.read(it[0]).stream().reduce((a, b) -> b).orElseThrow());
            case "wait-records" -> show(cluster.waitForRecords(it[0], parseInt(it[1]), millis(it[2])));
            case "count-requests" -> add(cluster.countRequests(ruleOn(it[0]).forTopic(it[1])));
            case "fault" -> add(cluster.fault(ruleOn(it[0]).forPartition(it[1], parseInt(it[2]))
                .answer(ErrorCode.valueOf(it[3])).times(parseInt(it[4]))));
            case "count" -> rules.get(parseInt(it[0])).count();
            case "report" -> cluster.report();
            default -> {
                act(name, it);
                yield "ok";
            }
        };
    }

    private void act(String name, String[] it) {
        switch (name) {
            case "start" -> cluster = TestbedCluster.start(optionsOf(it));
            case "create-topic" -> cluster.createTopic(it[0], parseInt(it[1]));
            case "move-leader" -> cluster.moveLeader(it[0], parseInt(it[1]), parseInt(it[2]));
            case "produce" -> cluster.produce(it[0], Arrays.copyOfRange(it, 1, it.length));
            case "produce-record" -> cluster.produce(it[0], NewRecord.of(it[2]).key(it[1])
                .partition(parseInt(it[3])).header(it[4], it[5])
                .timestamp(Instant.ofEpochMilli(Long.parseLong(it[6]))));
            case "produce-bytes" ->
                cluster.produce(
                    it[0], NewRecord.of(HexFormat.of().parseHex(it[2])).partition(parseInt(it[1])));
            case "produce-tombstone" ->
                cluster.produce(it[0], NewRecord.tombstone().partition(parseInt(it[1])));
            case "produce-with-schema" ->
                cluster.produceWithSchema(it[0], Arrays.copyOfRange(it, 1, it.length));
            case "wait-assignment" -> cluster.waitForAssignment(it[0], parseInt(it[1]), millis(it[2]));
            case "wait-catch-up" -> cluster.waitForCatchUp(it[0], millis(it[1]));
            case "kill" -> cluster.kill(parseInt(it[0]));
            case "begin-test" -> cluster.beginTest();
            case "clean" -> cluster.clean();
            case "heal" -> cluster.heal();
            case "reset" -> cluster.reset();
            case "close" -> cluster.close();
            default -> throw new IllegalArgumentException(name);
        }
    }

    private int add(Fault rule) {
        rules.add(rule);
        return rules.size() - 1;
    }

    private static ClusterOptions optionsOf(String[] words) {
        var options = new ClusterOptions();
        for (var word : words) {
            var parts = word.split("=", 2);
            var value = parts[1];
            options = switch (parts[0]) {
                case "brokers" -> options.brokers(parseInt(value));
                case "firstBrokerId" -> options.firstBrokerId(parseInt(value));
                case "topics" -> options.topics(value);
                case "settings" -> options.settings(value);
                case "ports" -> options.ports(parseInt(value));
                case "registryPort" -> options.registryPort(parseInt(value));
                case "controlPort" -> options.controlPort(parseInt(value));
                case "sasl" -> options.sasl(Sasl.valueOf(value.replace('-', '_')));
                case "users" -> options.users(value);
                case "tls" -> options.tls(true);
                case "containerHost" -> options.containerHost(value);
                case "syncTopicCreation" -> options.syncTopicCreation(true);
                case "cleanEachTest" -> options.cleanEachTest(true);
                case "keepData" -> options.keepData(true);
                default -> throw new IllegalArgumentException(word);
            };
        }
        return options;
    }

    private static FaultRule ruleOn(String api) {
        return FaultRule.on(Api.valueOf(api.toUpperCase()));
    }

    private static Duration millis(String text) {
        return Duration.ofMillis(parseInt(text));
    }

    private static List<String> show(List<StoredRecord> records) {
        return records.stream().map(Driver::show).toList();
    }

    private static String show(StoredRecord record) {
        return record.partition() + ":" + record.offset() + ":" + record.key() + "=" + record.value();
    }

    private static String describe(StoredRecord record) {
        var parts = new ArrayList<>(List.of(show(record), hex(record.keyBytes()), hex(record.valueBytes())));
        record.headers().forEach(
            (name, text) -> parts.add(name + "=" + text + " " + hex(record.headerBytes().get(name))));
        return String.join(" ", parts) + " " + record.timestamp().toEpochMilli();
    }

    private static String hex(byte[] bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
    }
}
