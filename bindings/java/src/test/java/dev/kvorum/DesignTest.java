package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.design.CheckReport;
import dev.kvorum.design.ClaimVerdict;
import dev.kvorum.design.Design;
import dev.kvorum.design.DesignNames;
import dev.kvorum.design.StorePart;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests dev.kvorum.design. tests/cross compares its figures with those of the command, Python and the browser. */
class DesignTest {

    private static final Design SMALL = Design.empty()
            .withBox("users", "client")
            .withBox("db", "store", Map.of("nodes", 3))
            .withArrows("users", "db")
            .withWorkload(Map.of("rate", 1000, "duration", "5s"));

    private static void assertFails(Class<? extends Throwable> type, String part, Executable call) {
        String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void aDrawingIsReviewedOnlyWithItsRequiredAnswers() {
        Design drawing = Design.parse("graph LR\nu[Users] --> api[API] --> db[(Postgres)]");
        assertEquals("problem", drawing.questions(Map.of()).questions().get(0).id());
        assertTrue(drawing.review(Map.of("problem", "shortener")).findings().isEmpty());
        var answers = new HashMap<String, Object>(Map.of("problem", "shortener", "rate", 100, "data", "1GB"));
        answers.putAll(Map.of("values", "db", "db.architecture", "primary", "db.replication", 3, "db.write", 1));
        var review = drawing.review(answers);
        assertTrue(
                review.findings().get(0).text().startsWith("Because \"Postgres\" replicates asynchronously"),
                review.toString());
        assertTrue(review.isConfirmed());
        assertTrue(review.toString().contains(review.standardQuestions().get(0)));
        assertFails(InvalidArgumentException.class, "no problem", () -> drawing.review(Map.of("problem", "x")));
    }

    @Test
    void aRunStartsWithTheCommandsWarnings() {
        String text =
                SMALL.withBox("forgotten", DesignNames.Kind.CACHE).runLoad().toString();
        assertTrue(
                text.startsWith("Note:")
                        && text.lines().findFirst().orElseThrow().contains("forgotten"),
                text);
    }

    @Test
    void aTableWithTheWrongKeyIsScanned() {
        Design design = SMALL.withAttribute("user", Map.of("values", "1M"))
                .withAttribute("email", Map.of("values", "1M"))
                .withOperation("join", Map.of("writes", "account"))
                .withOperation("login", Map.of("reads", "account", "by", List.of("email")))
                .withTable("users", Map.of("holds", "account", "store", "db", "partition", List.of("user")));
        assertTrue(design.runLoad().description().contains("'login' scans the whole table"));
        Design indexed = design.withTable("emails", Map.of("holds", "account", "store", "db", "partition", "email"));
        assertEquals(0.0, indexed.runLoad().overall().errorRatio());
        assertEquals(design, indexed.withoutTable("emails"));
        assertEquals("email", indexed.contents().tables().get(1).settings().get("partition"));
        assertEquals("login", indexed.contents().operations().get(1).name());
        assertEquals("user", indexed.contents().attributes().get(0).name());
        assertFails(InvalidArgumentException.class, "no table 'emails'", () -> design.withoutTable("emails"));
    }

    @Test
    void aStoreIsBuiltFromItsParts() {
        Design bare = SMALL.withSetting("db", "parts", List.of());
        Design built = bare.withParts("db", "anti-entropy", "commit log");
        List<StorePart> parts = built.parts("db");
        assertEquals(
                List.of("write-ahead log", "merkle trees"),
                parts.stream().map(StorePart::name).toList());
        assertTrue(parts.get(1).idleReason().orElseThrow().contains("only one copy"));
        assertEquals(bare, built.withoutParts("db", "WAL", "Merkle tree"));
        assertFails(InvalidArgumentException.class, "leader orders", () -> bare.withParts("db", "raft", "CRDT"));
        assertFalse(SMALL.withoutParts("db", "replication").check("durable").passed());
    }

    @Test
    void partsCanBeAListOrThoseOfAnotherStore() {
        Design bare = SMALL.withSetting("db", "parts", List.of());
        List<StorePart> parts = SMALL.parts("db");
        assertEquals(parts, bare.withParts("db", parts).parts("db"));
        assertEquals(parts, bare.withSetting("db", "parts", parts).parts("db"));
        Design logged = bare.withParts("db", List.of("wal"));
        assertEquals(bare, logged.withoutParts("db", logged.parts("db")));
        assertFails(InvalidArgumentException.class, "a part must be", () -> bare.withParts("db", List.of(7)));
    }

    @Test
    void aStoreWithPartsNeedsNoScenarioForItsRequirements() {
        CheckReport report = SMALL.withSetting("db", "nodes", null)
                .withSetting("db", "parts", List.of())
                .checkRequirements();
        assertEquals(
                "the store survives a power failure", report.failures().get(0).claim());
        report.failures()
                .forEach(it -> assertEquals(
                        it.description().indexOf(it.summary()),
                        it.description().lastIndexOf(it.summary()),
                        it.description()));
        assertFalse(report.tradeOffs().isEmpty());
        assertEquals(List.of(), report.extraRequirements());
        assertEquals("ms", report.figures().get(0).unit());
    }

    @Test
    void anEditReturnsANewDesignAndCanBeUndone() {
        Design changed = SMALL.withBox("cache", "redis", Map.of("ttl", Duration.ofMillis(1500), "capacity", 1e9))
                .withArrows(List.of("users", "cache"), Map.of("async", true))
                .withSetting("db", "zones", 2);
        assertEquals(
                Map.of("ttl", "1.5s", "capacity", "1000000000"),
                changed.contents().boxes().get(2).settings());
        assertEquals(Map.of("async", "on"), changed.contents().arrows().get(1).settings());
        assertNotEquals(SMALL, changed);
        assertEquals(SMALL, changed.withoutBox("cache").withSetting("db", "zones", null));
        assertEquals(
                SMALL.contents().boxes(),
                Design.parse(SMALL.toMermaid()).contents().boxes());
        assertEquals(
                Map.of("count", "2"),
                SMALL.withRegions(Map.of("count", 2)).contents().regions());
        assertTrue(SMALL.withOperation("view", Map.of("kind", "count")).toToml().contains("[operations]\nview"));
    }

    @Test
    void aFailureListsItsStepsAndItsFixPasses() {
        Design design = SMALL.withSetting("db", "read", 1).withClaims("read-your-writes, without failures");
        CheckReport report = design.check();
        assertFails(AssertionError.class, "1 of 1 checks.\nFails: read-your-writes", report::assertPassed);
        assertFails(AssertionError.class, "\n   1. ", report::assertPassed);
        design.withFix(report.failures().get(0)).check().assertPassed();
    }

    @Test
    void anUnknownResultNeverPasses() {
        Design design =
                SMALL.withoutArrow("users", "db").withBox("magic", "box").withArrows("users", "magic", "db");
        CheckReport report = design.check("p99 under 1s");
        assertEquals(ClaimVerdict.UNKNOWN, report.results().get(0).verdict());
        assertFalse(report.passed());
        assertFails(AssertionError.class, "Not tested: p99 under 1s", report::assertPassed);
    }

    @Test
    void aMistakeSaysWhatIsWrong() {
        Map<String, Executable> mistakes = Map.of(
                "no claims to check", SMALL::check,
                "come from a scenario", SMALL::checkRequirements,
                "twists must be",
                        () -> SMALL.withScenario("kv").withClaims("durable").checkRequirements(99),
                "no box 'bd'", () -> SMALL.withSetting("bd", "nodes", 3),
                "nodes must be text", () -> SMALL.withSetting("db", "nodes", Double.NaN),
                "gadgets", () -> SMALL.withCatalog("gadgets = 1").runLoad());
        mistakes.forEach((part, call) -> assertFails(InvalidArgumentException.class, part, call));
    }

    @Test
    void aDesignWithoutAStoreDoesNotRun() {
        for (String text : new String[] {"", "# Mine.", "title = 'Mine'", "[workload]\nrate = '10k'"}) {
            assertFails(InvalidArgumentException.class, "has no store", Design.parse(text)::runLoad);
        }
    }

    @Test
    void anInterruptStopsOnlyItsOwnSearch() throws Exception {
        String[] claims = IntStream.range(100, 200)
                .mapToObj(it -> "at most " + it + "s stale")
                .toArray(String[]::new);
        Design slow = Design.example("cache-aside").withClaims(claims);
        ProcessHandle searcher = ProcessHandle.current().children().findFirst().orElseThrow();
        CompletableFuture<Boolean> isStillInterrupted = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            assertThrows(CallInterruptedException.class, slow::check);
            isStillInterrupted.complete(Thread.interrupted());
        });
        caller.start();
        while (caller.isAlive() && caller.getState() != Thread.State.WAITING) {
            Thread.sleep(10);
        }
        Design changed = SMALL.withClaims("durable");
        caller.interrupt();
        assertTrue(isStillInterrupted.get(60, TimeUnit.SECONDS));
        searcher.onExit().get(60, TimeUnit.SECONDS);
        assertEquals(SMALL, changed.withClaims());
    }
}
