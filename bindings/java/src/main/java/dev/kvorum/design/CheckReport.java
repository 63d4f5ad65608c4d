package dev.kvorum.design;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The results of checking a design's claims or requirements. */
public final class CheckReport {

    private final Design design;
    private final List<ClaimResult> results;
    private final List<ClaimResult> extraRequirements;
    private final List<ClaimResult> tradeOffs;
    private final List<StoreFigure> figures;

    CheckReport(Design design, Map<?, ?> json) {
        this.design = design;
        this.results = readList(json, "results", ClaimResult::new);
        this.extraRequirements = readList(json, "extra_requirements", ClaimResult::new);
        this.tradeOffs = readList(json, "trade_offs", ClaimResult::new);
        this.figures = readList(json, "figures", StoreFigure::new);
    }

    private static <T> List<T> readList(Map<?, ?> json, String name, Function<Object, T> read) {
        return json.containsKey(name) ? DesignRecord.toList(json.get(name), read) : List.of();
    }

    /**
     * Returns one result for each claim or requirement.
     *
     * @return the results
     */
    public List<ClaimResult> results() {
        return results;
    }

    /**
     * Returns the requirements of a store with parts that the design's scenario doesn't count.
     *
     * @return the results, which don't affect {@link #passed}
     */
    public List<ClaimResult> extraRequirements() {
        return extraRequirements;
    }

    /**
     * Returns the guarantees that a sound store with parts can give up.
     *
     * @return the results, which don't affect {@link #passed}
     */
    public List<ClaimResult> tradeOffs() {
        return tradeOffs;
    }

    /**
     * Returns the measurements of a store with parts, such as its write latency.
     *
     * @return the figures
     */
    public List<StoreFigure> figures() {
        return figures;
    }

    /**
     * Returns the results that fail or are unknown.
     *
     * @return the results
     */
    public List<ClaimResult> failures() {
        return results.stream().filter(it -> it.verdict() != ClaimVerdict.HOLDS).toList();
    }

    /**
     * Returns whether every result holds. An unknown result never passes.
     *
     * @return whether the design passed
     */
    public boolean passed() {
        return !results.isEmpty() && failures().isEmpty();
    }

    /**
     * Fails a test unless every result holds.
     *
     * @throws AssertionError with each counterexample and any fix
     */
    public void assertPassed() {
        if (!passed()) {
            String title = "The design didn't pass " + failures().size() + " of " + results.size() + " checks.";
            throw new AssertionError(title + "\n" + describe(failures()));
        }
    }

    /**
     * Returns a page that works offline, and plays each simulated counterexample on the design's drawing.
     *
     * @return the HTML
     */
    public String toHtml() {
        return design.renderPage(failures());
    }

    @Override
    public String toString() {
        return describe(results);
    }

    private static String describe(List<ClaimResult> results) {
        return results.stream().map(ClaimResult::description).collect(Collectors.joining("\n"));
    }
}
