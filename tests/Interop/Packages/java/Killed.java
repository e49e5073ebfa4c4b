import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import testbed.junit.Testbed;
import testbed.junit.TestbedCluster;

@Testbed
class Killed {
    @Test
    void theRunnerIsKilled(TestbedCluster cluster) throws Exception {
        var facts = ExtensionTest.send(ExtensionTest.to(cluster.controlUrl()))
            .replaceAll("(?s).*\"dataDirectory\":\"(.*?)\",\"processId\":(\\d+).*", "$2 $1");
        Files.writeString(Path.of("cluster.txt"), facts);
        new ProcessBuilder("sh", "-c", "kill -9 " + ProcessHandle.current().pid()).start().waitFor();
    }
}
