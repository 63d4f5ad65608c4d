package dev.kvorum.internal;

import dev.kvorum.CallInterruptedException;
import dev.kvorum.InvalidArgumentException;
import dev.kvorum.IoException;
import dev.kvorum.KvorumException;
import dev.kvorum.UnavailableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The {@code kvorum} command from this JAR, running as a child process whose input is a pipe from this process. */
public final class CommandProcess {

    /** The number of output lines to keep. */
    public static final int OUTPUT_LINES_MAX = 40;

    /** The time limit for each wait. */
    private static final long WAIT_SECONDS_MAX = 120;

    /** The exit code with which the command rejects its arguments. */
    private static final int USAGE_EXIT_CODE = 2;

    private final Process process;
    private final Deque<String> output = new ArrayDeque<>();

    /** The first line that is a JSON object, or null if the output ends without one. */
    private final CompletableFuture<String> json = new CompletableFuture<>();

    private final CompletableFuture<Void> outputEnded = new CompletableFuture<>();

    private CommandProcess(Process process) {
        this.process = process;
    }

    /** Starts the command. It goes through {@link Main}, which finds or unpacks the executable. */
    public static CommandProcess start(List<String> arguments) {
        String temporary = System.getProperty("java.io.tmpdir");
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + temporary));
        String library = System.getProperty(NativeLoader.PATH_PROPERTY);
        if (library != null) {
            line.add("-D" + NativeLoader.PATH_PROPERTY + "=" + library);
        }
        line.addAll(List.of("-cp", classPath(), Main.class.getName()));
        line.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        // These may name a debugger's port or an agent, which are meant only for the test's own JVM.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        builder.environment().putAll(Map.of("NO_COLOR", "1", "TMPDIR", temporary, "TMP", temporary));
        try {
            CommandProcess command = new CommandProcess(builder.start());
            Thread reader = new Thread(command::readOutput, "kvorum-live");
            reader.setDaemon(true);
            reader.start();
            return command;
        } catch (IOException e) {
            throw causedBy(new IoException("cannot start the kvorum command: " + e.getMessage()), e);
        }
    }

    /** Waits for the command to print a JSON object, and returns that line. Throws if the command exits first. */
    public String awaitJson() {
        String line = await(json);
        if (line == null) {
            throw failure(await(process.onExit()).exitValue());
        }
        return line;
    }

    /** Waits for the command to exit, and throws its error message if it failed. */
    public void awaitSuccess() {
        await(outputEnded);
        int exitCode = await(process.onExit()).exitValue();
        if (exitCode != 0) {
            throw failure(exitCode);
        }
    }

    /** Returns the last lines of the output. */
    public List<String> output() {
        synchronized (output) {
            return List.copyOf(output);
        }
    }

    /** Closes the command's input and waits for it to exit, even if this thread is interrupted. */
    public void stop() {
        try {
            process.getOutputStream().close();
        } catch (IOException exited) {
            // The command is no longer reading its input.
        }
        Process exited = process.onExit()
                .completeOnTimeout(null, WAIT_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        if (exited == null) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private void readOutput() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!(line.startsWith("{") && json.complete(line))) {
                    keep(line);
                }
            }
        } catch (IOException e) {
            keep("cannot read the rest of the output: " + e.getMessage());
        } finally {
            json.complete(null);
            outputEnded.complete(null);
        }
    }

    private void keep(String line) {
        synchronized (output) {
            output.addLast(line);
            if (output.size() > OUTPUT_LINES_MAX) {
                output.removeFirst();
            }
        }
    }

    private <T> T await(CompletableFuture<T> event) {
        try {
            return event.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw causedBy(new CallInterruptedException("interrupted while waiting for the kvorum command"), e);
        } catch (ExecutionException | TimeoutException e) {
            String message = "the kvorum command did not respond within " + WAIT_SECONDS_MAX + " seconds\n";
            throw causedBy(new IoException(message + String.join("\n", output())), e);
        }
    }

    private KvorumException failure(int exitCode) {
        String said = String.join("\n", output()).strip().replaceFirst("^error: ", "");
        if (said.startsWith("no leader")) {
            return new UnavailableException(said);
        }
        // The usage line lists arguments that the caller never passed.
        said = said.split("\\s+(Usage:|For more information)", 2)[0];
        String message = said.isEmpty() ? "the kvorum command ended with exit code " + exitCode : said;
        return exitCode == USAGE_EXIT_CODE ? new InvalidArgumentException(message) : new IoException(message);
    }

    private static String classPath() {
        try {
            return Path.of(Main.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException | IllegalArgumentException | FileSystemNotFoundException e) {
            throw causedBy(new IoException("a live cluster needs kvorum.jar as a file on the class path"), e);
        }
    }

    private static KvorumException causedBy(KvorumException failure, Throwable cause) {
        failure.initCause(cause);
        return failure;
    }
}
