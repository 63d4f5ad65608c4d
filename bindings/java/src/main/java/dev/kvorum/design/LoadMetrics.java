// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Optional;

/**
 * What clients experienced during some period. A latency includes all retries. Requests that timed out are
 * counted, and those that were rejected at once are not. It is empty if that leaves no requests.
 */
public final class LoadMetrics extends DesignRecord {
    LoadMetrics(Object json) {
        super(json);
    }

    /**
     * The end of the period, in seconds from the start of the run.
     *
     * @return the value
     */
    public double endSeconds() {
        return toDouble(field("end_seconds"));
    }

    /**
     * New requests per second.
     *
     * @return the value
     */
    public double offered() {
        return toDouble(field("offered"));
    }

    /**
     * Successful requests per second.
     *
     * @return the value
     */
    public double throughput() {
        return toDouble(field("throughput"));
    }

    /**
     * Retries per second.
     *
     * @return the value
     */
    public double retries() {
        return toDouble(field("retries"));
    }

    /**
     * The fraction of the finished requests that failed.
     *
     * @return the value
     */
    public double errorRatio() {
        return toDouble(field("error_ratio"));
    }

    /**
     * The part of that fraction that a limiter rejected.
     *
     * @return the value
     */
    public double limitedRatio() {
        return toDouble(field("limited_ratio"));
    }

    /**
     * The fraction of the finished reads that failed.
     *
     * @return the value
     */
    public double readErrorRatio() {
        return toDouble(field("read_error_ratio"));
    }

    /**
     * The fraction of the finished writes that failed.
     *
     * @return the value
     */
    public double writeErrorRatio() {
        return toDouble(field("write_error_ratio"));
    }

    /**
     * The mean latency, in milliseconds.
     *
     * @return the value
     */
    public Optional<Double> meanMs() {
        return toOptional(field("mean_ms"), present -> toDouble(present));
    }

    /**
     * The median latency, in milliseconds.
     *
     * @return the value
     */
    public Optional<Double> p50Ms() {
        return toOptional(field("p50_ms"), present -> toDouble(present));
    }

    /**
     * The 99th percentile of the latency, in milliseconds.
     *
     * @return the value
     */
    public Optional<Double> p99Ms() {
        return toOptional(field("p99_ms"), present -> toDouble(present));
    }

    /**
     * The 99th percentile of the reads alone, in milliseconds.
     *
     * @return the value
     */
    public Optional<Double> readP99Ms() {
        return toOptional(field("read_p99_ms"), present -> toDouble(present));
    }

    /**
     * The 99th percentile of the writes alone, in milliseconds.
     *
     * @return the value
     */
    public Optional<Double> writeP99Ms() {
        return toOptional(field("write_p99_ms"), present -> toDouble(present));
    }

    /**
     * The fraction of reads that the cache served, if there is a cache.
     *
     * @return the value
     */
    public Optional<Double> hitRatio() {
        return toOptional(field("hit_ratio"), present -> toDouble(present));
    }
}
