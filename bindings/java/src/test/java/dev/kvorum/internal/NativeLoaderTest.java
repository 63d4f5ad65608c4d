package dev.kvorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLoaderTest {

    /** Loads the library and says so. */
    public static final class Load {

        private Load() {}

        public static void main(String[] args) {
            String first = told();
            System.out.println(first);
            String second = told();
            if (!second.equals(first)) {
                System.out.println("and then: " + second);
            }
        }

        private static String told() {
            try {
                return "version " + Native.describe().version();
            } catch (UnsatisfiedLinkError e) {
                return e.getMessage();
            }
        }
    }

    @TempDir
    Path cache;

    private String load(String... options) throws IOException, InterruptedException {
        return outputOf(start(Load.class, options));
    }

    private Process start(Class<?> program, String... options) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Without this option, JDK 24 and newer print a warning before the program's output.
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("KVORUM_CACHE_DIR", cache.toString());
        return builder.start();
    }

    private static String outputOf(Process process) throws IOException, InterruptedException {
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), printed);
        assertFalse(printed.contains("and then: "), printed);
        return printed;
    }

    /** Loads the library in two class loaders, as an application server does. */
    public static final class LoadTwice {

        private LoadTwice() {}

        public static void main(String[] args) throws Exception {
            Load.main(args);
            URL[] classes = {locationOf(Load.class), locationOf(Native.class)};
            try (URLClassLoader second = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
                second.loadClass(Load.class.getName())
                        .getMethod("main", String[].class)
                        .invoke(null, (Object) args);
            }
        }

        private static URL locationOf(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private void makeCacheUnusable() throws IOException {
        Files.createFile(cache.resolve("native"));
    }

    @Test
    void processesThatStartTogetherLeaveOneCopyInTheCache(@TempDir Path folder) throws Exception {
        // They have no temporary folder to fall back on.
        String option = "-Djava.io.tmpdir=" + folder.resolve("missing");
        for (Process process :
                List.of(start(Load.class, option), start(Load.class, option), start(Load.class, option))) {
            String printed = outputOf(process);
            assertTrue(printed.contains("version "), printed);
        }
        assertEquals(1, filesIn(cache).size());
    }

    @Test
    void aSecondClassLoaderLoadsTheLibraryToo() throws Exception {
        String printed = outputOf(start(LoadTwice.class));
        assertEquals(
                2, printed.lines().filter(line -> line.startsWith("version ")).count(), printed);
    }

    @Test
    void withoutACacheTheLibraryOfTheJarIsLoadedAndLeavesNoFile(@TempDir Path folder) throws Exception {
        makeCacheUnusable();
        assertTrue(load("-Djava.io.tmpdir=" + folder).startsWith("version "));
        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void theFileNamedByThePropertyIsLoadedInstead(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("own.so");
        String library = "/native/" + NativeLoader.PLATFORM + "/" + System.mapLibraryName("kvorum_jni");
        Files.copy(NativeLoader.class.getResourceAsStream(library), file);
        assertTrue(load("-D" + NativeLoader.PATH_PROPERTY + "=" + file).startsWith("version "));
    }

    @Test
    void aFileThatIsNoLibraryIsNamed(@TempDir Path folder) throws Exception {
        Path text = Files.writeString(folder.resolve("text.so"), "no library");
        for (Path file : List.of(text, folder.resolve("missing.so"))) {
            String printed = load("-D" + NativeLoader.PATH_PROPERTY + "=" + file);
            assertTrue(printed.contains("Kvorum: -D" + NativeLoader.PATH_PROPERTY + "=" + file), printed);
        }
    }

    @Test
    void aFolderThatCannotBeWrittenIsNamed(@TempDir Path folder) throws Exception {
        makeCacheUnusable();
        String printed = load("-Djava.io.tmpdir=" + folder.resolve("missing"));
        assertTrue(printed.startsWith("Kvorum: ") && printed.contains("-Djava.io.tmpdir=FOLDER"), printed);
    }

    @Test
    void anotherPlatformIsToldWhatToDo() {
        UnsatisfiedLinkError error = assertThrows(
                UnsatisfiedLinkError.class, () -> NativeLoader.withFile("kvorum", "macos-riscv64", file -> {}));
        assertTrue(error.getMessage().contains("no kvorum for macos-riscv64"), error.getMessage());
        assertTrue(error.getMessage().contains(NativeLoader.PATH_PROPERTY), error.getMessage());
    }

    @Test
    void onlyCopiesOfProcessesThatHaveExitedAreDeleted(@TempDir Path temporary) throws Exception {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Process exited = new ProcessBuilder(java.toString(), "-version").start();
        exited.waitFor();
        String abandoned = "kvorum-native-" + exited.pid() + "-1";
        String inUse = "kvorum-native-" + ProcessHandle.current().pid() + "-1";
        for (String folder : List.of(abandoned, inUse, "kvorum-native-notes")) {
            Files.createFile(Files.createDirectory(temporary.resolve(folder)).resolve("kvorum"));
        }
        NativeLoader.deleteAbandoned(temporary, "kvorum");
        assertFalse(Files.exists(temporary.resolve(abandoned)));
        assertTrue(Files.exists(temporary.resolve(inUse + "/kvorum")));
        assertTrue(Files.exists(temporary.resolve("kvorum-native-notes/kvorum")));
    }

    @Test
    void platformsHaveOneName() {
        assertEquals("linux-x86_64", NativeLoader.platform("Linux", "amd64"));
        assertEquals("linux-x86_64", NativeLoader.platform("Linux", "x86_64"));
        assertEquals("linux-aarch64", NativeLoader.platform("Linux", "aarch64"));
        assertEquals("macos-aarch64", NativeLoader.platform("Mac OS X", "aarch64"));
        assertEquals("windows-x86_64", NativeLoader.platform("Windows 11", "amd64"));
    }

    @Test
    void aCommandRunsBesideTheVirtualMachineWhereItCannotTakeItsPlace() {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        assertEquals(0, Main.runBeside(java, java, "--version"));
        assertEquals(3, Main.runBeside(Path.of("/nowhere/kvorum"), java));
    }

    @Test
    void theCommandGetsItsDisplayNameFromTheEnvironment() {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path shell = Path.of("/bin/sh");
        assumeTrue(Files.isExecutable(shell));
        assertEquals(0, Main.runBeside(shell, java, "-c", "test -n \"$KVORUM_COMMAND_NAME\""));
    }

    @Test
    void pathsAreQuotedForThePlatformsShell() {
        assertEquals("C:\\tools\\kvorum.jar", Main.quoted("C:\\tools\\kvorum.jar", true));
        assertEquals("\"C:\\my tools\\kvorum.jar\"", Main.quoted("C:\\my tools\\kvorum.jar", true));
        assertEquals("'/my tools/kvorum.jar'", Main.quoted("/my tools/kvorum.jar", false));
    }
}
