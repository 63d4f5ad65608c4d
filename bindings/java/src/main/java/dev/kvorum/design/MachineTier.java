// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

/**
 * A set of machines with the same job.
 */
public enum MachineTier {
    /**
     * The stateless servers between the clients and the store.
     */
    COORDINATOR,

    /**
     * The cache nodes.
     */
    CACHE,

    /**
     * The nodes that hold the replicas.
     */
    STORE,

    /**
     * Stateless application servers.
     */
    SERVICE,

    /**
     * The servers of a rate limiter.
     */
    LIMITER,

    /**
     * The brokers of a queue.
     */
    QUEUE,

    /**
     * The servers that process messages.
     */
    WORKER,

    /**
     * A load balancer or a directory, which has no machines of its own.
     */
    BALANCER,
}
