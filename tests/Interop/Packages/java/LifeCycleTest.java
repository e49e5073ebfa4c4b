import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import testbed.junit.Api;
import testbed.junit.ErrorCode;
import testbed.junit.FaultRule;
import testbed.junit.Testbed;
import testbed.junit.TestbedCluster;

/** Each test runs some of the classes below in a JUnit of its own, as a build tool would. */
class LifeCycleTest {
    static final String PROPERTY = "spring.kafka.producer.bootstrap-servers";
    static final Map<Class<?>, ApplicationContext> CONTEXTS = new ConcurrentHashMap<>();

    @Test
    void thePropertiesEndWithTheirClass() {
        System.setProperty("kafka.bootstrap.servers", "mine:1");

        assertEquals(List.of(), failuresOf(AfterAnotherExtension.class));

        assertNull(System.getProperty(PROPERTY));
        assertEquals("mine:1", System.clearProperty("kafka.bootstrap.servers"));
    }

    @Test
    void aClassGetsItsTopicsAndARunningClusterWhateverCameBefore() {
        var classes = List.of(OnePartition.class, ThreePartitions.class, Closing.class, OnePartition.class);
        for (var type : classes) {
            assertEquals(List.of(), failuresOf(type));
        }
    }

    @Test
    void springKeepsAContextOnlyForTheSameCluster() {
        assertEquals(List.of(), failuresOf(FirstService.class, SameService.class, OtherService.class));

        assertSame(CONTEXTS.get(FirstService.class), CONTEXTS.get(SameService.class));
        assertNotSame(CONTEXTS.get(FirstService.class), CONTEXTS.get(OtherService.class));
    }

    @Test
    void aFailureKeepsItsTypeAndGetsTheReport() {
        var failures = failuresOf(Failing.class);

        assertEquals(2, failures.size());
        for (var failure : failures) {
            assertEquals("expected: <0> but was: <1>", failure.getMessage());
            var report = failure.getSuppressed()[0].getMessage();
            assertTrue(report.contains("the rule on Fetch has hit no request"), report);
        }
    }

    @Test
    void aTimeoutEndsAWait() {
        assertEquals(TimeoutException.class, failuresOf(Waiting.class).get(0).getClass());
    }

    @Test
    void aRuleCanBeShared() {
        try (var cluster = TestbedCluster.start(1)) {
            var shared = FaultRule.on(Api.PRODUCE).answer(ErrorCode.NOT_ENOUGH_REPLICAS);
            cluster.fault(shared.forTopic("orders"));
            cluster.fault(shared);

            assertTrue(cluster.report().contains("the rule on Produce has hit"), cluster.report());
        }
    }

    /** Runs the classes in parallel, as far as JUnit allows that. */
    static List<Throwable> failuresOf(Class<?>... types) {
        var request = LauncherDiscoveryRequestBuilder.request()
            .selectors(Arrays.stream(types).map(type -> selectClass(type)).collect(Collectors.toList()))
            .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
            .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent");
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), listener);
        assertNotEquals(0, listener.getSummary().getTestsFoundCount());
        return listener.getSummary().getFailures().stream().map(it -> it.getException()).toList();
    }

    static class Reading implements BeforeAllCallback {
        static String servers;

        @Override
        public void beforeAll(ExtensionContext context) {
            servers = System.getProperty(PROPERTY);
        }
    }

    @ExtendWith(Reading.class)
    @Testbed
    static class AfterAnotherExtension {
        @Test
        void thatExtensionHasSeenTheAddress(TestbedCluster cluster) {
            assertEquals(cluster.bootstrapServers(), Reading.servers);
        }
    }

    @Testbed(topics = "orders")
    static class OnePartition {
        @Test
        void hasItsTopic(TestbedCluster cluster) {
            cluster.createTopicIfNotExists("orders", 1);
            cluster.kill(1);
        }
    }

    @Testbed(topics = "orders:3")
    static class ThreePartitions {
        @Test
        void hasItsTopic(TestbedCluster cluster) {
            assertEquals(1, cluster.leaderOf("orders", 2));
        }
    }

    @Testbed(topics = "orders")
    static class Closing {
        @Test
        void closes(TestbedCluster cluster) {
            cluster.close();
        }
    }

    @Testbed(topics = "orders", cleanEachTest = true)
    static class Failing {
        @BeforeEach
        void seed(TestbedCluster cluster) {
            cluster.produce("orders", "a book");
        }

        @RepeatedTest(2)
        void seesOnlyItsOwnRecord(TestbedCluster cluster) {
            cluster.fault(FaultRule.on(Api.FETCH).loseRequest());
            assertEquals(0, cluster.read("orders").size());
        }
    }

    @Testbed
    static class Waiting {
        @Test
        @Timeout(1)
        void waitsInVain(TestbedCluster cluster) {
            cluster.waitForRecords("nothing", 1, Duration.ofDays(1));
        }
    }

    /** Reads the address once, as a service does when it starts. */
    static class Service implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            context.addBeanFactoryPostProcessor(
                beans -> beans.registerSingleton("servers", context.getEnvironment().getProperty(PROPERTY)));
        }
    }

    @ContextConfiguration(initializers = Service.class)
    abstract static class WithSpring {
        @Test
        void theServiceHasTheClusterOfTheTest(TestbedCluster cluster) {
            var context = new TestContextManager(getClass()).getTestContext().getApplicationContext();
            CONTEXTS.put(getClass(), context);

            assertEquals(cluster.bootstrapServers(), context.getBean("servers"));
            assertEquals(cluster.bootstrapServers(), System.getProperty(PROPERTY));
        }
    }

    @Testbed
    static class FirstService extends WithSpring {
    }

    @Testbed(topics = "carts")
    static class SameService extends WithSpring {
    }

    @Testbed(cleanEachTest = true)
    static class OtherService extends WithSpring {
    }
}
