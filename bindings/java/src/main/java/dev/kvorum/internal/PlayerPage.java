package dev.kvorum.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Has the command in this JAR write the player of a script: the library holds the engine alone. */
public final class PlayerPage {

    /** The command's code for a run in which a check has failed; such a run is played like any other. */
    private static final int CHECK_FAILED = 1;

    private PlayerPage() {}

    /**
     * Writes the page.
     *
     * @param script what is played
     * @param page the file
     */
    public static void write(String script, Path page) {
        NativeLoader.withFile(Main.PROGRAM, NativeLoader.PLATFORM, program -> {
            try {
                Process command = new ProcessBuilder(
                                program.toString(),
                                "run",
                                "-",
                                "--html",
                                page.toAbsolutePath().toString())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
                try (OutputStream in = command.getOutputStream()) {
                    in.write(script.getBytes(StandardCharsets.UTF_8));
                }
                String told = new String(command.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
                if (command.onExit().join().exitValue() > CHECK_FAILED) {
                    throw new IOException(told.strip());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        });
    }
}
