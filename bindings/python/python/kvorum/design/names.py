# Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
"""The names that a design can use, for editors and type checkers."""

from enum import StrEnum
from typing import TypedDict

from kvorum.design._calls import Setting


class Kind(StrEnum):
    """The kinds of box."""

    CLIENT = "client"
    PRODUCER = "producer"
    ADMINISTRATOR = "administrator"
    BALANCER = "balancer"
    DNS = "dns"
    METADATA = "metadata"
    SERVICE = "service"
    COORDINATOR = "coordinator"
    GATEWAY = "gateway"
    BOX = "box"
    LIMITER = "limiter"
    CACHE = "cache"
    LOCAL_CACHE = "local-cache"
    CDN = "cdn"
    QUEUE = "queue"
    SQS = "sqs"
    WORKER = "worker"
    AGGREGATOR = "aggregator"
    STORE = "store"
    CASSANDRA = "cassandra"
    DYNAMO = "dynamo"
    RAFT = "raft"
    ETCD = "etcd"
    ZAB = "zab"
    REDIS_CLUSTER = "redis-cluster"
    SQL = "sql"
    MONGODB = "mongodb"
    SEARCH = "search"
    DYNAMODB = "dynamodb"
    OBJECT_STORE = "object-store"
    NODE = "node"
    REPLICA = "replica"
    LEADER = "leader"
    SHARD = "shard"
    WAL = "wal"


class Claim(StrEnum):
    """The claims that need no operation, time or number."""

    DURABLE = "durable"
    AT_LEAST_ONCE = "at least once"
    EXACTLY_ONCE = "exactly once"
    ORDERED = "ordered"
    STORES_AGREE = "stores agree"
    EVENTUALLY_CONSISTENT = "eventually consistent"
    READ_YOUR_WRITES = "read-your-writes"
    MONOTONIC_READS = "monotonic reads"
    NO_STALE_READS = "no stale reads"
    LINEARIZABLE = "linearizable"
    A_DELETED_ITEM_STAYS_DELETED = "a deleted item stays deleted"
    HIGHLY_AVAILABLE = "highly available"
    NO_SINGLE_POINT_OF_FAILURE = "no single point of failure"
    ALWAYS_AVAILABLE = "always available"
    NO_SPLIT_BRAIN = "no split brain"
    MUTUAL_EXCLUSION = "mutual exclusion"
    RATE_LIMITED = "rate limited"
    A_TRANSACTION_CHANGES_ALL_OF_ITS_KEYS_OR_NONE = "a transaction changes all of its keys or none"
    THE_INDEX_CONVERGES_TO_THE_TABLE = "the index converges to the table"
    A_QUERY_FINDS_EVERY_ACKNOWLEDGED_WRITE = "a query finds every acknowledged write"
    A_LARGE_VALUE_IS_NEVER_TORN = "a large value is never torn"
    THE_NEW_CLUSTER_GETS_EVERY_ACKNOWLEDGED_WRITE = "the new cluster gets every acknowledged write"
    THE_STORE_SURVIVES_A_POWER_FAILURE = "the store survives a power failure"
    THE_STORE_HOLDS_MORE_DATA_THAN_FITS_IN_MEMORY = "the store holds more data than fits in memory"
    THE_STORE_RECLAIMS_THE_SPACE_OF_OVERWRITTEN_VALUES = "the store reclaims the space of overwritten values"
    THE_STORE_HOLDS_MORE_DATA_THAN_FITS_ON_ONE_MACHINE = "the store holds more data than fits on one machine"
    A_NEW_NODE_TAKES_ITS_SHARE_OF_THE_KEYS = "a new node takes its share of the keys"
    THE_STORE_SURVIVES_A_DEAD_DISK = "the store survives a dead disk"
    THE_STORE_SERVES_REQUESTS_WITH_A_ZONE_DOWN = "the store serves requests with a zone down"
    A_WRITE_OUTLIVES_THE_NODE_THAT_ACKNOWLEDGED_IT = "a write outlives the node that acknowledged it"
    A_READ_THAT_FOLLOWS_A_WRITE_SEES_IT = "a read that follows a write sees it"
    THE_STORE_ACCEPTS_WRITES_ON_BOTH_SIDES_OF_A_PARTITION = "the store accepts writes on both sides of a partition"
    THE_STORE_KEEPS_BOTH_OF_TWO_CONCURRENT_EDITS = "the store keeps both of two concurrent edits"
    A_FAST_CLOCK_NEVER_HIDES_A_LATER_WRITE = "a fast clock never hides a later write"
    A_REPLICA_CATCHES_UP_RIGHT_AFTER_A_SHORT_OUTAGE = "a replica catches up right after a short outage"
    A_REPLICA_CATCHES_UP_AFTER_A_LONG_OUTAGE = "a replica catches up after a long outage"
    A_REPLICA_THAT_MISSED_A_DELETE_NEVER_UNDOES_IT = "a replica that missed a delete never undoes it"
    THE_STORE_APPLIES_A_RETRIED_WRITE_ONCE = "the store applies a retried write once"


class Example(StrEnum):
    """The example designs."""

    CACHE_ASIDE = "cache-aside"
    DYNAMO_RING = "dynamo-ring"
    HASH_MAP = "hash-map"
    KEY_VALUE_STORE = "key-value-store"
    LEADER_PER_PARTITION = "leader-per-partition"
    MULTI_REGION = "multi-region"
    ONE_SERVER = "one-server"
    ORDERS = "orders"
    RATE_LIMITER = "rate-limiter"
    READ_REPLICAS = "read-replicas"
    SEARCH_INDEX = "search-index"
    URL_SHORTENER = "url-shortener"
    VIEW_COUNTER = "view-counter"


class BoxSettings(TypedDict, total=False):
    """The box settings."""

    ack: Setting
    antientropy: Setting
    architecture: Setting
    autoscale: Setting
    backoff: Setting
    batch: Setting
    blobs: Setting
    bloom: Setting
    budget: Setting
    calls: Setting
    capacity: Setting
    coalesce: Setting
    compaction: Setting
    concurrency: Setting
    conflict: Setting
    coordinates: Setting
    counters: Setting
    disk: Setting
    diskrate: Setting
    durability: Setting
    election: Setting
    evenzones: Setting
    eviction: Setting
    failfast: Setting
    failure: Setting
    fencing: Setting
    fsync: Setting
    gossip: Setting
    grace: Setting
    hardware: Setting
    healthcheck: Setting
    hedge: Setting
    hints: Setting
    holds: Setting
    hotcopies: Setting
    hotsplit: Setting
    idempotent: Setting
    index: Setting
    invalidate: Setting
    iops: Setting
    jitter: Setting
    keys: Setting
    label: Setting
    lag: Setting
    layout: Setting
    leasereads: Setting
    leases: Setting
    limit: Setting
    managed: Setting
    migration: Setting
    minreplicas: Setting
    nodes: Setting
    operations: Setting
    ordering: Setting
    partitioned: Setting
    partitioning: Setting
    partitionmap: Setting
    partitions: Setting
    parts: Setting
    pause: Setting
    paused: Setting
    placement: Setting
    policy: Setting
    purge: Setting
    queue: Setting
    read: Setting
    readrepair: Setting
    refresh: Setting
    region: Setting
    replication: Setting
    retention: Setting
    retries: Setting
    role: Setting
    scope: Setting
    size: Setting
    sloppy: Setting
    split: Setting
    splitting: Setting
    sstables: Setting
    startup: Setting
    sticky: Setting
    stream: Setting
    time: Setting
    timeout: Setting
    tombstones: Setting
    transactions: Setting
    ttl: Setting
    versioned: Setting
    vnodes: Setting
    wal: Setting
    weight: Setting
    write: Setting
    writers: Setting
    zone: Setting
    zoneaware: Setting
    zonereads: Setting
    zones: Setting


class WorkloadSettings(TypedDict, total=False):
    """The workload settings."""

    duration: Setting
    fanout: Setting
    hotkey: Setting
    keys: Setting
    peak: Setting
    rate: Setting
    reads: Setting
    seed: Setting
    size: Setting
    skew: Setting


class RegionSettings(TypedDict, total=False):
    """The region settings."""

    count: Setting
    failover: Setting


class OperationSettings(TypedDict, total=False):
    """The operation settings."""

    by: Setting
    emits: Setting
    items: Setting
    kind: Setting
    order: Setting
    rate: Setting
    reads: Setting
    size: Setting
    span: Setting
    weight: Setting
    writes: Setting


class ArrowSettings(TypedDict, total=False):
    """The arrow settings."""

    async_: Setting
    backoff: Setting
    budget: Setting
    fanout: Setting
    hedge: Setting
    jitter: Setting
    label: Setting
    operations: Setting
    read: Setting
    reply: Setting
    retries: Setting
    timeout: Setting
    write: Setting


class AttributeSettings(TypedDict, total=False):
    """The attribute settings."""

    grows: Setting
    hotkey: Setting
    skew: Setting
    values: Setting


class TableSettings(TypedDict, total=False):
    """The table settings."""

    bucket: Setting
    holds: Setting
    partition: Setting
    shards: Setting
    sort: Setting
    store: Setting
    updates: Setting
