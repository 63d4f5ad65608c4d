import dev.kvorum.design.Design;
import dev.kvorum.design.LoadRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the cheapest design that survives a zone outage, and plots its p99 latency against load. This is the twin of
 * zone_outage.ipynb. It writes counterexample.html, outage.svg and p99.svg to the current folder.
 */
public class ZoneOutage {
    record Candidate(int zones, int nodes, Design design, LoadRun run) {
        boolean survives() {
            return !run.isOverloaded()
                    && run.settled().errorRatio() < 0.001
                    && run.settled().p99Ms().orElseThrow() < 20;
        }

        double cost() {
            return run.cost().totalUsd();
        }
    }

    public static void main(String[] args) throws IOException {
        Locale.setDefault(Locale.US);
        Design draft = Design.empty()
                .withBox("users", "client")
                .withBox("lb", "balancer", Map.of("label", "Load balancer", "healthcheck", "500ms"))
                .withBox("db", "store", Map.of("label", "Carts", "nodes", 6, "zones", 2))
                .withArrows("users", "lb", "db")
                .withWorkload(Map.of("rate", "80k", "reads", "90%", "duration", "6s"))
                .withEvents("1s: fail zone 1");
        // With three replicas in two zones, one zone holds a majority of them.
        Files.writeString(
                Path.of("counterexample.html"), draft.check("highly available").toHtml());

        List<Candidate> candidates = new ArrayList<>();
        for (int zones : List.of(2, 3)) {
            for (int nodes : List.of(3, 6, 9)) {
                Design design = draft.withSetting("db", "zones", zones).withSetting("db", "nodes", nodes);
                candidates.add(new Candidate(zones, nodes, design, design.runLoad()));
            }
        }
        Candidate best = candidates.stream()
                .filter(Candidate::survives)
                .min(Comparator.comparingDouble(Candidate::cost))
                .orElseThrow();
        System.out.printf(
                "Cheapest: %d nodes in %d zones, at $%,.0f per month%n", best.nodes(), best.zones(), best.cost());
        Files.writeString(Path.of("outage.svg"), best.run().svg());
        best.design().check("durable", "highly available").assertPassed();

        SortedMap<Integer, Double> p99Ms = new TreeMap<>();
        for (int rate = 50_000; rate <= 110_000; rate += 10_000) {
            LoadRun run = best.design().withWorkload(Map.of("rate", rate)).runLoad();
            p99Ms.put(rate, run.settled().p99Ms().orElseThrow());
            System.out.printf("%,d requests per second: p99 is %.1f ms%n", rate, p99Ms.get(rate));
        }
        Files.writeString(Path.of("p99.svg"), plot(p99Ms));
    }

    /** Draws the latencies on a logarithmic axis that starts at 1 ms. */
    static String plot(SortedMap<Integer, Double> p99Ms) {
        StringBuilder points = new StringBuilder();
        StringBuilder labels = new StringBuilder();
        p99Ms.forEach((rate, latency) -> {
            double x = 50 + 500.0 * (rate - p99Ms.firstKey()) / (p99Ms.lastKey() - p99Ms.firstKey());
            double y = 300 - 75 * Math.log10(latency);
            points.append("%.0f,%.0f ".formatted(x, y));
            labels.append("<text x='%.0f' y='%.0f'>%.1f ms</text>".formatted(x, y - 10, latency));
            labels.append("<text x='%.0f' y='320'>%,d</text>".formatted(x, rate));
        });
        return """
                <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 600 340' text-anchor='middle' font-size='13'>
                <text x='300' y='24'>p99 with a zone down, by requests per second</text>
                <path d='M20 300H580' stroke='gray'/>
                <polyline points='%s' fill='none' stroke='steelblue' stroke-width='2'/>%s</svg>
                """.formatted(points, labels);
    }
}
