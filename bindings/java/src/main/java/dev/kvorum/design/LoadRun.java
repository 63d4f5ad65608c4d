// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;
import java.util.Optional;

/**
 * A design's latency, errors and cost under its workload. They come from a queueing model, not from a
 * measurement.
 */
public final class LoadRun extends DesignRecord {
    LoadRun(Object json) {
        super(json);
    }

    /**
     * The averages and percentiles of the whole run.
     *
     * @return the value
     */
    public LoadMetrics overall() {
        return new LoadMetrics(field("overall"));
    }

    /**
     * The same figures for the last sixth of the run, which shows the state that the system settles in after its
     * events.
     *
     * @return the value
     */
    public LoadMetrics settled() {
        return new LoadMetrics(field("settled"));
    }

    /**
     * The same figures for consecutive windows of equal length.
     *
     * @return the value
     */
    public List<LoadMetrics> timeline() {
        return toList(field("timeline"), item -> new LoadMetrics(item));
    }

    /**
     * The figures of each operation that some client can send.
     *
     * @return the value
     */
    public List<OperationLoad> operations() {
        return toList(field("operations"), item -> new OperationLoad(item));
    }

    /**
     * The faults and spikes.
     *
     * @return the value
     */
    public List<TimelineEvent> events() {
        return toList(field("events"), item -> new TimelineEvent(item));
    }

    /**
     * The load on each box in each region, followed by that box's zones. Clients have no entry.
     *
     * @return the value
     */
    public List<BoxLoad> boxes() {
        return toList(field("boxes"), item -> new BoxLoad(item));
    }

    /**
     * The messages that wait for each consumer.
     *
     * @return the value
     */
    public List<BacklogLoad> backlogs() {
        return toList(field("backlogs"), item -> new BacklogLoad(item));
    }

    /**
     * The resource that runs out first.
     *
     * @return the value
     */
    public Bottleneck bottleneck() {
        return new Bottleneck(field("bottleneck"));
    }

    /**
     * The time from the first event until the errors stop. It is 0 without errors, and empty if they never stop.
     *
     * @return the value
     */
    public Optional<Double> recoverySeconds() {
        return toOptional(field("recovery_seconds"), present -> toDouble(present));
    }

    /**
     * If a region with asynchronous replication failed, the acknowledged writes that no other region had received.
     *
     * @return the value
     */
    public Optional<Double> unreplicatedWrites() {
        return toOptional(field("unreplicated_writes"), present -> toDouble(present));
    }

    /**
     * The average number of messages to and from replicas, before any event.
     *
     * @return the value
     */
    public double messagesPerRequest() {
        return toDouble(field("messages_per_request"));
    }

    /**
     * The monthly cost.
     *
     * @return the value
     */
    public MonthlyCost cost() {
        return new MonthlyCost(field("cost"));
    }

    /**
     * Further findings, and what the figures leave out.
     *
     * @return the value
     */
    public List<String> notes() {
        return toList(field("notes"), item -> (String) item);
    }

    /**
     * Whether, in the last sixth of the run, a backlog grows or a box other than a cache can't keep up.
     *
     * @return the value
     */
    public boolean isOverloaded() {
        return (Boolean) field("is_overloaded");
    }

    /**
     * The main findings, one per line.
     *
     * @return the value
     */
    public String description() {
        return (String) field("description");
    }

    /**
     * The charts of the run, as an SVG document.
     *
     * @return the value
     */
    public String svg() {
        return (String) field("svg");
    }
}
