// Kerberos.java names FILE: repeats each line RULES PRINCIPAL USER of the file, with Kafka's user.
// Kerberos.java topics BOOTSTRAP SETTINGS...: prints the topics that each client sees.
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.kerberos.*;
import org.apache.kafka.common.utils.Utils;

public class Kerberos {
    public static void main(String[] args) throws Exception {
        if (args[0].equals("names")) {
            for (String line : Files.readAllLines(Path.of(args[1]))) {
                String[] words = line.split(" ");
                System.out.println(words[0] + " " + words[1] + " " + user(words[0], words[1]));
            }
            return;
        }
        for (String file : Arrays.copyOfRange(args, 2, args.length)) {
            Properties settings = Utils.loadProps(file);
            settings.put("bootstrap.servers", args[1]);
            try (Admin admin = Admin.create(settings)) {
                System.out.println("sees " + String.join(",", admin.listTopics().names().get()));
            } catch (ExecutionException error) {
                System.out.println("sees nothing");
            }
        }
    }

    static String user(String rules, String principal) {
        try {
            var namer = KerberosShortNamer.fromUnparsedRules("SHOP.TEST", List.of(rules.split(",")));
            return "User:" + namer.shortName(KerberosName.parse(principal));
        } catch (Exception error) {
            return "refused";
        }
    }
}
