package testbed.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;

/** Owns one process of {@code testbed test-cluster}. */
final class ClusterProcess {
    private final Process process;
    private final Reply description;

    /** Starts the command, and waits for its addresses. */
    ClusterProcess(List<String> flags) {
        var builder = new ProcessBuilder();
        builder.environment().put("TESTBED_CLUSTER_FLAGS", String.join("\037", flags));    // with passwords
        process = Program.start(builder, List.of("test-cluster", "--while-input", "--flags-in-environment"));
        try {
            var output = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
            var line = output.readLine();
            if (line == null) {
                var reason = new String(process.getErrorStream().readAllBytes(), UTF_8).strip();
                throw new ClusterException(
                    "The cluster did not start (exit code " + exitCode() + "). " + reason);
            }
            description = JsonReader.read(line);
        } catch (IOException error) {
            process.destroy();
            throw new ClusterException("The cluster did not start.", error);
        }
        var log = new BufferedReader(new InputStreamReader(process.getErrorStream(), UTF_8));
        var logging = new Thread(() -> log.lines().forEach(line -> System.err.println(line)), "testbed log");
        logging.setDaemon(true);
        logging.start();
    }

    Reply description() {
        return description;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Ends the process, and waits until it has deleted its data. */
    void close() {
        try {
            process.getOutputStream().close();
        } catch (IOException error) {
            process.destroy();
        }
        if (exitCode() != 0) {
            throw new ClusterException("The cluster ended with code " + exitCode() + "; see standard error.");
        }
    }

    private int exitCode() {
        return process.onExit().join().exitValue();
    }
}
