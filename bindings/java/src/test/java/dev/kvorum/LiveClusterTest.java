package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.kvorum.internal.CommandProcess;
import dev.kvorum.junit.LiveClusterExtension;
import dev.kvorum.junit.ServeOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

@Timeout(300)
class LiveClusterTest {

    /** Sends an inline command, and returns the reply's status line or its value. */
    private static String call(LiveCluster cluster, String node, String command) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(cluster.address(node));
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
            var reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            String first = reply.readLine();
            return first.matches("\\$\\d+") ? reply.readLine() : first;
        }
    }

    private static boolean listens(InetSocketAddress address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(address);
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }

    @Test
    void dataSurvivesAKillAndNothingSurvivesClose() throws Exception {
        LiveCluster cluster = LiveCluster.start("timeout=30s");
        try (cluster) {
            assertEquals(List.of("n1", "n2", "n3"), cluster.nodes());
            assertEquals("+OK", call(cluster, "n1", "SET cart milk"));
            cluster.kill("n1");
            assertFalse(listens(cluster.address("n1")));
            assertEquals("milk", call(cluster, "n2", "GET cart"));
            cluster.restart("n1");
            assertEquals("milk", call(cluster, "n1", "GET cart"));
        }
        assertFalse(listens(cluster.address("n2")));
        assertFalse(Files.exists(cluster.folder()));
        cluster.close();
        assertThrows(ClosedException.class, cluster::heal);
    }

    @Test
    void optionsAndNetworkFaultsReachTheServers(@TempDir Path temporary) throws Exception {
        Path data = temporary.resolve(java.io.File.separatorChar == '/' ? "a \"b\"] \\ \t$1" : "a b");
        try (LiveCluster cluster = LiveCluster.start("--nodes=2", "--table", "lww", "--data", data.toString())) {
            assertEquals(data, cluster.folder());
            cluster.partition(List.of("n1"), List.of("n2"));
            assertTrue(call(cluster, "n1", "SET cart milk").startsWith("-"));
            cluster.heal();
            cluster.slow("n2", Duration.ofMillis(20));
            assertEquals(List.of("slow n2 20ms"), Files.readAllLines(data.resolve("faults")));
            assertThrows(InvalidArgumentException.class, () -> cluster.kill("n9"));
            assertThrows(InvalidArgumentException.class, () -> cluster.fault("melt n1"));
        }
        assertTrue(Files.readAllLines(data.resolve("cluster")).contains("table=lww"));
        var rejected = assertThrows(InvalidArgumentException.class, () -> LiveCluster.start("--table", "oak"));
        assertTrue(rejected.getMessage().contains("oak"), rejected.getMessage());
        assertFalse(rejected.getMessage().contains("--help"), rejected.getMessage());
        rejected = assertThrows(InvalidArgumentException.class, () -> LiveCluster.start("--mode", "primary"));
        assertTrue(rejected.getMessage().contains("leaderless"), rejected.getMessage());
    }

    @Test
    void anAddedNodeIsKnownAndTheLeaderCanBeKilled() throws Exception {
        try (LiveCluster cluster = LiveCluster.start("--nodes=2", "timeout=30s")) {
            List<String> add = List.of("node", "add", "--data=" + cluster.folder());
            CommandProcess.start(add).awaitSuccess();
            assertEquals("+OK", call(cluster, "n3", "SET cart milk"));
            assertEquals(List.of("n1", "n2", "n3"), cluster.nodes());
            String first = cluster.leader("any\") key");
            cluster.fault("kill leader(cart)");
            assertFalse(listens(cluster.address(first)));
            assertEquals("milk", call(cluster, cluster.leader(), "GET cart"));
            cluster.fault("kill follower(cart)");
            assertThrows(UnavailableException.class, cluster::leader);
        }
    }

    @Test
    void faultsWorkWithAPassword(@TempDir Path temporary) throws Exception {
        Path password = Files.writeString(temporary.resolve("password"), "secret");
        try (LiveCluster cluster = LiveCluster.start("--nodes=1", "--password-file", password.toString())) {
            assertTrue(call(cluster, "n1", "GET cart").startsWith("-NOAUTH"));
            cluster.kill("n1");
            assertFalse(listens(cluster.address("n1")));
        }
    }

    @Test
    void aFolderWithAPasswordNeedsOneUntilItIsRemoved(@TempDir Path temporary) throws Exception {
        Path password = Files.writeString(temporary.resolve("password"), "secret");
        String data = "--data=" + temporary.resolve("data");
        LiveCluster.start("--nodes=1", data, "--password-file=" + password).close();
        var rejected = assertThrows(InvalidArgumentException.class, () -> LiveCluster.start(data));
        assertTrue(rejected.getMessage().contains("--remove-password"), rejected.getMessage());
        try (LiveCluster cluster = LiveCluster.start(data, "--remove-password")) {
            assertEquals("+OK", call(cluster, "n1", "SET cart milk"));
        }
    }

    /** Starts a cluster and waits to be killed. */
    static final class Owner {
        public static void main(String[] arguments) throws IOException {
            System.out.println(LiveCluster.start("--nodes=1").address("n1").getPort());
            System.in.read();
        }
    }

    @Test
    void theClusterEndsWhenItsJvmIsKilled(@TempDir Path temporary) throws Exception {
        Process owner = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Owner.class.getName())
                .start();
        InetSocketAddress address;
        try {
            address = new InetSocketAddress(
                    "127.0.0.1", Integer.parseInt(owner.inputReader().readLine()));
            assertTrue(listens(address));
            assertTrue(temporary.toFile().list().length > 0);
        } finally {
            owner.toHandle().destroyForcibly();
        }
        while (temporary.toFile().list().length > 0) {
            Thread.sleep(20);
        }
        assertFalse(listens(address));
    }

    /** Only the test below runs this class, because Maven skips nested classes. */
    @ExtendWith(LiveClusterExtension.class)
    static class Failing {
        static final List<LiveCluster> CLUSTERS = new ArrayList<>();

        @BeforeAll
        static void shared(@ServeOptions("--nodes 1") LiveCluster cluster) {
            CLUSTERS.add(cluster);
        }

        @Test
        void milkIsGone(@ServeOptions("--nodes 2 --table lww") LiveCluster cluster) throws IOException {
            CLUSTERS.add(cluster);
            fail(call(CLUSTERS.get(0), "n1", "PING"));
        }
    }

    @Test
    void theExtensionShowsTheLogsOfAFailedTestAndStopsItsClusters() {
        SummaryGeneratingListener heard = new SummaryGeneratingListener();
        var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Failing.class));
        LauncherFactory.create().execute(request.build(), heard);
        Throwable failure = heard.getSummary().getFailures().get(0).getException();
        assertEquals("+PONG", failure.getMessage());
        assertEquals(2, failure.getSuppressed().length);
        String logs = failure.getSuppressed()[0].getMessage();
        assertTrue(logs.contains("n2 serves on 127.0.0.1:"), logs);
        Failing.CLUSTERS.forEach(cluster -> assertFalse(Files.exists(cluster.folder())));
    }
}
