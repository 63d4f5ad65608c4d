package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DefaultsTest {

    /** The engine is asked for its defaults; these are what its documentation and the lessons promise. */
    @Test
    void theDefaultsAreTheDocumentedOnes() {
        ClusterConfig documented = new ClusterConfig(
                5,
                1,
                16,
                3,
                2,
                2,
                Conflict.SIBLINGS,
                Placement.RING,
                true,
                Duration.ofSeconds(1),
                Duration.ofMillis(500),
                Duration.ofMillis(1),
                Duration.ofMillis(5),
                0.0,
                0);
        assertEquals(documented, ClusterConfig.defaults());
    }

    private static void assertStartsAs(String settings, ClusterConfig config) {
        try (Cluster cluster = Cluster.start(config);
                Cluster copy = Cluster.start(cluster.config())) {
            assertEquals("cluster " + settings + " seed=0", cluster.toScript().strip());
            assertEquals(cluster.toScript(), copy.toScript());
        }
    }

    @Test
    void theDefaultsFollowTheSizeOfTheCluster() {
        ClusterConfig usual = ClusterConfig.defaults();
        assertStartsAs("nodes=1 replication=1", usual.withNodes(1));
        assertStartsAs("nodes=2 replication=2", usual.with("nodes", "2"));
        assertStartsAs("nodes=7", usual.withNodes(1).withNodes(7));
        assertStartsAs("nodes=7", usual.withNodes(1).with("nodes", "7"));
        assertStartsAs("nodes=5 replication=5", usual.with("replication", "5"));
        assertEquals(3, usual.withReplication(5).read());
        assertEquals(1, usual.withNodes(1).write());
    }

    @Test
    void aChosenNumberStaysEvenIfItEqualsTheDefault() {
        ClusterConfig usual = ClusterConfig.defaults();
        assertStartsAs("nodes=5 replication=5 read=2", usual.withRead(2).withReplication(5));
        assertStartsAs("nodes=5 replication=5 write=2", usual.withWrite(2).with("replication", "5"));
        assertThrows(
                InvalidArgumentException.class,
                () -> Cluster.start(usual.withReplication(3).withNodes(2)));
    }

    @Test
    void aClusterStartedWithoutSettingsHasTheDefaults() {
        try (Cluster cluster = Cluster.start()) {
            assertEquals(ClusterConfig.defaults(), cluster.config());
        }
    }
}
