import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the native library and the command with Cargo, and copies both into the classes folder.
 *
 * <p>Maven runs this as {@code java -cp CLASSES BuildNative.java CRATE_FOLDER CLASSES}. It is written in Java so that
 * the build needs no shell on Windows.
 */
public final class BuildNative {
    private static final String CARGO_BUILD =
            "cargo build --locked -p kvorum-jni -p kvorum-cli --message-format=json-render-diagnostics";

    private BuildNative() {}

    public static void main(String[] arguments) throws Exception {
        File crate = new File(arguments[0]);
        // The names come from the code that looks for these files at run time, so the two can't disagree.
        String platform = constant("NativeLoader", "PLATFORM");
        String program = constant("Main", "PROGRAM");
        Path folder = Files.createDirectories(
                Path.of(arguments[1], "native", platform).toAbsolutePath());

        // The default shares the build of `cargo run --release`.
        String profile = System.getenv().getOrDefault("KVORUM_CARGO_PROFILE", "release");
        String features = System.getenv().getOrDefault("KVORUM_CARGO_FEATURES", "");
        String messages = run(crate, (CARGO_BUILD + " --profile=" + profile + " --features=" + features).split(" "));
        for (String name : List.of(System.mapLibraryName("kvorum_jni"), program)) {
            Files.copy(built(messages, profile, name), folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        // Each start verifies the command's checksum, which is faster without its symbols.
        if (!platform.startsWith("windows")) {
            run(crate, "strip", folder.resolve(program).toString());
        }
    }

    private static String constant(String className, String name) throws ReflectiveOperationException {
        Field field = Class.forName("dev.kvorum.internal." + className).getDeclaredField(name);
        field.setAccessible(true);
        return (String) field.get(null);
    }

    /** Finds a file in Cargo's JSON messages. The environment or a configuration file can move the target folder. */
    private static Path built(String messages, String profile, String name) throws IOException {
        Matcher path = Pattern.compile("\"([^\"]*[/\\\\]" + profile + "[/\\\\]+" + Pattern.quote(name) + ")\"")
                .matcher(messages);
        if (!path.find()) {
            throw new IOException("Cargo did not report building " + name);
        }
        return Path.of(path.group(1).replace("\\\\", "\\"));
    }

    /** Runs a command in a folder and returns its standard output. */
    private static String run(File folder, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(folder)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command[0] + " failed with exit code " + process.exitValue());
        }
        return output;
    }
}
