package dev.kvorum.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads the native library: the file that {@code -Ddev.kvorum.native.path} names, or else the one that
 * the JAR carries. That one and the command come from the {@link NativeCache}, or else from a private temporary file.
 */
final class NativeLoader {

    static final String PATH_PROPERTY = "dev.kvorum.native.path";
    private static final String LIBRARY = "kvorum_jni";

    /** The name of a temporary folder is this prefix, the id of the process that uses it, and a random suffix. */
    private static final String FOLDER_PREFIX = "kvorum-native-";

    private static final Pattern FOLDER_NAME = Pattern.compile(FOLDER_PREFIX + "(\\d{1,18})-.*");

    /** The platform of this virtual machine. */
    static final String PLATFORM = platform(System.getProperty("os.name"), System.getProperty("os.arch"));

    /** Nothing where files have no such permissions; a folder for temporary files is then a user's own. */
    static final FileAttribute<?>[] OWNER_ONLY =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                    ? new FileAttribute<?>[] {
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
                    }
                    : new FileAttribute<?>[0];

    private NativeLoader() {}

    static void load() {
        String path = System.getProperty(PATH_PROPERTY);
        if (path == null) {
            loadFromJar();
        } else {
            try {
                System.load(Path.of(path).toAbsolutePath().toString());
            } catch (UnsatisfiedLinkError e) {
                throw failure("-D" + PATH_PROPERTY + "=" + path + " cannot be loaded: " + e.getMessage(), e);
            }
        }
    }

    /** {@code linux-x86_64}, {@code macos-aarch64}, {@code windows-x86_64}. */
    static String platform(String osName, String osArch) {
        String system = osName.toLowerCase(Locale.ROOT);
        if (system.startsWith("mac")) {
            system = "macos";
        } else if (system.startsWith("windows")) {
            system = "windows";
        }
        return system.replace(' ', '-') + "-" + (osArch.equals("amd64") ? "x86_64" : osArch);
    }

    private static void loadFromJar() {
        withFile(System.mapLibraryName(LIBRARY), PLATFORM, file -> {
            try {
                System.load(file.toString());
            } catch (UnsatisfiedLinkError e) {
                throw failure(
                        "the native library cannot be loaded: " + e.getMessage()
                                + ": if that folder is mounted noexec, choose another with -Djava.io.tmpdir=FOLDER",
                        e);
            }
        });
    }

    /** Passes a copy of one of the JAR's native files to {@code use}. The copy may be deleted when that returns. */
    static void withFile(String name, String platform, Consumer<Path> use) {
        URL resource = NativeLoader.class.getResource("/native/" + platform + "/" + name);
        if (resource == null) {
            throw failure(
                    "this JAR has no " + name + " for " + platform
                            + ": build the JAR on that platform with 'mvn package', or build the library there with"
                            + " 'cargo build --release -p kvorum-jni' and pass it with -D" + PATH_PROPERTY
                            + "=FILE",
                    null);
        }
        Optional<Path> cached = findCached(resource, name, platform);
        if (cached.isPresent()) {
            try {
                use.accept(cached.get());
                return;
            } catch (UnsatisfiedLinkError taken) {
                // The JVM loads a file for only one class loader, so a second loader needs a copy of its own.
            } catch (RuntimeException failed) {
                // Someone may have cleared the cache just now.
                if (Files.exists(cached.get())) {
                    throw failed;
                }
            }
        }
        withTemporaryFile(resource, name, platform, use);
    }

    /** Threads take turns, so that only the first one unpacks the file. */
    private static synchronized Optional<Path> findCached(URL resource, String name, String platform) {
        return NativeCache.forUser(System.getenv(), platform).flatMap(cache -> cache.find(resource, name));
    }

    /** Returns whether a file from {@link #withFile} must be deleted by a user that never returns. */
    static boolean isTemporary(Path file) {
        return file.getParent().getFileName().toString().startsWith(FOLDER_PREFIX);
    }

    /** Copies the resource into a folder of its own, for as long as it is used. A mapping outlives the file. */
    private static void withTemporaryFile(URL resource, String name, String platform, Consumer<Path> use) {
        try (InputStream packed = resource.openStream()) {
            long pid = ProcessHandle.current().pid();
            Path folder = Files.createTempDirectory(FOLDER_PREFIX + pid + "-", OWNER_ONLY);
            // System.load needs an absolute path, and java.io.tmpdir may be relative.
            Path file = folder.resolve(name).toAbsolutePath();
            if (!platform.startsWith("linux")) {
                deleteAbandoned(folder.toAbsolutePath().getParent(), name);
            }
            try {
                Files.createFile(file, OWNER_ONLY);
                try (OutputStream unpacked = Files.newOutputStream(file)) {
                    packed.transferTo(unpacked);
                }
                use.accept(file);
            } finally {
                deleteWithFolder(file);
            }
        } catch (IOException e) {
            throw failure(
                    name + " cannot be written to the temporary folder, " + System.getProperty("java.io.tmpdir")
                            + ": choose another with -Djava.io.tmpdir=FOLDER",
                    e);
        }
    }

    /** Deletes an extracted file and its folder if possible. Windows can't delete a library while it is loaded. */
    static void deleteWithFolder(Path file) {
        file.toFile().delete();
        file.getParent().toFile().delete();
    }

    /** Deletes the copies of a file that earlier processes left behind, for example because they were killed. */
    static void deleteAbandoned(Path temporary, String name) {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(temporary, FOLDER_PREFIX + "*")) {
            for (Path folder : folders) {
                Matcher owner = FOLDER_NAME.matcher(folder.getFileName().toString());
                if (owner.matches()
                        && Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                        && ProcessHandle.of(Long.parseLong(owner.group(1))).isEmpty()) {
                    deleteWithFolder(folder.resolve(name));
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // Old copies only take up space, and the next start tries again.
        }
    }

    private static UnsatisfiedLinkError failure(String text, Throwable cause) {
        UnsatisfiedLinkError error = new UnsatisfiedLinkError("Kvorum: " + text);
        error.initCause(cause);
        return error;
    }
}
