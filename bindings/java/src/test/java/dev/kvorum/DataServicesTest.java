package dev.kvorum;

import static dev.kvorum.TransactionItem.check;
import static dev.kvorum.TransactionItem.delete;
import static dev.kvorum.TransactionItem.increment;
import static dev.kvorum.TransactionItem.put;
import static dev.kvorum.internal.Utf8.encode;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.TransactionsHandle.CrashPoint;
import dev.kvorum.internal.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transactions, the change stream, indexes, large values and migrations. */
class DataServicesTest {

    private static final ClusterConfig RAFT =
            ClusterConfig.defaults().withMode("raft").withPartitions(8).withSeed(7);
    private static final List<TransactionItem> TRANSFER =
            List.of(increment("alice", -30).withMinimum(0), increment("bob", 30));
    private static final TransactionOptions ONCE = TransactionOptions.none().withToken(1);

    private final Cluster cluster = Cluster.start(RAFT);
    private final TransactionsHandle transactions = cluster.transactions();
    private final IndexesHandle indexes = cluster.indexes();
    private final BlobsHandle blobs = cluster.blobs();
    private final MigrationHandle migration = cluster.migration();

    @AfterEach
    void checkThatTheJournalReplaysTheRun() {
        cluster.close();
        assertEquals(cluster.trace().hash(), Scenario.run(cluster.toScript()).traceHash());
    }

    private List<String> balances() {
        return transactions.read("alice", "bob").stream()
                .map(it -> it.string().orElse("none"))
                .toList();
    }

    @Test
    void theTransferScriptHasTheSameTraceThroughTheApi() throws IOException {
        List.of(cluster.begin().put("alice", "100"), cluster.begin().put("bob", "0"))
                .forEach(Pending::result);
        transactions.write(increment("alice", -30), increment("bob", 30));
        cluster.kill(cluster.leader("alice"));
        cluster.runFor(ofSeconds(5));
        Pending<Read> alice = cluster.begin().get("alice");
        Pending<Read> bob = cluster.begin().get("bob");
        assertEquals(List.of("70"), alice.result().strings());
        assertEquals(List.of("30"), bob.result().strings());
        indexes.create("byvalue", IndexSettings.defaults());
        cluster.runFor(ofSeconds(5));
        assertEquals(List.of("alice"), indexes.query("byvalue", "70"));
        cluster.checkSerializable();
        List<String> hashes = Files.readAllLines(ConformanceTest.FOLDER.resolve("trace-hashes.tsv"));
        assertTrue(hashes.contains("transfer.kv\t7\t" + cluster.trace().hash()));
    }

    @Test
    void settingsAndOptionsCanBeOmitted() {
        indexes.create("first");
        indexes.startCreate("second").result();
        cluster.stream().createConsumer("audit");
        cluster.stream().startCreateConsumer("billing").result();
        transactions.startWrite(put("alice", "100")).result();
        transactions.write(TRANSFER);
        transactions.startWrite(TRANSFER).result();
        assertEquals(List.of("40", "60"), balances());
        assertEquals(transactions.read("bob", "alice"), transactions.read(List.of("bob", "alice")));
        cluster.runFor(ofSeconds(3));
        assertEquals(List.of("alice"), indexes.startQuery("first", "40").result());
        assertEquals(List.of("bob"), indexes.query("second", "60"));
        assertEquals(5, cluster.stream().changes("audit").size());
        assertEquals(5, cluster.stream().changes("billing").size());
        migration.create();
        migration.cancel();
        migration.startCreate().result();
        assertTrue(migration.state().isUp());
    }

    @Test
    void anItemShowsItsEditAndItsConditions() {
        assertEquals(
                "TransactionItem[incr alice -30, minimum 0]", TRANSFER.get(0).toString());
        assertEquals(
                "TransactionItem[put seat ann, if absent]",
                put("seat", "ann", Condition.absent()).toString());
        assertEquals(
                "TransactionItem[check (2 bytes), if exists]",
                check(new byte[] {-1, 0}, Condition.exists()).toString());
        assertEquals(
                "TransactionItem[delete seat, if version 3, if value ann]",
                delete("seat", Condition.version(3), Condition.value("ann")).toString());
    }

    @Test
    void aNullConditionIsRejected() {
        assertThrows(NullPointerException.class, () -> Condition.value((String) null));
        assertThrows(NullPointerException.class, () -> Condition.value((byte[]) null));
        assertThrows(NullPointerException.class, () -> put("seat", "ann", (Condition) null));
    }

    @Test
    void oneFailedConditionAbortsTheWholeTransaction() {
        byte[] binary = {-1, 0, ','};
        long version = transactions
                .write(put("alice", "10"), put(binary, binary))
                .get(0)
                .version();
        for (TransactionItem item : List.of(
                TRANSFER.get(0),
                check("alice", Condition.value("11")),
                delete("alice", Condition.version(version + 1)),
                put("alice", "1", Condition.absent()),
                increment("nobody", 1, Condition.exists()))) {
            assertThrows(ConflictException.class, () -> transactions.write(put("bob", "1"), item));
        }
        assertEquals(List.of("10", "none"), balances());
        transactions.write(delete("alice", Condition.version(version)), check(binary, Condition.value(binary)));
        List<VersionedValue> values = transactions.read(List.of(encode("alice"), binary), ofSeconds(1));
        assertEquals(new VersionedValue(Optional.empty(), 0), values.get(0));
        assertArrayEquals(binary, values.get(1).value().orElseThrow());
    }

    @ParameterizedTest
    @CsvSource({"PREPARE, 2, 100", "DECISION, 2, 70", "FIRST_COMMIT, 1, 70"})
    void aCrashedCoordinatorHoldsLocksAndARetryAppliesOnce(CrashPoint step, int locked, String recovered) {
        cluster.put("alice", "100");
        transactions.disableRecovery();
        transactions.killAfter(step);
        assertThrows(AmbiguousException.class, () -> transactions.write(TRANSFER, ONCE));
        assertThrows(CheckFailedException.class, () -> cluster.checkUnlocked(ofSeconds(3)));
        assertEquals(locked, transactions.state().locks().size());
        assertTrue(transactions.state().locks().contains(new TransactionsState.Lock(encode("bob"), 1)));
        transactions.restart();
        cluster.checkUnlocked(ofSeconds(2));
        assertEquals(new TransactionsState(true, 1, List.of()), transactions.state());
        assertEquals(recovered, balances().get(0));
        cluster.runFor(ofSeconds(1));
        transactions.write(TRANSFER, ONCE);
        assertEquals(List.of("70", "30"), balances());
    }

    @Test
    void theSerializabilityCheckCatchesHalfATransfer() {
        try (Cluster buggy = Cluster.start(RAFT.withMutant("forget-decision"))) {
            buggy.put("alice", "100");
            buggy.transactions().killAfter(CrashPoint.FIRST_COMMIT);
            buggy.transactions().startWrite(TRANSFER, ONCE);
            buggy.runFor(ofSeconds(3));
            assertThrows(CheckFailedException.class, buggy::checkSerializable);
        }
    }

    @Test
    void aRestartedConsumerRepeatsTheRecordsAfterItsCheckpoint() {
        StreamHandle stream = cluster.stream();
        stream.createConsumer("audit", ConsumerSettings.defaults().withCheckpoint(ofSeconds(3600)));
        cluster.put("cart", "milk");
        cluster.checkStream(ofSeconds(1));
        stream.kill("audit");
        cluster.delete("cart");
        assertThrows(CheckFailedException.class, () -> cluster.checkStream(ZERO));
        assertFalse(stream.state("audit").isUp());
        stream.restart("audit");
        cluster.checkStream(ofSeconds(1));
        KeyChange created = new KeyChange(encode("cart"), Optional.empty(), Optional.of(encode("milk")));
        KeyChange deleted = new KeyChange(encode("cart"), created.newValue(), Optional.empty());
        assertEquals(List.of(created, created, deleted), stream.changes("audit"));
        WorkerState state = stream.state("audit");
        assertEquals(new WorkerState(true, true, 0, 3, 0, state.caughtUpAt(), 0), state);
    }

    @Test
    void aGlobalIndexLagsAndALocalOneReadsEveryPartition() {
        cluster.put("ann", "city:Oslo");
        indexes.create("local", IndexSettings.defaults().withField("city").withLocal(true));
        indexes.create("global", IndexSettings.defaults().withField("city"));
        cluster.checkIndexes(ofSeconds(5));
        indexes.kill("global");
        cluster.put("ann", "city:Rome");
        assertEquals(List.of("ann"), indexes.query("global", "Oslo"));
        assertEquals(List.of("ann"), indexes.query("local", "Rome"));
        assertEquals(8, indexes.state("local").queriedPartitions());
        assertEquals(1, indexes.state("global").backfilledKeys());
        assertThrows(CheckFailedException.class, () -> cluster.checkIndexes(ZERO));
        indexes.restart("global");
        cluster.checkIndexes(ofSeconds(5));
    }

    private String crashAnOverwrite(boolean manifestFirst) {
        blobs.configure(
                BlobSettings.defaults().withChunkBytes(2).withGrace(ZERO).withManifestFirst(manifestFirst));
        blobs.put("doc", encode("AAAAAA"));
        assertThrows(AmbiguousException.class, () -> blobs.put("doc", encode("BBBBBB"), 2));
        return Utf8.decode(blobs.get("doc").orElseThrow());
    }

    @Test
    void aCrashedUploadTearsAValueOnlyWithTheManifestFirst() {
        assertEquals("AAAAAA", crashAnOverwrite(false));
        cluster.checkBlobs();
        assertEquals(2, blobs.collect());
        blobs.delete("doc");
        assertEquals(Optional.empty(), blobs.get("doc"));
        assertEquals(3, blobs.collect());
        assertEquals(5, blobs.collectedChunks());
        assertEquals("BBBBAA", crashAnOverwrite(true));
        assertThrows(CheckFailedException.class, cluster::checkBlobs);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 64 << 20})
    void theSmallestAndLargestValuesRoundTrip(int size) {
        byte[] value = new byte[size];
        new Random(7).nextBytes(value);
        try (Cluster single = Cluster.start(RAFT.withNodes(1).withReplication(1))) {
            single.blobs().put("video", value);
            assertArrayEquals(value, single.blobs().get("video").orElseThrow());
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheStreamDeliversAWriteThatTheTargetMissed(MigrationSettings.Method method) {
        cluster.put("cart", "milk");
        migration.create(MigrationSettings.defaults().withMethod(method));
        cluster.runFor(ofSeconds(3));
        migration.killTarget("n1", "n2", "n3");
        cluster.put("cart", "eggs");
        migration.restartTarget("n1", "n2", "n3");
        cluster.runFor(ofSeconds(5));
        if (method == MigrationSettings.Method.STREAM) {
            migration.kill();
            assertFalse(migration.state().isUp());
            migration.restart();
            migration.cutover();
            assertTrue(migration.cutoverDuration().isPresent());
            cluster.nodes().forEach(cluster::kill);
        } else {
            assertArrayEquals(new byte[][] {encode("cart")}, migration.verify().toArray());
            assertThrows(ConflictException.class, migration::cutover);
            assertEquals(Optional.empty(), migration.cutoverDuration());
            migration.cancel();
            migration.create(MigrationSettings.defaults());
        }
        assertEquals(List.of("eggs"), cluster.get("cart").strings());
    }

    private static void assertSameCommand(String line, Consumer<Cluster> call) {
        try (Cluster typed = Cluster.start(RAFT)) {
            call.accept(typed);
            assertEquals("start r0: " + line, typed.toScript().split("\n")[1].replace("000000us", "s"));
        }
    }

    private static void assertSameRun(String line, Consumer<Cluster> call) {
        try (Cluster typed = Cluster.start(RAFT);
                Cluster scripted = Cluster.start(RAFT)) {
            call.accept(typed);
            scripted.script(line);
            for (Cluster each : List.of(typed, scripted)) {
                each.put("cart", "milk");
                each.runFor(ofSeconds(3));
            }
            assertEquals(scripted.trace().hash(), typed.trace().hash(), line);
        }
    }

    @Test
    void theDefaultsAreThoseOfScripts() {
        assertSameRun("consumer create a", it -> it.stream().createConsumer("a", ConsumerSettings.defaults()));
        assertSameRun("index create a", it -> it.indexes().create("a", IndexSettings.defaults()));
        assertSameCommand(
                "blobs chunk=262144 manifest=last grace=60s", it -> it.blobs().configure(BlobSettings.defaults()));
        assertSameRun("migration start", it -> it.migration().create(MigrationSettings.defaults()));
    }

    @Test
    void everySettingReachesTheEngine() {
        TransactionOptions options = ONCE.withTimeout(ofSeconds(2));
        assertSameCommand(
                "transact delete a token=1 timeout=2s", it -> it.transactions().write(List.of(delete("a")), options));
        assertSameCommand(
                "coordinator recovery=on takeover=2s", it -> it.transactions().enableRecovery(ofSeconds(2)));
        assertEquals(ONCE.withToken(3879606111517518181L), ONCE.withToken(new UUID(0, 7)));
        assertSameCommand("coordinator kill", it -> it.transactions().kill());
        assertSameCommand("stream retention=2s", it -> it.stream().configure(ofSeconds(2)));
        ConsumerSettings consumer =
                ConsumerSettings.defaults().withPoll(ofSeconds(2)).withInvalidate(true);
        assertSameCommand(
                "consumer create a poll=2s checkpoint=1s invalidate=on",
                it -> it.stream().createConsumer("a", consumer));
        IndexSettings index = IndexSettings.defaults().withPoll(ofSeconds(2)).withRate(3);
        assertSameCommand("index create a poll=2s rate=3", it -> it.indexes().create("a", index));
        MigrationSettings target =
                MigrationSettings.defaults().withNodes(4).withPartitions(2).withRate(3);
        assertSameCommand(
                "migration start nodes=4 partitions=2 method=stream rate=3",
                it -> it.migration().create(target));
    }

    private static void assertRejected(String message, Executable call) {
        String actual = assertThrows(InvalidArgumentException.class, call).getMessage();
        assertTrue(actual.contains(message), actual);
    }

    @Test
    void badInputChangesNothing() {
        String before = cluster.trace().hash();
        assertRejected("from 1 to 100 keys", () -> transactions.write());
        assertRejected("only once", () -> transactions.read("a", "a"));
        assertRejected("timeout must be", () -> transactions.read(List.of(encode("a")), ZERO));
        assertRejected("needs a condition", () -> transactions.write(check("a")));
        assertRejected("only to incr", () -> transactions.write(delete("a").withMinimum(0)));
        assertRejected("no consumer", () -> cluster.stream().changes("a"));
        assertRejected("no index a", () -> indexes.state("a"));
        assertRejected(
                "negative", () -> indexes.create("a", IndexSettings.defaults().withRate(-1)));
        assertRejected("negative", () -> blobs.put("a", new byte[1], -1));
        assertRejected("negative", () -> cluster.checkUnlocked(ofSeconds(-1)));
        assertRejected("timeout must be", () -> migration.cutover(ZERO));
        assertRejected("migration", () -> migration.killTarget("n1"));
        assertThrows(TooLargeException.class, () -> blobs.put("a", new byte[(64 << 20) + 1]));
        assertThrows(NullPointerException.class, () -> blobs.get(null));
        assertEquals(before, cluster.trace().hash());
        try (Cluster leaderless = Cluster.start(ClusterConfig.defaults())) {
            assertRejected("only to mode=raft", leaderless.blobs()::collect);
            assertRejected("only to mode=raft", leaderless::checkSerializable);
        }
    }

    @Test
    void aConflictHasTheKeyWhoseConditionFailed() {
        for (byte[] key : List.of(encode("it's 100%41 + Z\u00fcrich ".repeat(9)), new byte[] {0, -1, '\n'})) {
            List<TransactionItem> items = List.of(put("bob", "1"), check(key, Condition.exists()));
            ConflictException conflict = assertThrows(ConflictException.class, () -> transactions.write(items));
            assertArrayEquals(key, conflict.key().orElseThrow());
        }
        assertEquals(Optional.empty(), new ConflictException("conflict: there are siblings").key());
    }

    @Test
    void aRequestHasTheSameOutcomeEveryTime() {
        Pending<?> upload = blobs.startPut("doc", new byte[1]);
        Pending<?> swap = cluster.begin().cas("a", "1", PutOptions.none(), Condition.exists());
        for (Pending<?> failed : List.of(swap, transactions.startWrite(TRANSFER, ONCE))) {
            assertSame(
                    assertThrows(ConflictException.class, failed::result),
                    assertThrows(ConflictException.class, failed::result));
            upload.result();
        }
    }
}
