package dev.kvorum.internal;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.zip.CRC32;

/**
 * Keeps the JAR's native files in the user's cache folder, so that each version is unpacked only once.
 *
 * <p>A version is a folder, named after the file's checksum, size and name. Processes take no lock: a copy is renamed into
 * place, and each use verifies its checksum. A cache that can't be used only costs time.
 */
final class NativeCache {

    /** The number of versions of each file to keep. Two projects may use different releases. */
    static final int VERSIONS_MAX = 2;

    /** Anything that was used or written this recently stays, because another process may be about to run it. */
    static final long IN_USE_MS = 60_000;

    private static final int BUFFER_BYTES = 1 << 18;
    private static final String PARTIAL = ".part";

    private final Path folder;

    NativeCache(Path folder) {
        this.folder = folder.toAbsolutePath();
    }

    /** Returns the cache in the folder where the command keeps its own, if the user has such a folder. */
    static Optional<NativeCache> forUser(Map<String, String> environment, String platform) {
        try {
            Path home = Path.of(variable(environment, "HOME", System.getProperty("user.home")));
            Path usual;
            if (platform.startsWith("windows")) {
                usual = Path.of(variable(environment, "LOCALAPPDATA", ""), "kvorum", "kvorum", "cache");
            } else if (platform.startsWith("macos")) {
                usual = home.resolve("Library/Caches/dev.kvorum.kvorum");
            } else {
                Path chosen = Path.of(variable(environment, "XDG_CACHE_HOME", ""));
                usual = (chosen.isAbsolute() ? chosen : home.resolve(".cache")).resolve("kvorum");
            }
            String named = variable(environment, "KVORUM_CACHE_DIR", usual.isAbsolute() ? usual.toString() : "");
            return named.isEmpty() ? Optional.empty() : Optional.of(new NativeCache(Path.of(named, "native")));
        } catch (InvalidPathException unusable) {
            return Optional.empty();
        }
    }

    private static String variable(Map<String, String> environment, String name, String fallback) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? fallback : value;
    }

    /** Returns an intact copy of the resource that can be run, and unpacks it if necessary. */
    Optional<Path> find(URL resource, String name) {
        try {
            Files.createDirectories(folder, NativeLoader.OWNER_ONLY);
            if (!isPrivate()) {
                return Optional.empty();
            }
            Checksum wanted = Checksum.of(resource);
            Path file = folder.resolve(wanted.folderName(name)).resolve(name);
            file.getParent().toFile().setLastModified(System.currentTimeMillis());
            if (!wanted.matches(file)) {
                unpack(resource, file);
            }
            deleteUnused(name);
            // Nothing is executable in a folder that is mounted noexec.
            boolean canRun = Files.isExecutable(file) || file.toFile().setExecutable(true) && Files.isExecutable(file);
            return canRun ? Optional.of(file) : Optional.empty();
        } catch (IOException unusable) {
            return Optional.empty();
        }
    }

    /** The checksum detects damage but not tampering, so nobody else may be able to write in the folder. */
    private boolean isPrivate() throws IOException {
        if (NativeLoader.OWNER_ONLY.length == 0) {
            return true;
        }
        PosixFileAttributes about = Files.readAttributes(folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        // Only root can enter another user's private folder, so other users need no check of the owner.
        boolean isForeign = "root".equals(System.getProperty("user.name"))
                && !about.owner().getName().equals("root");
        return about.isDirectory()
                && !isForeign
                && PosixFilePermissions.toString(about.permissions()).endsWith("------");
    }

    private void unpack(URL resource, Path file) throws IOException {
        Path partial = Files.createTempFile(folder, null, PARTIAL, NativeLoader.OWNER_ONLY);
        try {
            try (InputStream packed = resource.openStream();
                    OutputStream unpacked = Files.newOutputStream(partial)) {
                packed.transferTo(unpacked);
            }
            Files.createDirectories(file.getParent(), NativeLoader.OWNER_ONLY);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Deletes the least recently used versions of a file, and what a process that was killed has left half written. */
    private void deleteUnused(String name) {
        long usedBeforeMs = System.currentTimeMillis() - IN_USE_MS;
        // Another process may touch a folder at any time, so each one's time is read only once for the sorting.
        TreeMap<Long, List<File>> byLastUse = new TreeMap<>();
        File[] entries = folder.toFile().listFiles();
        for (File entry : entries == null ? new File[0] : entries) {
            if (entry.getName().endsWith("-" + name)) {
                byLastUse
                        .computeIfAbsent(entry.lastModified(), time -> new ArrayList<>())
                        .add(entry);
            } else if (entry.getName().endsWith(PARTIAL) && entry.lastModified() < usedBeforeMs) {
                entry.delete();
            }
        }
        int count = 0;
        for (List<File> versions : byLastUse.descendingMap().values()) {
            for (File version : versions) {
                if (++count > VERSIONS_MAX && version.lastModified() < usedBeforeMs) {
                    NativeLoader.deleteWithFolder(version.toPath().resolve(name));
                }
            }
        }
    }

    private record Checksum(long crc, long sizeBytes) {
        /** A JAR's directory has each entry's checksum, so only a resource outside a JAR has to be read. */
        static Checksum of(URL resource) throws IOException {
            if (resource.openConnection() instanceof JarURLConnection connection) {
                JarEntry entry = connection.getJarEntry();
                if (entry != null && entry.getCrc() >= 0 && entry.getSize() >= 0) {
                    return new Checksum(entry.getCrc(), entry.getSize());
                }
            }
            return readAndClose(resource.openStream());
        }

        private static Checksum readAndClose(InputStream in) throws IOException {
            try (in) {
                CRC32 crc = new CRC32();
                long sizeBytes = 0;
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    crc.update(buffer, 0, count);
                    sizeBytes += count;
                }
                return new Checksum(crc.getValue(), sizeBytes);
            }
        }

        String folderName(String name) {
            return String.join("-", Long.toHexString(crc), Long.toString(sizeBytes), name);
        }

        boolean matches(Path file) {
            try {
                return Files.size(file) == sizeBytes && readAndClose(new FileInputStream(file.toFile())).crc == crc;
            } catch (IOException missing) {
                return false;
            }
        }
    }
}
