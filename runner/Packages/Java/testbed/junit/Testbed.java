package testbed.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test class Kafka-compatible brokers and a schema registry. A parameter of the type
 * {@link TestbedCluster} gets them, and system properties tell Spring their addresses.
 *
 * <p>Classes with equal brokers and settings share one cluster until the JVM ends, so Spring's cached
 * contexts stay valid. Faults end after each test; the data stays.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TestbedExtension.class)
public @interface Testbed {
    /** The number of brokers. Three survive a killed one. */
    int brokers() default 1;

    /** Topics that exist from the start of the class, and after each reset. */
    String[] topics() default {};

    /** The number of partitions of these topics. */
    int partitions() default 1;

    /** Entries of server.properties, each as name=value. */
    String[] settings() default {};
}
