package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests that an error's example is in the caller's language. */
class AdviceTest {

    private static void assertAdvises(String call, Executable mistake) {
        String message = assertThrows(InvalidArgumentException.class, mistake).getMessage();
        assertTrue(message.contains(", for example with " + call), message);
    }

    @Test
    void aCallGetsAdviceInJava() {
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withMode("raft"))) {
            assertAdvises("cluster.cache().create()", cluster.cache()::state);
            assertAdvises("cluster.balancer().create()", cluster.balancer()::state);
            assertAdvises("cluster.metadata().create()", cluster.metadata()::state);
            assertAdvises("cluster.clients().configure(", cluster.clients()::state);
            assertAdvises("ClusterConfig.defaults().withNodes(6)", cluster.regions()::report);
            assertAdvises("TransactionItem.check(", () -> cluster.transactions().write(TransactionItem.check("a")));
            assertAdvises(
                    "cluster.stream().createConsumer(", () -> cluster.stream().changes("audit"));
            assertAdvises("cluster.indexes().create(", () -> cluster.indexes().query("city", "Oslo"));
            assertAdvises("cluster.blobs().put(", cluster::checkBlobs);
            assertAdvises(
                    "cluster.table(", () -> cluster.get("a", GetOptions.none().withTable("carts")));
        }
    }
}
