package testbed.junit;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link Testbed}. */
final class TestbedExtension
        implements ExecutionCondition, ParameterResolver, AfterTestExecutionCallback, AfterEachCallback {
    /** Spring prefers the property of a kind of client, so an application's own value would otherwise win. */
    private static final List<String> CLIENTS = List.of("", "producer.", "consumer.", "streams.");

    private static final List<String> OTHER_BOOTSTRAP_PROPERTIES = List.of(
        "spring.embedded.kafka.brokers",
        "spring.cloud.stream.kafka.binder.brokers",
        "kafka.bootstrap.servers");

    /** Never closed, because Spring closes its clients in a shutdown hook. Each cluster ends with the JVM. */
    private static final Map<List<Object>, TestbedCluster> CLUSTERS = new ConcurrentHashMap<>();

    /** In each version of JUnit 5, a condition runs before all other callbacks, and so before Spring's. */
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        prepare(context);
        return ConditionEvaluationResult.enabled("The cluster runs.");
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestbedCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return clusterOf(context);
    }

    /** Heals the cluster before the test closes its clients, which would wait for dead brokers. */
    @Override
    public void afterTestExecution(ExtensionContext context) {
        clusterOf(context).healIfDisturbed();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        clusterOf(context).healIfDisturbed();
    }

    private static void prepare(ExtensionContext context) {
        var cluster = clusterOf(context);
        var wanted = annotationOf(context);
        for (var topic : wanted.topics()) {
            cluster.keepTopic(topic, wanted.partitions());
        }
        for (var client : CLIENTS) {
            var prefix = "spring.kafka." + client;
            System.setProperty(prefix + "bootstrap-servers", cluster.bootstrapServers());
            System.setProperty(prefix + "properties.schema.registry.url", cluster.schemaRegistryUrl());
        }
        OTHER_BOOTSTRAP_PROPERTIES.forEach(name -> System.setProperty(name, cluster.bootstrapServers()));
    }

    private static TestbedCluster clusterOf(ExtensionContext context) {
        var wanted = annotationOf(context);
        return CLUSTERS.computeIfAbsent(
            List.of(wanted.brokers(), List.of(wanted.settings())),
            key -> TestbedCluster.start(wanted.brokers(), wanted.settings()));
    }

    /** A nested class has the annotation of the class around it. */
    private static Testbed annotationOf(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getTestClass(), Testbed.class)
            .orElseGet(() -> annotationOf(context.getParent().orElseThrow()));
    }
}
