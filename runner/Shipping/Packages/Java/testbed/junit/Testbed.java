package testbed.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Gives a test class Kafka-compatible brokers and a schema registry. A parameter of the type
 * {@link TestbedCluster} gets them, and properties tell Spring their addresses until the class ends.
 *
 * <p>Classes with equal options share one cluster until the JVM ends. Faults end after each test, and by
 * default the data stays. If JUnit runs tests in parallel, those with this annotation take turns.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TestbedExtension.class)
@ResourceLock(Resources.SYSTEM_PROPERTIES)
public @interface Testbed {
    /** The number of brokers. Three survive a killed one. */
    int brokers() default 1;

    /** The id of the first broker. The others have the following ids. */
    int firstBrokerId() default 1;

    /** Topics that exist from the start of the class and after a reset, each as NAME or NAME:PARTITIONS. */
    String[] topics() default {};

    /** The number of partitions of those topics that name none. */
    int partitions() default 1;

    /** Entries of server.properties, each as name=value. */
    String[] settings() default {};

    /** The ports of the first brokers, for a service whose address is fixed. The others get free ports. */
    int[] ports() default {};

    /** The port of the schema registry; 0 for a free one. */
    int registryPort() default 0;

    /** The port of the routes that control the cluster; 0 for a free one. */
    int controlPort() default 0;

    /** Whether clients must log in, and the mechanism of {@link TestbedCluster#clientConfig}. */
    Sasl sasl() default Sasl.NONE;

    /** The users for SASL, each as name=password. By default there is "test", with a generated password. */
    String[] users() default {};

    /** Whether clients must use TLS. The certificate and its authority are generated. */
    boolean tls() default false;

    /**
     * The name under which containers reach this machine, such as host.docker.internal. The brokers and the
     * registry then get second ports, at the address that this name stands for.
     */
    String containerHost() default "";

    /** Whether a Metadata request that creates a topic gets its response only when the topic exists. */
    boolean syncTopicCreation() default false;

    /** Whether each test begins with {@link TestbedCluster#clean}, before its BeforeEach methods. */
    boolean cleanEachTest() default false;

    /** Whether a failed test copies the brokers' files to a folder that stays. */
    boolean keepData() default false;
}
