import dev.kvorum.design.Design;
import dev.kvorum.design.LoadRun;
import java.util.Map;

/** The Java part of bindings/benches/sweep.py. It prints the sum of the p99 latencies. */
public class Sweep {
    public static void main(String[] args) {
        Design example = Design.example("cache-aside");
        double p99Sum = 0;
        for (int nodes = 3; nodes <= 30; nodes += 3) {
            for (int rate = 10_000; rate <= 100_000; rate += 10_000) {
                LoadRun run = example.withSetting("db", "nodes", nodes)
                        .withWorkload(Map.of("rate", rate))
                        .runLoad();
                p99Sum += run.overall().p99Ms().orElse(0.0);
            }
        }
        System.out.println(p99Sum);
        // The system counts a child's CPU time only if its parent has waited for it.
        ProcessHandle.current().children().forEach(child -> {
            child.destroy();
            child.onExit().join();
        });
    }
}
