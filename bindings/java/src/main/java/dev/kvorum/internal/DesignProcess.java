package dev.kvorum.internal;

import dev.kvorum.CallInterruptedException;
import dev.kvorum.InvalidArgumentException;
import dev.kvorum.IoException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * A child process that answers the calls of {@code dev.kvorum.design}, one at a time. The native library holds only the
 * engine, so this runs the JAR's command. The process is reused, and exits when the JVM's end of its input closes.
 */
public final class DesignProcess {

    private static final int PROCESSES_MAX = Math.max(2, Runtime.getRuntime().availableProcessors());
    private static final Semaphore PERMITS = new Semaphore(PROCESSES_MAX, true);
    private static final Deque<DesignProcess> IDLE = new ConcurrentLinkedDeque<>();

    /** A read from a pipe can't be interrupted, so these threads do it for the callers. */
    private static final ExecutorService THREADS = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "kvorum-design");
        thread.setDaemon(true);
        return thread;
    });

    private volatile Process process;
    private volatile boolean isStopped;
    private BufferedReader replies;

    private DesignProcess() {}

    /** Sends a request to an idle or new process, and returns the result. */
    public static Object call(Map<String, ?> request) {
        try {
            PERMITS.acquire();
            try {
                Map<?, ?> reply = (Map<?, ?>) Json.parse(take().await(Json.write(request)));
                if (reply.get("error") instanceof String message) {
                    throw new InvalidArgumentException(message);
                }
                return reply.get("result");
            } finally {
                PERMITS.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallInterruptedException("interrupted while a design was running");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            IoException failure =
                    new IoException("cannot run the design: " + e.getCause().getMessage());
            failure.initCause(e.getCause());
            throw failure;
        }
    }

    private static DesignProcess take() {
        for (DesignProcess idle = IDLE.poll(); idle != null; idle = IDLE.poll()) {
            if (idle.process.isAlive()) {
                return idle;
            }
        }
        return new DesignProcess();
    }

    private String await(String request) throws InterruptedException, ExecutionException {
        Future<String> pending = THREADS.submit(() -> {
            if (process == null) {
                start();
            }
            return exchange(request);
        });
        try {
            String reply = pending.get();
            IDLE.push(this);
            return reply;
        } catch (InterruptedException | ExecutionException e) {
            stop();
            throw e;
        }
    }

    private void start() {
        NativeLoader.withFile(Main.PROGRAM, NativeLoader.PLATFORM, program -> {
            try {
                process = new ProcessBuilder(program.toString(), "design-calls")
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
                replies = process.inputReader(StandardCharsets.UTF_8);
                // Any reply shows that the program has loaded, so that a temporary copy can be deleted.
                exchange("{}");
            } catch (IOException e) {
                throw new IoException(e.getMessage());
            }
        });
        // The caller may have been interrupted before there was a process to stop.
        if (isStopped) {
            stop();
        }
    }

    private void stop() {
        isStopped = true;
        if (process != null) {
            process.destroyForcibly();
        }
    }

    private String exchange(String request) throws IOException {
        process.getOutputStream().write((request + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        String reply = replies.readLine();
        if (reply == null) {
            int exitCode = process.onExit().join().exitValue();
            throw new IOException("the kvorum command ended with exit code " + exitCode + "; a retry restarts it");
        }
        return reply;
    }
}
