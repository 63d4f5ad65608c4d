package dev.kvorum.design;

import dev.kvorum.internal.DesignProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A system design: boxes, the arrows between them, a workload and some claims.
 *
 * <pre>{@code
 * Design design = Design.example("cache-aside").withSetting("db", "nodes", 6);
 * System.out.println(design.runLoad().cost().totalUsd());
 * design.check("durable").assertPassed();
 * }</pre>
 *
 * <p>A design is immutable, so each {@code with} method returns a new one, and threads can share it. Kinds and settings
 * are those of a design file. A value is text such as {@code "50k"}, a number, a boolean or a {@code Duration}, and null
 * restores the default. An unfinished design is allowed, so a wrong setting causes an {@link
 * dev.kvorum.InvalidArgumentException} only when the design runs. Interrupting the thread stops any call.
 */
public final class Design {

    private final DesignContents contents;

    /** The text of the catalog, or null for the built-in one. */
    private final String catalog;

    /** The drawing as its author wrote it, with its notes and other diagrams, or null once the design has changed. */
    private final String source;

    private Design(Object contents, String catalog, String source) {
        this.source = source;
        this.contents = new DesignContents(contents);
        this.catalog = catalog;
    }

    /**
     * Returns a design without any boxes.
     *
     * @return the design
     */
    public static Design empty() {
        return parse("");
    }

    /**
     * Parses a design.
     *
     * @param text a design file, a Mermaid flowchart or an Excalidraw drawing
     * @return the design
     */
    public static Design parse(String text) {
        return new Design(DesignProcess.call(Map.of("call", "parse", "text", text)), null, text);
    }

    /**
     * Reads a file in any format that {@link #parse} accepts.
     *
     * @param file the file
     * @return the design
     * @throws IOException if the file can't be read
     */
    public static Design load(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    /**
     * Returns one of the whiteboard's examples. The error for a wrong name lists them.
     *
     * @param name a name such as {@code cache-aside}
     * @return the design
     */
    public static Design example(String name) {
        return new Design(DesignProcess.call(Map.of("call", "example", "name", name)), null, null);
    }

    /**
     * Returns the boxes, arrows, operations, attributes, tables, claims and settings.
     *
     * @return the contents
     */
    public DesignContents contents() {
        return contents;
    }

    /**
     * Adds a box, or changes its kind.
     *
     * @param id the box's ID
     * @param kind a kind such as {@code cache} or {@code raft}
     * @return the changed design
     */
    public Design withBox(String id, String kind) {
        return withBox(id, kind, Map.of());
    }

    /**
     * Adds or changes a box.
     *
     * @param id the box's ID
     * @param kind a kind such as {@code cache} or {@code raft}
     * @param settings the settings to change
     * @return the changed design
     */
    public Design withBox(String id, String kind, Map<String, ?> settings) {
        Map<String, String> texts = SettingText.format(settings);
        texts.put("kind", Objects.requireNonNull(kind, "kind"));
        return edit(Map.of("edit", "box", "id", id, "settings", texts));
    }

    /**
     * Changes one setting of an existing box.
     *
     * @param id the box's ID
     * @param name a setting such as {@code nodes}
     * @param value the new value, or null for the default
     * @return the changed design
     */
    public Design withSetting(String id, String name, Object value) {
        Map<String, String> texts = SettingText.format(Collections.singletonMap(name, value));
        return edit(Map.of("edit", "box", "id", id, "settings", texts));
    }

    /**
     * Removes a box and its arrows.
     *
     * @param id the box's ID
     * @return the changed design
     */
    public Design withoutBox(String id) {
        return edit(Map.of("edit", "remove_box", "id", id));
    }

    /**
     * Returns the parts of a store, whether or not its box lists them.
     *
     * @param store the store's ID
     * @return the parts
     */
    public List<StorePart> parts(String store) {
        return DesignRecord.toList(call("parts", Map.of("id", store)), StorePart::new);
    }

    /**
     * Adds parts to a store. It keeps its other parts, except those that a new one replaces. To start from a hash map
     * in memory, give the box the setting {@code parts} with an empty list.
     *
     * @param store the store's ID
     * @param parts the parts in any usual wording, such as {@code commit log}
     * @return the changed design
     * @throws dev.kvorum.InvalidArgumentException if a part is unknown, or another one excludes it
     */
    public Design withParts(String store, String... parts) {
        return withParts(store, List.of(parts));
    }

    /**
     * Adds a list of parts to a store, as in {@code withParts("db", other.parts("db"))}. It copies no settings.
     *
     * @param store the store's ID
     * @param parts the parts, each of which is a name or a {@link StorePart}
     * @return the changed design
     * @throws dev.kvorum.InvalidArgumentException if a part is unknown, or another one excludes it
     */
    public Design withParts(String store, Collection<?> parts) {
        return edit(Map.of("edit", "add_parts", "id", store, "parts", SettingText.partNames(parts)));
    }

    /**
     * Removes parts and their settings from a store.
     *
     * @param store the store's ID
     * @param parts the parts in any usual wording
     * @return the changed design
     * @throws dev.kvorum.InvalidArgumentException if the store doesn't have one of them
     */
    public Design withoutParts(String store, String... parts) {
        return withoutParts(store, List.of(parts));
    }

    /**
     * Removes a list of parts and their settings from a store.
     *
     * @param store the store's ID
     * @param parts the parts, each of which is a name or a {@link StorePart}
     * @return the changed design
     * @throws dev.kvorum.InvalidArgumentException if the store doesn't have one of them
     */
    public Design withoutParts(String store, Collection<?> parts) {
        return edit(Map.of("edit", "remove_parts", "id", store, "parts", SettingText.partNames(parts)));
    }

    /**
     * Adds an arrow from each box to the next, unless there is one already.
     *
     * @param path the IDs of two or more boxes
     * @return the changed design
     */
    public Design withArrows(String... path) {
        return withArrows(List.of(path), Map.of());
    }

    /**
     * Adds or changes the arrow from each box to the next.
     *
     * @param path the IDs of two or more boxes
     * @param settings the settings to change, such as {@code retries} or {@code async}
     * @return the changed design
     */
    public Design withArrows(List<String> path, Map<String, ?> settings) {
        return edit(Map.of("edit", "arrows", "path", path, "settings", SettingText.format(settings)));
    }

    /**
     * Removes every arrow from one box to another.
     *
     * @param source the ID of the box where the arrow starts
     * @param target the ID of the box that it points to
     * @return the changed design
     */
    public Design withoutArrow(String source, String target) {
        return edit(Map.of("edit", "remove_arrow", "source", source, "target", target));
    }

    /**
     * Adds or changes an operation. Your operations replace {@code get} and {@code put}.
     *
     * @param name the operation's name
     * @param settings the settings to change, such as {@code kind}
     * @return the changed design
     */
    public Design withOperation(String name, Map<String, ?> settings) {
        return edit(Map.of("edit", "operation", "name", name, "settings", SettingText.format(settings)));
    }

    /**
     * Adds or changes an attribute that keys can use.
     *
     * @param name the attribute's name
     * @param settings the settings to change, such as {@code values} or {@code grows}
     * @return the changed design
     */
    public Design withAttribute(String name, Map<String, ?> settings) {
        return edit(Map.of("edit", "attribute", "name", name, "settings", SettingText.format(settings)));
    }

    /**
     * Adds or changes a table.
     *
     * @param name the table's name
     * @param settings the settings to change, such as {@code holds}, {@code store} and the list {@code partition}
     * @return the changed design
     */
    public Design withTable(String name, Map<String, ?> settings) {
        return edit(Map.of("edit", "table", "name", name, "settings", SettingText.format(settings)));
    }

    /**
     * Removes a table.
     *
     * @param name the table's name
     * @return the changed design
     */
    public Design withoutTable(String name) {
        return edit(Map.of("edit", "remove_table", "name", name));
    }

    /**
     * Changes the traffic.
     *
     * @param settings the settings to change, such as {@code rate} or {@code reads}
     * @return the changed design
     */
    public Design withWorkload(Map<String, ?> settings) {
        return edit(Map.of("edit", "workload", "settings", SettingText.format(settings)));
    }

    /**
     * Changes the regions.
     *
     * @param settings the settings to change, such as {@code count}
     * @return the changed design
     */
    public Design withRegions(Map<String, ?> settings) {
        return edit(Map.of("edit", "regions", "settings", SettingText.format(settings)));
    }

    /**
     * Replaces the faults and spikes of the load run.
     *
     * @param events events such as {@code 10s..20s: fail zone 1}
     * @return the changed design
     */
    public Design withEvents(String... events) {
        return edit(Map.of("edit", "events", "events", List.of(events)));
    }

    /**
     * Replaces the claims.
     *
     * @param claims claims such as {@code durable} or {@code p99 get under 10ms}
     * @return the changed design
     */
    public Design withClaims(String... claims) {
        return edit(Map.of("edit", "claims", "claims", List.of(claims)));
    }

    /**
     * Makes the design an answer to an interview scenario, which has its own requirements.
     *
     * @param scenario an ID such as {@code kv}
     * @return the changed design
     */
    public Design withScenario(String scenario) {
        return edit(Map.of("edit", "scenario", "id", scenario));
    }

    /**
     * Applies the fix that a check of this design found.
     *
     * @param result a result that has a fix
     * @return the changed design
     */
    public Design withFix(ClaimResult result) {
        Map<String, Object> edit = new HashMap<>(Map.of("edit", "fix"));
        result.fix().ifPresent(fix -> edit.put("fix", fix.toMap()));
        return edit(edit);
    }

    /**
     * Uses your own hardware and prices.
     *
     * @param text a catalog in the format of {@code kvorum estimate --print-catalog}
     * @return the changed design
     */
    public Design withCatalog(String text) {
        return new Design(contents.toMap(), Objects.requireNonNull(text, "text"), source);
    }

    /**
     * Runs the workload and its events through the load model.
     *
     * @return the latency, errors and cost
     */
    public LoadRun runLoad() {
        return new LoadRun(call("run_load", Map.of()));
    }

    /**
     * Searches for a counterexample to each claim. A failed claim throws nothing, so a test must call {@link
     * CheckReport#assertPassed}.
     *
     * @param claims the claims to check, or none for the design's own
     * @return the results
     */
    public CheckReport check(String... claims) {
        Design design = claims.length == 0 ? this : withClaims(claims);
        return new CheckReport(design, Map.of("results", design.call("check_claims", Map.of())));
    }

    /**
     * Checks what {@code kvorum design --requirements} checks. The results are the scenario's requirements, with its
     * load and the built-in prices. Without a scenario, they are those of a store that lists its parts. The report also
     * has such a store's trade-offs and figures, which don't affect whether it passes.
     *
     * @return the results
     */
    public CheckReport checkRequirements() {
        return checkRequirements(0);
    }

    /**
     * Checks the scenario's requirements after the interviewer has changed them.
     *
     * @param twists the number of the scenario's twists to apply
     * @return the results
     */
    public CheckReport checkRequirements(int twists) {
        return new CheckReport(this, (Map<?, ?>) call("report_requirements", Map.of("twists", twists)));
    }

    /**
     * Returns the questions of a review, with their suggested answers.
     *
     * @param answers the answers so far, as for {@link #review}
     * @return the questions, and the design that their answers give
     */
    public ReviewQuestions questions(Map<String, ?> answers) {
        return new ReviewQuestions(ask("questions", answers));
    }

    /**
     * Finds the design's worst failures. A drawing gets no findings until each
     * {@linkplain AnswerField#isRequired required} field has an answer. Any other field gets its suggested one.
     *
     * @param answers answers such as {@code Map.of("problem", "kv", "values", "db", "db.write", 2)}
     * @return the findings, the verdicts, and the stated and assumed values that they rest on
     */
    public DesignReview review(Map<String, ?> answers) {
        return new DesignReview(ask("review", answers));
    }

    /**
     * Returns the design file. A design that has been changed no longer has its file's comments.
     *
     * @return the text
     */
    public String toToml() {
        return contents.text();
    }

    /**
     * Returns a Mermaid flowchart that imports as the same design.
     *
     * @return the text
     */
    public String toMermaid() {
        return (String) call("mermaid", Map.of());
    }

    /**
     * Returns the drawing as a page that works offline.
     *
     * @return the HTML
     */
    public String toHtml() {
        return renderPage(List.of());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Design that && toToml().equals(that.toToml()) && Objects.equals(catalog, that.catalog);
    }

    @Override
    public int hashCode() {
        return toToml().hashCode();
    }

    @Override
    public String toString() {
        return toToml();
    }

    String renderPage(List<ClaimResult> results) {
        List<?> fields = results.stream().map(ClaimResult::toMap).toList();
        return (String) call("page", Map.of("results", fields));
    }

    private Object ask(String name, Map<String, ?> answers) {
        Map<String, String> given = SettingText.format(answers);
        given.values().removeIf(Objects::isNull);
        return call(name, Map.of("text", source == null || source.isBlank() ? toToml() : source, "answers", given));
    }

    private Design edit(Map<String, ?> edit) {
        return new Design(call("edit", edit), catalog, null);
    }

    private Object call(String name, Map<String, ?> arguments) {
        Map<String, Object> request = new HashMap<>(arguments);
        request.put("call", name);
        request.putIfAbsent("text", toToml());
        request.put("catalog", catalog);
        return DesignProcess.call(request);
    }
}
