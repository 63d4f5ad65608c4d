package dev.kvorum.internal;

import dev.kvorum.KvorumException;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The command {@code kvorum}, for {@code java -jar kvorum.jar}: it takes the place of the virtual machine. */
public final class Main {

    /** The command's own code for surroundings that refuse. */
    private static final int REFUSED = 3;

    /** How long the command may take to exit by itself after Ctrl-C, and again after it is asked to stop. */
    private static final long EXIT_WAIT_SECONDS = 3;

    private static final boolean IS_WINDOWS = NativeLoader.PLATFORM.startsWith("windows");

    /** Its file in the JAR. */
    static final String PROGRAM = IS_WINDOWS ? "kvorum.exe" : "kvorum";

    private Main() {}

    /**
     * Runs the command.
     *
     * @param arguments as for {@code kvorum}
     */
    public static void main(String[] arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        try {
            NativeLoader.withFile(PROGRAM, NativeLoader.PLATFORM, program -> {
                if (!NativeLoader.PLATFORM.startsWith("linux")) {
                    // System.exit skips finally blocks, and so does Ctrl-C. Both run shutdown hooks.
                    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(program)));
                    System.exit(runBeside(program, java, arguments));
                }
                Native.call(
                        Op.COMMAND,
                        new Request()
                                .text(program.toString())
                                .flag(NativeLoader.isTemporary(program))
                                .text(startedBy(java))
                                .text(java.toString())
                                .text(jar())
                                .list(List.of(arguments), Request::text));
            });
        } catch (KvorumException | UnsatisfiedLinkError refused) {
            System.err.println("error: " + refused.getMessage());
            System.exit(REFUSED);
        }
    }

    /**
     * Runs the command beside the virtual machine, where no system call puts it in its place.
     *
     * @return its exit code
     */
    static int runBeside(Path program, Path java, String... arguments) {
        List<String> line = new ArrayList<>();
        line.add(program.toString());
        line.addAll(List.of(arguments));
        ProcessBuilder command = new ProcessBuilder(line).inheritIO();
        // The command's messages would otherwise name its unpacked file.
        command.environment().put("KVORUM_COMMAND_NAME", startedBy(java));
        command.environment().put("KVORUM_JAVA", java.toString());
        command.environment().put("KVORUM_JAR", jar());
        try {
            return command.start().waitFor();
        } catch (IOException e) {
            System.err.println("error: cannot start the command: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return REFUSED;
    }

    /** Waits for the command to exit, stops it if necessary, and deletes a temporary file, which Windows can't do earlier. */
    private static void cleanUp(Path program) {
        ProcessHandle.current().children().forEach(command -> {
            if (!exits(command)) {
                command.destroy();
                exits(command);
            }
        });
        if (NativeLoader.isTemporary(program)) {
            NativeLoader.deleteWithFolder(program);
        }
    }

    private static boolean exits(ProcessHandle command) {
        return command.onExit()
                .thenApply(exited -> true)
                .completeOnTimeout(false, EXIT_WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Returns the absolute path of this JAR, or an empty string if the classes were not loaded from a JAR file. */
    private static String jar() {
        try {
            URI source = Main.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI();
            boolean isJar = "file".equals(source.getScheme()) && Files.isRegularFile(Path.of(source));
            return isJar ? Path.of(source).toString() : "";
        } catch (URISyntaxException | IllegalArgumentException notAPath) {
            return "";
        }
    }

    /** What a person types to start the command: its messages name others in the same way. */
    private static String startedBy(Path java) {
        String jar = System.getProperty("java.class.path");
        if (!jar.endsWith(".jar") || jar.contains(File.pathSeparator)) {
            return "kvorum";
        }
        boolean isOnPath = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> new File(folder, IS_WINDOWS ? "java.exe" : "java").canExecute());
        return (isOnPath ? "java" : quoted(java.toString(), IS_WINDOWS)) + " -jar " + quoted(jar, IS_WINDOWS);
    }

    /** A word as a shell takes it. */
    static String quoted(String word, boolean isWindows) {
        if (isWindows) {
            // cmd.exe has no single quotes, and a Windows path can't contain a double quote.
            return word.matches("[\\w/\\\\.:+-]+") ? word : '"' + word + '"';
        }
        return word.matches("[\\w/._+,:@%-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
