package dev.kvorum.design;

import java.util.List;
import java.util.stream.Collectors;

/** The results of checking a design's claims or requirements. */
public final class CheckReport {

    private final Design design;
    private final List<ClaimResult> results;

    CheckReport(Design design, Object json) {
        this.design = design;
        this.results = DesignRecord.toList(json, ClaimResult::new);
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
