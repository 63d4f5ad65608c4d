package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.parts.Dot;
import dev.kvorum.parts.Stamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests under way together, lines of a script on a running cluster, what a failure tells, and pieces by themselves. */
class TogetherTest {

    @Test
    void aRunIsWrittenAsAPageThatPlaysIt(@TempDir Path folder) throws IOException {
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withSeed(3))) {
            cluster.put("basket", "quince");
            cluster.play(folder.resolve("run.html"));
            assertTrue(Files.readString(folder.resolve("run.html")).contains("put basket quince"));
            assertThrows(UncheckedIOException.class, () -> cluster.play(folder));
        }
    }

    @Test
    void twoClientsRaceForASeatAndOneGetsIt() {
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withSeed(3))) {
            cluster.table("seats", Conflict.CAS);
            PutOptions seats = PutOptions.none().withTable("seats");
            Pending<Read> ann = cluster.begin().cas("12A", "ann", seats.withVia("n1"), Condition.absent());
            Pending<Read> bob = cluster.begin().cas("12A", "bob", seats.withVia("n4"), Condition.absent());
            List<String> won = new ArrayList<>();
            for (Map.Entry<String, Pending<Read>> asked : List.of(Map.entry("ann", ann), Map.entry("bob", bob))) {
                try {
                    asked.getValue().result();
                    won.add(asked.getKey());
                } catch (ConflictException taken) {
                    assertSame(Code.CONFLICT, taken.code());
                }
            }
            assertEquals(1, won.size());
            assertEquals(
                    won,
                    cluster.get("12A", GetOptions.none().withTable("seats")).strings());
        }
    }

    @Test
    void everyKindOfRequestCanBegin() {
        try (Cluster cluster = Cluster.start(3)) {
            for (Conflict kind :
                    List.of(Conflict.COUNTER, Conflict.ORSET, Conflict.MAP, Conflict.REGISTER, Conflict.CAS)) {
                cluster.table(kind.name(), kind);
            }
            Begin begin = cluster.begin();
            PutOptions none = PutOptions.none();
            begin.put("k", "v").result();
            begin.increment("n", 2, none.withTable("COUNTER")).result();
            begin.add("s", "a", none.withTable("ORSET")).result();
            begin.remove("s", "b", none.withTable("ORSET")).result();
            begin.set("m", "name", "ann", none.withTable("MAP")).result();
            begin.set("r", "away", none.withTable("REGISTER")).result();
            begin.cas("c", "1", none.withTable("CAS")).result();
            assertEquals(
                    List.of("name=ann"),
                    begin.get("m", none.withTable("MAP")).result().strings());
            assertEquals(
                    List.of("5"),
                    begin.increment("c", 4, none.withTable("CAS")).result().strings());
            assertEquals(List.of("6"), cluster.increment("c", "CAS").strings());
            begin.unset("m", "name", none.withTable("MAP")).result();
            begin.casDelete("c", none.withTable("CAS")).result();
            begin.delete("k", none).result();
            assertTrue(begin.get("k").result().values().isEmpty());
            cluster.set("m", "name", "bob", none.withTable("MAP"));
            assertEquals("name=bob", new String(cluster.peek("n1", "m", "MAP").get(0), StandardCharsets.UTF_8));
            assertEquals(3, cluster.owners("m", "MAP").size());
        }
    }

    @Test
    void anyLineOfTheLanguageRunsOnACluster() {
        try (Cluster cluster = Cluster.start()) {
            assertEquals("ok", cluster.script("clock n2 +30s").printed());
            cluster.put("cart", "milk");
            assertTrue(cluster.script("get cart -> milk").ok());
            assertFalse(cluster.script("get cart -> eggs").ok());
            assertThrows(ScriptException.class, () -> cluster.script("puut cart milk"));
        }
    }

    @Test
    void aClosedClusterStillTellsWhatHappenedAndGivesTheScriptOfItsRun() {
        Cluster cluster = Cluster.start(ClusterConfig.defaults().withSeed(-1).with("purge", "grace"));
        cluster.put("cart", "milk", PutOptions.none().withVia("n2"));
        cluster.kill("n1", "n3");
        assertEquals("grace", cluster.config().others().get("purge"));
        cluster.close();
        cluster.close();
        assertThrows(ClosedException.class, () -> cluster.get("cart"));
        assertEquals(
                "cluster nodes=5 purge=grace seed=18446744073709551615\\nput cart milk via n2\\nkill n1\\nkill n3\\n"
                        .replace("\\n", "\n"),
                cluster.toScript());
        assertTrue(cluster.trace().last(10).contains("put cart milk"));
        assertTrue(cluster.trace().svg(5).startsWith("<svg"));
        Scenario.run(cluster.toScript()).assertPassed();
    }

    @Test
    void theScriptOfARunReplaysWithTheSameHash() {
        try (Cluster cluster = Cluster.start()) {
            cluster.note("a note that the script leaves out");
            cluster.put("cart", "milk");
            cluster.runFor(Duration.ofSeconds(1).dividedBy(3));
            cluster.get("cart");
            assertEquals(
                    cluster.trace().hash(), Scenario.run(cluster.toScript()).traceHash());
        }
    }

    @Test
    void aFailedCheckTellsWhatShowsIt() {
        ClusterConfig config = ClusterConfig.defaults()
                .withSeed(5)
                .withDetector("off")
                .withReadrepair(false)
                .withRepair(Duration.ZERO)
                .withHints(false);
        try (Cluster cluster = Cluster.start(config)) {
            cluster.partition(List.of("n1", "n2"), List.of("n3", "n4", "n5"));
            cluster.put("cart", "milk", PutOptions.none().withVia("n1").withWrite(1));
            cluster.put("cart", "eggs", PutOptions.none().withVia("n4").withWrite(1));
            cluster.heal();
            cluster.get("cart");
            CheckFailedException failed = assertThrows(CheckFailedException.class, cluster::checkLinearizable);
            assertEquals("cart", new String(failed.keys().get(0), StandardCharsets.UTF_8));
            assertEquals(5, failed.seed());
            assertTrue(failed.events().contains("get cart"), failed.events());
        }
        CheckFailedException failed = assertThrows(
                CheckFailedException.class,
                () -> Scenario.run("put cart milk\nget cart -> eggs").assertPassed());
        assertTrue(failed.getMessage().contains("line 2: get cart -> eggs, but got milk"), failed.getMessage());
    }

    @Test
    void piecesWorkByThemselves() {
        try (BloomFilter filter = new BloomFilter(List.of("milk", "eggs"));
                HybridClock clock = new HybridClock();
                Cache cache = new Cache(4_000, "allkeys-s3-fifo", 1);
                PhiDetector peer = new PhiDetector(Duration.ZERO);
                OrSet ann = new OrSet("n1");
                OrSet bob = new OrSet("n2");
                Counter ups = new Counter("n1");
                Counter downs = new Counter("n2")) {
            assertTrue(filter.mayContain("milk"));
            assertEquals(64, filter.size());
            clock.observe(new Stamp(9, 3), 6);
            assertEquals(new Stamp(9, 4), clock.stamp(7));
            for (int number = 0; number < 50; number++) {
                cache.put("k" + number, new byte[100]);
            }
            assertTrue(cache.stats().evictions() > 0);
            cache.put("cart", new byte[1], Duration.ofSeconds(5), Duration.ofSeconds(1));
            assertTrue(cache.get("cart", Duration.ofSeconds(5)).isPresent());
            assertTrue(cache.get("cart", Duration.ofSeconds(6)).isEmpty());
            IntStream.range(1, 100).forEach(second -> peer.heartbeat(Duration.ofSeconds(second)));
            assertTrue(peer.phi(Duration.ofMillis(117_300)) < 8 && peer.phi(Duration.ofMillis(117_500)) > 8);
            assertEquals(117, peer.convictAt().toSeconds());
            ann.add("milk");
            bob.merge(ann);
            bob.remove("milk");
            ann.add("milk");
            bob.merge(ann);
            assertEquals(List.of("milk"), bob.elements());
            ups.add(5);
            downs.add(-2);
            ups.merge(downs);
            assertEquals(3, ups.value().intValue());
        }
        VersionVector mine = VersionVector.of(Map.of("n1", 2L));
        VersionVector theirs = VersionVector.of(Map.of("n1", 1L, "n2", 1L));
        assertEquals(VersionVector.Relation.CONCURRENT, mine.compare(theirs));
        assertEquals(Map.of("n1.1", 2L, "n2.1", 1L), mine.join(theirs).counters());
        assertTrue(mine.covers(new Dot("n1.1", 2)));
        try (MerkleTree here = new MerkleTree();
                MerkleTree there = new MerkleTree()) {
            for (int number = 0; number < 1_000; number++) {
                here.put("k" + number, "v");
                there.put("k" + number, number == 7 ? "other" : "v");
            }
            List<String> differing = here.differing(there).stream()
                    .map(key -> new String(key, StandardCharsets.UTF_8))
                    .toList();
            assertTrue(differing.contains("k7") && differing.size() < 20, differing.toString());
        }
    }
}
