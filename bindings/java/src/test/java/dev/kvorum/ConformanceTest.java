package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The scripts and trace hashes that Rust, Python and Java share. */
class ConformanceTest {

    static final Path FOLDER = Path.of(System.getProperty("kvorum.conformance", "../../tests/conformance"));

    private record Vector(String file, long seed, String hash) {

        static Vector of(String row) {
            String[] columns = row.split("\t", -1);
            assertEquals(3, columns.length, "trace-hashes.tsv: file, seed, hash in: " + row);
            return new Vector(columns[0], Long.parseLong(columns[1]), columns[2]);
        }
    }

    static List<Vector> vectors() throws IOException {
        List<Vector> vectors = Files.readAllLines(FOLDER.resolve("trace-hashes.tsv")).stream()
                .filter(row -> !row.isBlank() && !row.startsWith("#") && !row.equals("file\tseed\thash"))
                .map(Vector::of)
                .toList();
        assertFalse(vectors.isEmpty(), "trace-hashes.tsv has no row");
        return vectors;
    }

    @ParameterizedTest
    @MethodSource("vectors")
    void theRunHasTheTraceOfTheOtherLanguages(Vector vector) throws IOException {
        String text = Files.readString(FOLDER.resolve(vector.file));
        Report report = Scenario.run(text, vector.file, OptionalLong.of(vector.seed));
        assertEquals(vector.hash, report.traceHash(), vector.toString());
    }

    @Test
    void everyScriptHoldsItsOwnExpectationsAndHasAHash() throws IOException {
        TreeSet<String> listed = vectors().stream().map(Vector::file).collect(Collectors.toCollection(TreeSet::new));
        TreeSet<String> present = new TreeSet<>();
        try (Stream<Path> files = Files.list(FOLDER)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".kv")).toList()) {
                String name = file.getFileName().toString();
                present.add(name);
                Report report = Scenario.run(Files.readString(file), name);
                assertTrue(report.passed(), () -> name + ": " + report.failures());
            }
        }
        assertEquals(listed, present, "the scripts in the folder and those in trace-hashes.tsv");
    }

    static Stream<String[]> settings() throws IOException {
        return Files.readAllLines(FOLDER.resolve("settings.tsv")).stream()
                .skip(1)
                .map(row -> row.split("\t", -1));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void everySettingIsOneOfAConfiguration(String name, String value, String ignored, String mode) {
        ClusterConfig config = ClusterConfig.defaults().with("mode", mode).with(name, value);
        try (Cluster cluster = Cluster.start(config)) {
            String first = cluster.toScript().lines().findFirst().orElseThrow();
            assertTrue(List.of(first.split(" ")).contains(name + "=" + value), first);
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void aConfigurationStartsTheSameCluster(String name, String value, String ignored, String mode) {
        ClusterConfig config = ClusterConfig.defaults().with("mode", mode).with(name, value);
        try (Cluster cluster = Cluster.start(config);
                Cluster copy = Cluster.start(cluster.config())) {
            assertEquals(cluster.toScript(), copy.toScript());
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void everySettingHasAMethod(String name) {
        String method = name.equals("like") ? name : "(?i)with" + name + "(Min)?";
        assertTrue(Stream.of(ClusterConfig.class.getMethods())
                .anyMatch(it -> it.getName().matches(method)));
    }

    @Test
    void theLastValueOfASettingWins() {
        ClusterConfig config = ClusterConfig.defaults().withReadLevel(Level.ALL).with("nodes", "7");
        assertEquals(ClusterConfig.defaults().withRead(2), config.withRead(2).withNodes(5));
    }

    @Test
    void onlyTheWriteAheadLogSavesAWriteFromACrash() {
        ClusterConfig single = ClusterConfig.defaults().withNodes(1);
        for (boolean hasLog : List.of(true, false)) {
            try (Cluster cluster = Cluster.start(single.withWal(hasLog))) {
                cluster.put("cart", "milk");
                cluster.kill("n1");
                cluster.restart("n1");
                cluster.runFor(Duration.ofSeconds(5));
                assertEquals(hasLog, cluster.get("cart").value().isPresent());
            }
        }
    }

    @Test
    void everyLineOfTheLanguageRunsOnACluster() throws IOException {
        try (Cluster cluster =
                Cluster.start(ClusterConfig.defaults().withNodes(5).withSeed(7))) {
            for (String line : Files.readAllLines(FOLDER.resolve("every-verb.kv"))) {
                if (!line.startsWith("#") && !line.startsWith("cluster ")) {
                    assertTrue(cluster.script(line).ok(), line);
                }
            }
        }
    }
}
