package dev.kvorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the tests use POSIX permissions, and Java keeps their JARs open")
class NativeCacheTest {

    @TempDir
    Path temporary;

    private Path folder;

    @BeforeEach
    void chooseFolder() {
        folder = temporary.resolve("cache/native");
    }

    /** Returns a JAR's entry with this text. */
    private URL packed(String text) throws IOException {
        Path jar = Files.createTempFile(temporary, null, ".jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry("kvorum"));
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return URI.create("jar:" + jar.toUri() + "!/kvorum").toURL();
    }

    private Optional<Path> find(String text) throws IOException {
        return new NativeCache(folder).find(packed(text), "kvorum");
    }

    private static FileTime makeOld(Path path, int age) throws IOException {
        Files.setLastModifiedTime(path, FileTime.fromMillis(System.currentTimeMillis() - age * NativeCache.IN_USE_MS));
        return Files.getLastModifiedTime(path);
    }

    private static void permit(Path path, String permissions) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    @Test
    void aFileIsUnpackedOnceIntoAPrivateFolder() throws IOException {
        Path file = find("program").orElseThrow();
        FileTime written = makeOld(file, 2);
        assertEquals(Optional.of(file), find("program"));
        assertEquals(written, Files.getLastModifiedTime(file));
        assertEquals(PosixFilePermissions.fromString("rwx------"), Files.getPosixFilePermissions(folder));
    }

    @Test
    void aDamagedCopyIsReplaced() throws IOException {
        Path file = find("program").orElseThrow();
        for (String damaged : List.of("pogrram", "prog", "")) {
            Files.writeString(file, damaged);
            assertEquals("program", Files.readString(find("program").orElseThrow()));
        }
        permit(file, "rw-------");
        assertTrue(Files.isExecutable(find("program").orElseThrow()));
    }

    @Test
    void aReadOnlyFolderServesOnlyAnIntactCopy() throws IOException {
        Path file = find("program").orElseThrow();
        permit(folder, "r-x------");
        assertEquals(Optional.of(file), find("program"));
        assumeTrue(!Files.isWritable(folder), "root can write anywhere");
        Files.writeString(file, "damaged");
        assertEquals(Optional.empty(), find("program"));
        assertEquals(Optional.empty(), find("a newer program"));
    }

    @Test
    void aFolderThatOthersCanWriteIsNotUsed() throws IOException {
        find("program");
        permit(folder, "rwxrwxrwx");
        assertEquals(Optional.empty(), find("program"));
    }

    @Test
    void oldVersionsAndAbandonedCopiesAreDeleted() throws IOException {
        Path first = find("first").orElseThrow();
        Path second = find("second").orElseThrow();
        Path third = find("third").orElseThrow();
        assertTrue(Files.exists(first), "another process may be about to run it");
        makeOld(first.getParent(), 2);
        makeOld(second.getParent(), 4);
        makeOld(third.getParent(), 3);
        Path abandoned = Files.createFile(folder.resolve("1.part"));
        makeOld(abandoned, 2);
        Path beingWritten = Files.createFile(folder.resolve("2.part"));
        Path fourth = find("fourth").orElseThrow();
        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(
                    Stream.of(first.getParent(), fourth.getParent(), beingWritten)
                            .sorted()
                            .toList(),
                    left.sorted().toList());
        }
    }

    @Test
    void theCacheIsWhereTheCommandKeepsItsOwn() throws IOException {
        String home = temporary.toString();
        assertCacheIn(".cache/kvorum", Map.of("HOME", home, "XDG_CACHE_HOME", "relative"), "linux-x86_64");
        assertCacheIn("kvorum", Map.of("XDG_CACHE_HOME", home), "linux-x86_64");
        assertCacheIn("Library/Caches/dev.kvorum.kvorum", Map.of("HOME", home), "macos-aarch64");
        assertCacheIn("kvorum/kvorum/cache", Map.of("LOCALAPPDATA", home), "windows-x86_64");
        assertCacheIn("own", Map.of("HOME", home, "KVORUM_CACHE_DIR", home + "/own"), "linux-x86_64");
        assertFalse(NativeCache.forUser(Map.of("HOME", "?"), "linux-x86_64").isPresent());
    }

    private void assertCacheIn(String expected, Map<String, String> environment, String platform) throws IOException {
        NativeCache cache = NativeCache.forUser(environment, platform).orElseThrow();
        Path file = cache.find(packed("program"), "kvorum").orElseThrow();
        assertEquals(
                temporary.resolve(expected).resolve("native"), file.getParent().getParent());
    }
}
