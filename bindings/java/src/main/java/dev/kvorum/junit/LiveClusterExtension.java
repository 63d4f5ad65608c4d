package dev.kvorum.junit;

import dev.kvorum.LiveCluster;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts a {@link LiveCluster} for each parameter of that type, and stops it afterward:
 *
 * <pre>{@code
 * @ExtendWith(LiveClusterExtension.class)
 * class CartTest {
 *     @Test
 *     void theCartSurvivesACrash(@ServeOptions("--nodes 3") LiveCluster cluster) { ... }
 * }
 * }</pre>
 *
 * <p>The cluster of a {@code @BeforeAll} method runs until the last test of the class has finished. If a test fails,
 * its exception includes the logs of its clusters.
 */
@SuppressWarnings("exports") // Only modules that run tests need JUnit.
public final class LiveClusterExtension
        implements ParameterResolver, AfterTestExecutionCallback, AfterEachCallback, AfterAllCallback {

    private static final ExtensionContext.Namespace CLUSTERS =
            ExtensionContext.Namespace.create(LiveClusterExtension.class);

    private record Started(List<LiveCluster> clusters) {}

    /** Shows a cluster's logs below the exception of a failed test. */
    private static final class LiveClusterLogs extends RuntimeException {
        private static final long serialVersionUID = 1;

        LiveClusterLogs(LiveCluster cluster) {
            super(cluster + "\n" + cluster.logs(), null, false, false);
        }
    }

    /** Creates the extension. JUnit calls this. */
    public LiveClusterExtension() {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LiveCluster.class;
    }

    @Override
    public LiveCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        String options = parameter
                .findAnnotation(ServeOptions.class)
                .map(ServeOptions::value)
                .orElse("");
        LiveCluster cluster = LiveCluster.start(
                options.isBlank() ? new String[0] : options.strip().split("\\s+"));
        started(context).add(cluster);
        return cluster;
    }

    @Override
    public void afterTestExecution(ExtensionContext test) {
        test.getExecutionException().ifPresent(failure -> {
            for (ExtensionContext scope = test;
                    scope != null;
                    scope = scope.getParent().orElse(null)) {
                started(scope).forEach(cluster -> failure.addSuppressed(new LiveClusterLogs(cluster)));
            }
        });
    }

    @Override
    public void afterEach(ExtensionContext test) {
        started(test).forEach(LiveCluster::close);
    }

    @Override
    public void afterAll(ExtensionContext testClass) {
        started(testClass).forEach(LiveCluster::close);
    }

    private static List<LiveCluster> started(ExtensionContext context) {
        return context.getStore(CLUSTERS)
                .getOrComputeIfAbsent(
                        context.getUniqueId(), id -> new Started(new CopyOnWriteArrayList<>()), Started.class)
                .clusters();
    }
}
