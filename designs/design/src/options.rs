//! Every setting of a design. Times are in seconds and sizes in bytes, and a limit that is `off` is infinite.

use crate::drawing::WrittenSettings;
use crate::setting::OptionRange::{
    self, Bytes, Choice, Fraction, Integer, Number, Rate, Text, Time,
};
use crate::setting::{FromOption, ModelRun, OptionSpec, choices, options};

const SWITCH: OptionRange = Choice(&["off", "on"]);
const FAILURE: OptionRange = Choice(&["closed", "open"]);
const DURABILITY: OptionRange = Choice(&["synced", "memory"]);
const CONFLICTS: OptionRange = Choice(&[
    "siblings", "lww", "lww-wall", "merge", "orset", "map", "counter", "gcounter", "register",
    "cas",
]);

choices! {
    BehaviorKind {
        Client = "client", Balancer = "balancer", Service = "service", Limiter = "limiter",
        Cache = "cache", Queue = "queue", Worker = "worker", Store = "store"
    }
    OperationEffect { Read = "read", Put = "put", Add = "add", Delete = "delete", Count = "count", Take = "take" }
    BalancerRole { Proxy = "proxy", Dns = "dns", Map = "map" }
    CachingPolicy { Aside = "aside", Through = "through", Behind = "behind" }
    StoreArchitecture { Leaderless = "leaderless", Raft = "raft", Primary = "primary" }
    StoreLayout { Standby = "standby", Consensus = "consensus", ActiveActive = "active-active" }
    StoreCompaction { Leveled = "leveled", Tiered = "tiered", Off = "off" }
    StoreReadRepair { Off = "off", Background = "on", Blocking = "blocking" }
    ManagedStore { None = "off", DynamoDb = "dynamodb", Objects = "objects" }
}

options! {
    /// The `[workload]` section.
    WorkloadOptions {
        rate: f64 = "rate", "50k", Rate("1", "1000M"), [Load], "The number of requests per second at the peak.";
        reads: f64 = "reads", "90%", Fraction("0%", "100%"), [Load], "The fraction of requests that are reads.";
        value_bytes: f64 = "size", "1KB", Bytes("1B", "100MB"), [Load], "The size of one item.";
        keys: f64 = "keys", "100M", Integer("2", "100T"), [Load], "The number of stored items.";
        skew: f64 = "skew", "0.8", Number("0", "3"), [Load],
            "The Zipf exponent of the keys' popularity. With 0, all keys are equally popular.";
        hot_key: f64 = "hotkey", "0%", Fraction("0%", "99%"), [Load],
            "An additional fraction of the requests that go to the most popular key.";
        fan_out: f64 = "fanout", "1", Integer("1", "200"), [Load],
            "The number of keys that one read fetches in parallel. It waits for all of them.";
        peak: f64 = "peak", "1", Number("1", "1,000"), [Load],
            "The ratio of peak traffic to average traffic. Usage is billed at the average.";
        duration: f64 = "duration", "60s", Time("5s", "10m"), [Load], "The length of the run.";
        seed: usize = "seed", "0", Integer("0", "1000M"), [Load], "The seed for the sampled requests.";
    }

    /// The `[regions]` section.
    RegionOptions {
        count: usize = "count", "1", Integer("1", "5"), [Load, Search], "The number of regions. Users are spread evenly over them.";
        failover: f64 = "failover", "10s", Time("0", "1h"), [Load, Search],
            "How long it takes to detect a failed region and redirect its users.";
    }

    /// An entry of the `[operations]` section.
    OperationOptions {
        effect: OperationEffect = "kind", "put", Choice(OperationEffect::WORDS), [Load, Search],
            "Whether the operation reads, overwrites, adds to a set, deletes, increments, or takes a lock.";
        weight: f64 = "weight", "1", Number("0", "1M"), [Load], "The operation's rate, relative to the other reads or writes.";
    }

    /// The settings that every box has.
    CommonOptions {
        label: String = "label", "", Text, [], "The name to show instead of the box's ID.";
        operations: String = "operations", "all", Text, [Load, Search], "The operations that the box handles: reads, writes or their names.";
        holds: String = "holds", "auto", Text, [Load, Search], "The data that the box has or serves: its names, all, or other for a box off the request path.";
        region: Option<usize> = "region", "all", Integer("1", "5"), [Load, Search], "The only region that has the box, counted from 1.";
        zone: Option<usize> = "zone", "all", Integer("1", "9"), [Load, Search], "The only zone that has the box, counted from 1.";
        zones: usize = "zones", "3", Integer("1", "9"), [Load, Search], "The number of availability zones that the box is spread over.";
        idempotent: bool = "idempotent", "off", SWITCH, [Search],
            "Whether writes from this box onward carry the client's idempotency key, so that a repeated one has no effect.";
    }

    /// The machines of every box except a client.
    MachineOptions {
        nodes: usize = "nodes", "3", Integer("1", "10,000"), [Load, Search],
            "The number of machines in each region, or auto to follow the load. A store has 9 by default, and a service, limiter or worker has 12.";
        hardware: String = "hardware", "default", Text, [Load], "The machines' hardware profile.";
        queue: f64 = "queue", "2s", Time("1ms", "60s"), [Load],
            "The longest wait in a machine's queue. Further requests are rejected, so a short queue sheds load.";
        paused: f64 = "paused", "0%", Fraction("0%", "10%"), [Load],
            "The fraction of the time that a machine is paused, for example by garbage collection.";
        pause: f64 = "pause", "100ms", Time("1ms", "10s"), [Load], "The length of one pause.";
    }

    /// How a caller uses an arrow. On a box, these are the defaults for the arrows that leave it.
    CallOptions {
        timeout: f64 = "timeout", "1s", Time("1ms", "60s"), [Load, Search], "How long the caller waits for one attempt.";
        retries: usize = "retries", "0", Integer("0", "10"), [Load, Search], "How many times the caller retries a failed request.";
        backoff: f64 = "backoff", "0", Time("0", "60s"), [Load, Search], "The delay before the first retry. It doubles with each retry.";
        jitter: bool = "jitter", "off", SWITCH, [Load], "Whether the caller waits for a random part of the backoff delay.";
        retry_budget: f64 = "budget", "off", Fraction("0%", "100%"), [Load],
            "The retry budget, which limits retries to this fraction of the new requests to each destination.";
        hedge: f64 = "hedge", "off", Time("0", "60s"), [Load], "How long a read waits before it is also sent to another replica.";
    }

    /// The other settings of an arrow.
    ArrowOptions {
        label: String = "label", "", Text, [], "The arrow's text. If it only names operations, the arrow carries only those.";
        operations: String = "operations", "auto", Text, [Load, Search], "The operations that the arrow carries: all, none, reads, writes or their names.";
        is_async: bool = "async", "off", SWITCH, [Load, Search], "Whether the caller continues without waiting for the result.";
        is_reply: bool = "reply", "off", SWITCH, [Load, Search], "Whether the arrow only shows a reply.";
        fan_out: f64 = "fanout", "1", Number("0.000001", "1M"), [Load],
            "The average number of calls per request in the load run. If the caller chooses one arrow, this is its weight.";
        read_level: String = "read", "default", Text, [Load, Search], "The consistency level of reads, in place of the store's.";
        write_level: String = "write", "default", Text, [Load, Search], "The consistency level of writes, in place of the store's.";
    }

    /// The settings of a client.
    ClientOptions {
        weight: f64 = "weight", "1", Number("0.000001", "1M"), [Load],
            "The client's rate, relative to the other clients that send the same operation.";
    }

    /// The settings of a balancer.
    BalancerOptions {
        role: BalancerRole = "role", "proxy", Choice(BalancerRole::WORDS), [Load, Search],
            "Whether requests pass through the box, or callers only fetch addresses or a partition map from it.";
        health_check: f64 = "healthcheck", "2s", Time("10ms", "10m"), [Load, Search],
            "The interval between health checks. A server gets no requests after it misses two.";
        refresh: f64 = "refresh", "5s", Time("10ms", "1h"), [Load, Search], "How often a caller fetches the addresses or the partition map.";
        sticky: bool = "sticky", "off", SWITCH, [Search], "Whether each user stays with one server while it is up.";
    }

    /// The settings of a service.
    ServiceOptions {
        calls_one: bool = "calls", "all", Choice(&["all", "one"]), [Load, Search],
            "Whether a request goes to all of the services behind this one, or to one of them.";
        coordinates: bool = "coordinates", "off", SWITCH, [Load],
            "Whether the service contacts a store's replicas itself, instead of going through a store node.";
        nodes_max: Option<usize> = "autoscale", "off", Integer("1", "10,000"), [Load], "The most machines that autoscaling may run.";
        startup: f64 = "startup", "30s", Time("0", "1h"), [Load], "How long a new machine takes to start.";
        time: f64 = "time", "0", Time("0", "1h"), [Load], "How long a request takes, apart from its calls and its processor time.";
        concurrency: f64 = "concurrency", "10,000", Integer("1", "10M"), [Load], "The most requests that one machine handles at once.";
    }

    /// The settings of a limiter.
    LimiterOptions {
        limit: f64 = "limit", "100k", Rate("1", "1000M"), [Load], "The number of requests to admit per second.";
        is_local: bool = "counters", "shared", Choice(&["shared", "local"]), [Load, Search],
            "Whether all instances share one count, or each admits the whole limit by itself.";
        fails_open: bool = "failure", "closed", FAILURE, [Load, Search],
            "Whether requests are rejected (closed) or admitted (open) while the count is unavailable.";
    }

    /// The settings of a cache.
    CacheOptions {
        policy: CachingPolicy = "policy", "aside", Choice(CachingPolicy::WORDS), [Load, Search],
            "Whether only reads fill the cache (aside), writes do too (through), or it acknowledges writes and stores them later (behind).";
        is_local: bool = "scope", "shared", Choice(&["shared", "local"]), [Load, Search],
            "Whether the cache has its own machines, or each calling server has a separate one in its memory.";
        capacity: f64 = "capacity", "off", Integer("1", "100T"), [Load], "The maximum number of cached items. Memory also limits it.";
        ttl: f64 = "ttl", "off", Time("1ms", "365d"), [Load, Search], "How long an item stays in the cache.";
        invalidate: bool = "invalidate", "on", SWITCH, [Load, Search], "Whether a write removes its key from a cache-aside cache.";
        leases: bool = "leases", "off", SWITCH, [Load, Search], "Whether storing a value needs a lease, which any other write revokes.";
        coalesce: bool = "coalesce", "off", SWITCH, [Load], "Whether concurrent misses for a key share one read from the store.";
        hot_copies: usize = "hotcopies", "1", Integer("1", "10,000"), [Load], "The number of nodes that serve the most popular key.";
        fails_open: bool = "failure", "closed", FAILURE, [Load, Search],
            "Whether a write fails (closed) or succeeds (open) if it can't reach a cache that is running.";
    }

    /// The settings of a queue.
    QueueOptions {
        is_unordered: bool = "ordering", "key", Choice(&["key", "none"]), [Load, Search],
            "Whether the messages of one key are processed one at a time and in order.";
        is_in_memory: bool = "durability", "synced", DURABILITY, [Load, Search],
            "Whether a message is on a majority of disks when it is acknowledged, or only in one broker's memory.";
        capacity: f64 = "capacity", "1000M", Integer("1", "100T"), [Load], "The number of waiting messages at which new ones are rejected.";
        partitions: Option<usize> = "partitions", "off", Integer("1", "1M"), [Load], "The number of partitions. Each feeds one machine of a consumer.";
        retention: f64 = "retention", "off", Time("1s", "365d"), [Load], "How long a message can wait before it is lost.";
    }

    /// The settings of a worker.
    WorkerOptions {
        acknowledges_first: bool = "ack", "after", Choice(&["after", "before"]), [Load, Search],
            "Whether the worker acknowledges a message after or before it processes it.";
        batch: f64 = "batch", "1", Integer("1", "1M"), [Load], "The number of messages that the worker collects, to merge those with equal keys.";
        time: f64 = "time", "0", Time("0", "1h"), [Load], "How long a message takes, apart from its calls and its processor time.";
        concurrency: f64 = "concurrency", "10,000", Integer("1", "10M"), [Load], "The most messages that one machine handles at once.";
    }

    /// The settings of a store.
    StoreOptions {
        architecture: StoreArchitecture = "architecture", "leaderless", Choice(StoreArchitecture::WORDS), [Load, Search],
            "How the store replicates its data.";
        replication: usize = "replication", "3", Integer("1", "16"), [Load, Search], "The number of replicas of each key. More than 9 need a primary.";
        read_level: String = "read", "default", Text, [Load, Search],
            "Which replicas serve a read: leader, lease or replica if there are leaders, and otherwise a number, quorum or all.";
        write_level: String = "write", "default", Text, [Load, Search],
            "How many replicas must store a write: a number, quorum or all. The default is 1 for a primary, and otherwise quorum.";
        partitions: usize = "partitions", "1024", Integer("1", "1M"), [Load, Script], "The number of partitions. A leaderless store has them only with placement = \"partitions\".";
        election: f64 = "election", "500ms", Time("10ms", "60s"), [Load, Search], "The election timeout.";
        lease_reads: bool = "leasereads", "off", SWITCH, [Load, Search], "Whether a Raft leader serves reads without contacting its followers.";
        min_replicas: usize = "minreplicas", "0", Integer("0", "8"), [Load, Search], "The number of connected replicas that a primary needs.";
        sloppy: bool = "sloppy", "off", SWITCH, [Load, Search], "Whether fallback nodes count toward the read and write quorums.";
        conflict: Option<String> = "conflict", "auto", CONFLICTS, [Load, Search],
            "How a leaderless store resolves concurrent writes. By default, values have siblings and counts are CRDTs.";
        is_in_memory: bool = "durability", "synced", DURABILITY, [Load, Search], "Whether the data is on disk, or only in memory.";
        ttl: f64 = "ttl", "off", Time("1ms", "3650d"), [Search], "How long a value lasts.";
        managed: ManagedStore = "managed", "off", Choice(ManagedStore::WORDS), [Load],
            "The cloud service whose limits and prices apply, in place of machines.";
        value_bytes: Option<f64> = "size", "auto", Bytes("1B", "100MB"), [Load], "The size of one item, if it isn't the workload's.";
        keys: Option<f64> = "keys", "auto", Integer("2", "100T"), [Load], "The number of items, if it isn't the workload's.";
        disk_bytes: Option<f64> = "disk", "auto", Bytes("1GB", "1000TB"), [Load],
            "The size of each node's network disk, in place of the hardware profile's.";
        disk_rate: Option<f64> = "diskrate", "auto", Bytes("1MB/s", "100GB/s"), [Load],
            "The provisioned throughput of that disk.";
        disk_iops: Option<f64> = "iops", "auto", Integer("1", "10M"), [Load],
            "The provisioned random reads per second of that disk.";
        zone_reads: bool = "zonereads", "off", SWITCH, [Load],
            "Whether a read that any replica may serve prefers the one in its own zone.";
        virtual_nodes: Option<usize> = "vnodes", "auto", Integer("1", "1024"), [Load, Script],
            "The number of random virtual nodes per node. Without it, the load run spreads the keys evenly.";
        hot_split: usize = "hotsplit", "1", Integer("1", "100"), [Load, Search],
            "The number of keys that the most popular key is split into. A write goes to one, and a read fetches all.";
        layout: StoreLayout = "layout", "standby", Choice(StoreLayout::WORDS), [Load, Search],
            "Whether the first region replicates to standbys, each Raft group spans the regions, or every region accepts writes.";
        region_lag: f64 = "lag", "1s", Time("0", "1h"), [Load, Search],
            "How far replication between regions is behind, in addition to the network delay.";
        fencing: bool = "fencing", "off", SWITCH, [Search],
            "Whether fencing tokens reject the writes of a lock's earlier holder, or of a worker that another one has replaced.";
        is_versioned: bool = "versioned", "off", SWITCH, [Search],
            "Whether a write from an ordered queue or a change stream carries its position there, so that the store can skip an older one.";
        refresh: f64 = "refresh", "0", Time("0", "1h"), [Search], "How long a write takes to become visible to reads, as in a search index.";
        split: usize = "split", "1", Integer("1", "100"), [Load, Search], "The number of keys that a set or a counter is split across.";
        is_ranged: bool = "partitioning", "hash", Choice(&["hash", "range"]), [Load, Script],
            "Whether keys are partitioned by hash or by range. A range keeps the keys of a split item together.";
        placement: String = "placement", "ring", Choice(&["ring", "allocated", "partitions", "slots", "modulo", "rendezvous", "jump"]), [Script],
            "How a leaderless store maps keys to nodes.";
        has_one_writer: bool = "writers", "any", Choice(&["any", "one"]), [Script], "Whether any node coordinates the writes of a hot item, or only one.";
        purges_by_age: bool = "purge", "safe", Choice(&["safe", "grace"]), [Script],
            "Whether a tombstone is purged once every replica has it (safe), or as soon as its grace period ends.";
        grace: f64 = "grace", "60s", Time("0", "10d"), [Script], "The minimum age of a tombstone before it is purged. A hint expires at this age, but with a safe purge it lasts at least three hours, and a fallback node keeps it until it is delivered.";

        has_wal: bool = "wal", "on", SWITCH, [Load, Search, Script], "Whether a node appends each write to a write-ahead log before it acknowledges it.";
        fsync_interval: f64 = "fsync", "0", Time("0", "1m"), [Search, Script],
            "The interval between the fsyncs of a leaderless node's log. With 0, each write waits for one.";
        has_sstables: bool = "sstables", "on", SWITCH, [Load, Script], "Whether a node flushes its memtable to SSTables. Without them, the data must fit in memory.";
        compaction: StoreCompaction = "compaction", "leveled", Choice(StoreCompaction::WORDS), [Load, Script], "How a node merges its SSTables.";
        has_bloom: bool = "bloom", "on", SWITCH, [Load, Script], "Whether each SSTable has a Bloom filter.";
        has_tombstones: bool = "tombstones", "on", SWITCH, [Search, Script], "Whether a delete in a leaderless store leaves a tombstone.";
        evicts: bool = "eviction", "off", Choice(&["off", "lru"]), [Load, Script],
            "Whether a node without SSTables evicts keys when its memory is full, instead of rejecting writes.";
        is_partitioned: bool = "partitioned", "on", SWITCH, [Load, Script],
            "Whether the keys are divided among the nodes. If not, the store has one node for each replica.";
        has_partition_map: bool = "partitionmap", "off", SWITCH, [Load, Script], "Whether callers cache a partition map, and go straight to a replica.";
        has_splitting: bool = "splitting", "on", SWITCH, [Script], "Whether a Raft partition splits when it grows too large.";
        is_zone_aware: bool = "zoneaware", "on", SWITCH, [Load, Search, Script], "Whether a key's replicas are placed in different zones.";
        has_even_zones: bool = "evenzones", "on", SWITCH, [Search, Script],
            "Whether a leaderless store spreads replicas evenly over the zones. If not, each zone gets one, and the others can be anywhere.";
        fails_fast: bool = "failfast", "off", SWITCH, [Script],
            "Whether a strict quorum rejects a request at once if gossip says that too few replicas are up.";
        has_gossip: bool = "gossip", "on", SWITCH, [Load, Script], "Whether the nodes of a leaderless store gossip about which of them are down.";
        has_hints: bool = "hints", "on", SWITCH, [Script], "Whether a leaderless store keeps hints for a replica that is down.";
        read_repair: StoreReadRepair = "readrepair", "on", Choice(StoreReadRepair::WORDS), [Search, Script],
            "Whether a read in a leaderless store updates the stale replicas that it finds: in the background (on), or before it returns (blocking).";
        has_anti_entropy: bool = "antientropy", "on", SWITCH, [Script], "Whether leaderless replicas compare Merkle trees and repair the differences.";

        has_transactions: bool = "transactions", "off", SWITCH, [Load, Script], "Whether the store has transactions across partitions.";
        recovery: bool = "transactions.recovery", "on", SWITCH, [Script],
            "Whether a standby finishes the transactions of a coordinator that has crashed.";
        transaction_fraction: f64 = "transactions.fraction", "10%", Fraction("0%", "100%"), [Load],
            "The fraction of the writes that are part of a transaction.";
        transaction_keys: f64 = "transactions.keys", "2", Integer("2", "100"), [Load], "The number of keys that one transaction writes.";

        has_stream: bool = "stream", "off", SWITCH, [Load, Script], "Whether the store keeps its change stream for later readers.";
        retention: f64 = "stream.retention", "24h", Time("1s", "7d"), [Load, Script], "How long the change stream keeps a record.";

        has_index: bool = "index", "off", SWITCH, [Load, Script], "Whether the store has a secondary index.";
        local_index: bool = "index.scope", "global", Choice(&["global", "local"]), [Load, Script],
            "Whether the index is partitioned by value and fed by the change stream, or each partition indexes its own keys.";
        queries: f64 = "index.queries", "1%", Fraction("0%", "100%"), [Load],
            "The rate of index queries, as a fraction of the reads and in addition to them.";

        has_blobs: bool = "blobs", "off", SWITCH, [Load, Script], "Whether the store also holds large values, in chunks.";
        manifest_first: bool = "blobs.manifest", "last", Choice(&["last", "first"]), [Script],
            "Whether an upload writes new chunks and then the manifest, or writes the manifest and then overwrites the chunks.";
        blob_bytes: f64 = "blobs.size", "2GB", Bytes("1MB", "1TB"), [Load], "The size of one large value.";
        blob_count: f64 = "blobs.count", "1,000", Integer("1", "1000M"), [Load], "The number of stored large values.";
        uploads: f64 = "blobs.uploads", "0.02", Rate("0", "1M"), [Load], "The number of large values written per second at the peak.";
        downloads: f64 = "blobs.downloads", "0.2", Rate("0", "1M"), [Load], "The number of large values read per second at the peak.";

        has_migration: bool = "migration", "off", SWITCH, [Load, Script], "Whether the data is moving to a new cluster.";
        dual_writes: bool = "migration.method", "stream", Choice(&["stream", "dual-writes"]), [Load, Script],
            "Whether the new cluster follows the change stream, or the application writes to both clusters.";
        backfill_rate: f64 = "migration.rate", "1,000", Rate("1", "100M"), [Load], "The number of keys that the backfill copies per second.";
    }
}

impl StoreOptions {
    /// Returns whether the setting `partitions` says how the keys are divided.
    #[must_use]
    pub fn has_fixed_partitions(&self) -> bool {
        self.architecture != StoreArchitecture::Leaderless || self.placement == "partitions"
    }

    /// Returns the names of the store's data services.
    #[must_use]
    pub fn services(&self) -> Vec<&'static str> {
        let services = [
            ("transactions", self.has_transactions),
            ("stream", self.has_stream),
            ("index", self.has_index),
            ("blobs", self.has_blobs),
            ("migration", self.has_migration),
        ];
        Vec::from_iter(services.into_iter().filter(|it| it.1).map(|it| it.0))
    }
}

/// What a box does with a request, and the settings for that.
#[derive(Clone, Debug, PartialEq)]
pub enum BoxBehavior {
    Client(ClientOptions),
    Balancer(BalancerOptions),
    Service(ServiceOptions),
    Limiter(LimiterOptions),
    Cache(CacheOptions),
    Queue(QueueOptions),
    Worker(WorkerOptions),
    Store(Box<StoreOptions>),
}

impl BehaviorKind {
    /// Returns the tables of settings that a box with this behavior accepts, starting with its own.
    #[must_use]
    pub fn tables(self) -> [&'static [OptionSpec]; 4] {
        let (machines, calls, none) = (MachineOptions::SPECS, CallOptions::SPECS, &[][..]);
        let (own, machines, calls) = match self {
            Self::Client => (ClientOptions::SPECS, none, calls),
            Self::Balancer => (BalancerOptions::SPECS, &machines[..1], calls),
            Self::Service => (ServiceOptions::SPECS, machines, calls),
            Self::Limiter => (LimiterOptions::SPECS, machines, calls),
            Self::Cache => (CacheOptions::SPECS, machines, calls),
            Self::Queue => (QueueOptions::SPECS, machines, none),
            Self::Worker => (WorkerOptions::SPECS, machines, calls),
            Self::Store => (StoreOptions::SPECS, machines, none),
        };
        [own, machines, calls, CommonOptions::SPECS]
    }

    /// Returns whether a box with this behavior holds no data, and passes a request on while its caller waits.
    pub(crate) fn forwards_requests(self) -> bool {
        matches!(self, Self::Balancer | Self::Service | Self::Limiter)
    }

    /// Returns a number of machines that carries the default workload with a zone down.
    pub(crate) fn default_nodes(self) -> usize {
        match self {
            Self::Store => 9,
            Self::Service | Self::Limiter | Self::Worker => 12,
            _ => 3,
        }
    }

    pub(crate) fn parse_options(self, written: &WrittenSettings) -> Result<BoxBehavior, String> {
        Ok(match self {
            Self::Client => BoxBehavior::Client(ClientOptions::parse(written)?),
            Self::Balancer => BoxBehavior::Balancer(BalancerOptions::parse(written)?),
            Self::Service => BoxBehavior::Service(ServiceOptions::parse(written)?),
            Self::Limiter => BoxBehavior::Limiter(LimiterOptions::parse(written)?),
            Self::Cache => BoxBehavior::Cache(CacheOptions::parse(written)?),
            Self::Queue => BoxBehavior::Queue(QueueOptions::parse(written)?),
            Self::Worker => BoxBehavior::Worker(WorkerOptions::parse(written)?),
            Self::Store => BoxBehavior::Store(Box::new(StoreOptions::parse(written)?)),
        })
    }
}
