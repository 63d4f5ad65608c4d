// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

/**
 * The names that a design can use, for an editor to complete.
 */
public final class DesignNames {
    private DesignNames() {}

    /**
     * The kinds of box.
     */
    public static final class Kind {
        /** The name "client". */
        public static final String CLIENT = "client";
        /** The name "producer". */
        public static final String PRODUCER = "producer";
        /** The name "administrator". */
        public static final String ADMINISTRATOR = "administrator";
        /** The name "balancer". */
        public static final String BALANCER = "balancer";
        /** The name "dns". */
        public static final String DNS = "dns";
        /** The name "metadata". */
        public static final String METADATA = "metadata";
        /** The name "service". */
        public static final String SERVICE = "service";
        /** The name "coordinator". */
        public static final String COORDINATOR = "coordinator";
        /** The name "gateway". */
        public static final String GATEWAY = "gateway";
        /** The name "box". */
        public static final String BOX = "box";
        /** The name "limiter". */
        public static final String LIMITER = "limiter";
        /** The name "cache". */
        public static final String CACHE = "cache";
        /** The name "local-cache". */
        public static final String LOCAL_CACHE = "local-cache";
        /** The name "cdn". */
        public static final String CDN = "cdn";
        /** The name "queue". */
        public static final String QUEUE = "queue";
        /** The name "sqs". */
        public static final String SQS = "sqs";
        /** The name "worker". */
        public static final String WORKER = "worker";
        /** The name "aggregator". */
        public static final String AGGREGATOR = "aggregator";
        /** The name "store". */
        public static final String STORE = "store";
        /** The name "cassandra". */
        public static final String CASSANDRA = "cassandra";
        /** The name "dynamo". */
        public static final String DYNAMO = "dynamo";
        /** The name "raft". */
        public static final String RAFT = "raft";
        /** The name "etcd". */
        public static final String ETCD = "etcd";
        /** The name "zab". */
        public static final String ZAB = "zab";
        /** The name "redis-cluster". */
        public static final String REDIS_CLUSTER = "redis-cluster";
        /** The name "sql". */
        public static final String SQL = "sql";
        /** The name "mongodb". */
        public static final String MONGODB = "mongodb";
        /** The name "search". */
        public static final String SEARCH = "search";
        /** The name "dynamodb". */
        public static final String DYNAMODB = "dynamodb";
        /** The name "object-store". */
        public static final String OBJECT_STORE = "object-store";
        /** The name "node". */
        public static final String NODE = "node";
        /** The name "replica". */
        public static final String REPLICA = "replica";
        /** The name "leader". */
        public static final String LEADER = "leader";
        /** The name "shard". */
        public static final String SHARD = "shard";
        /** The name "wal". */
        public static final String WAL = "wal";

        private Kind() {}
    }

    /**
     * The claims that need no operation, time or number.
     */
    public static final class Claim {
        /** The name "durable". */
        public static final String DURABLE = "durable";
        /** The name "at least once". */
        public static final String AT_LEAST_ONCE = "at least once";
        /** The name "exactly once". */
        public static final String EXACTLY_ONCE = "exactly once";
        /** The name "ordered". */
        public static final String ORDERED = "ordered";
        /** The name "stores agree". */
        public static final String STORES_AGREE = "stores agree";
        /** The name "eventually consistent". */
        public static final String EVENTUALLY_CONSISTENT = "eventually consistent";
        /** The name "read-your-writes". */
        public static final String READ_YOUR_WRITES = "read-your-writes";
        /** The name "monotonic reads". */
        public static final String MONOTONIC_READS = "monotonic reads";
        /** The name "no stale reads". */
        public static final String NO_STALE_READS = "no stale reads";
        /** The name "linearizable". */
        public static final String LINEARIZABLE = "linearizable";
        /** The name "a deleted item stays deleted". */
        public static final String A_DELETED_ITEM_STAYS_DELETED = "a deleted item stays deleted";
        /** The name "highly available". */
        public static final String HIGHLY_AVAILABLE = "highly available";
        /** The name "no single point of failure". */
        public static final String NO_SINGLE_POINT_OF_FAILURE = "no single point of failure";
        /** The name "always available". */
        public static final String ALWAYS_AVAILABLE = "always available";
        /** The name "no split brain". */
        public static final String NO_SPLIT_BRAIN = "no split brain";
        /** The name "mutual exclusion". */
        public static final String MUTUAL_EXCLUSION = "mutual exclusion";
        /** The name "rate limited". */
        public static final String RATE_LIMITED = "rate limited";
        /** The name "a transaction changes all of its keys or none". */
        public static final String A_TRANSACTION_CHANGES_ALL_OF_ITS_KEYS_OR_NONE =
                "a transaction changes all of its keys or none";
        /** The name "the index converges to the table". */
        public static final String THE_INDEX_CONVERGES_TO_THE_TABLE = "the index converges to the table";
        /** The name "a query finds every acknowledged write". */
        public static final String A_QUERY_FINDS_EVERY_ACKNOWLEDGED_WRITE = "a query finds every acknowledged write";
        /** The name "a large value is never torn". */
        public static final String A_LARGE_VALUE_IS_NEVER_TORN = "a large value is never torn";
        /** The name "the new cluster gets every acknowledged write". */
        public static final String THE_NEW_CLUSTER_GETS_EVERY_ACKNOWLEDGED_WRITE =
                "the new cluster gets every acknowledged write";
        /** The name "the store survives a power failure". */
        public static final String THE_STORE_SURVIVES_A_POWER_FAILURE = "the store survives a power failure";
        /** The name "the store holds more data than fits in memory". */
        public static final String THE_STORE_HOLDS_MORE_DATA_THAN_FITS_IN_MEMORY =
                "the store holds more data than fits in memory";
        /** The name "the store reclaims the space of overwritten values". */
        public static final String THE_STORE_RECLAIMS_THE_SPACE_OF_OVERWRITTEN_VALUES =
                "the store reclaims the space of overwritten values";
        /** The name "the store holds more data than fits on one machine". */
        public static final String THE_STORE_HOLDS_MORE_DATA_THAN_FITS_ON_ONE_MACHINE =
                "the store holds more data than fits on one machine";
        /** The name "a new node takes its share of the keys". */
        public static final String A_NEW_NODE_TAKES_ITS_SHARE_OF_THE_KEYS = "a new node takes its share of the keys";
        /** The name "the store survives a dead disk". */
        public static final String THE_STORE_SURVIVES_A_DEAD_DISK = "the store survives a dead disk";
        /** The name "the store serves requests with a zone down". */
        public static final String THE_STORE_SERVES_REQUESTS_WITH_A_ZONE_DOWN =
                "the store serves requests with a zone down";
        /** The name "a write outlives the node that acknowledged it". */
        public static final String A_WRITE_OUTLIVES_THE_NODE_THAT_ACKNOWLEDGED_IT =
                "a write outlives the node that acknowledged it";
        /** The name "a read that follows a write sees it". */
        public static final String A_READ_THAT_FOLLOWS_A_WRITE_SEES_IT = "a read that follows a write sees it";
        /** The name "the store accepts writes on both sides of a partition". */
        public static final String THE_STORE_ACCEPTS_WRITES_ON_BOTH_SIDES_OF_A_PARTITION =
                "the store accepts writes on both sides of a partition";
        /** The name "the store keeps both of two concurrent edits". */
        public static final String THE_STORE_KEEPS_BOTH_OF_TWO_CONCURRENT_EDITS =
                "the store keeps both of two concurrent edits";
        /** The name "a fast clock never hides a later write". */
        public static final String A_FAST_CLOCK_NEVER_HIDES_A_LATER_WRITE = "a fast clock never hides a later write";
        /** The name "a replica catches up right after a short outage". */
        public static final String A_REPLICA_CATCHES_UP_RIGHT_AFTER_A_SHORT_OUTAGE =
                "a replica catches up right after a short outage";
        /** The name "a replica catches up after a long outage". */
        public static final String A_REPLICA_CATCHES_UP_AFTER_A_LONG_OUTAGE =
                "a replica catches up after a long outage";
        /** The name "a replica that missed a delete never undoes it". */
        public static final String A_REPLICA_THAT_MISSED_A_DELETE_NEVER_UNDOES_IT =
                "a replica that missed a delete never undoes it";
        /** The name "the store applies a retried write once". */
        public static final String THE_STORE_APPLIES_A_RETRIED_WRITE_ONCE = "the store applies a retried write once";

        private Claim() {}
    }

    /**
     * The example designs.
     */
    public static final class Example {
        /** The name "cache-aside". */
        public static final String CACHE_ASIDE = "cache-aside";
        /** The name "dynamo-ring". */
        public static final String DYNAMO_RING = "dynamo-ring";
        /** The name "hash-map". */
        public static final String HASH_MAP = "hash-map";
        /** The name "key-value-store". */
        public static final String KEY_VALUE_STORE = "key-value-store";
        /** The name "leader-per-partition". */
        public static final String LEADER_PER_PARTITION = "leader-per-partition";
        /** The name "multi-region". */
        public static final String MULTI_REGION = "multi-region";
        /** The name "one-server". */
        public static final String ONE_SERVER = "one-server";
        /** The name "orders". */
        public static final String ORDERS = "orders";
        /** The name "rate-limiter". */
        public static final String RATE_LIMITER = "rate-limiter";
        /** The name "read-replicas". */
        public static final String READ_REPLICAS = "read-replicas";
        /** The name "search-index". */
        public static final String SEARCH_INDEX = "search-index";
        /** The name "url-shortener". */
        public static final String URL_SHORTENER = "url-shortener";
        /** The name "view-counter". */
        public static final String VIEW_COUNTER = "view-counter";

        private Example() {}
    }

    /**
     * The names of settings.
     */
    public static final class Setting {
        /** The name "ack". */
        public static final String ACK = "ack";
        /** The name "antientropy". */
        public static final String ANTIENTROPY = "antientropy";
        /** The name "architecture". */
        public static final String ARCHITECTURE = "architecture";
        /** The name "async". */
        public static final String ASYNC = "async";
        /** The name "autoscale". */
        public static final String AUTOSCALE = "autoscale";
        /** The name "backoff". */
        public static final String BACKOFF = "backoff";
        /** The name "batch". */
        public static final String BATCH = "batch";
        /** The name "blobs". */
        public static final String BLOBS = "blobs";
        /** The name "blobs.count". */
        public static final String BLOBS_COUNT = "blobs.count";
        /** The name "blobs.downloads". */
        public static final String BLOBS_DOWNLOADS = "blobs.downloads";
        /** The name "blobs.manifest". */
        public static final String BLOBS_MANIFEST = "blobs.manifest";
        /** The name "blobs.size". */
        public static final String BLOBS_SIZE = "blobs.size";
        /** The name "blobs.uploads". */
        public static final String BLOBS_UPLOADS = "blobs.uploads";
        /** The name "bloom". */
        public static final String BLOOM = "bloom";
        /** The name "bucket". */
        public static final String BUCKET = "bucket";
        /** The name "budget". */
        public static final String BUDGET = "budget";
        /** The name "by". */
        public static final String BY = "by";
        /** The name "calls". */
        public static final String CALLS = "calls";
        /** The name "capacity". */
        public static final String CAPACITY = "capacity";
        /** The name "coalesce". */
        public static final String COALESCE = "coalesce";
        /** The name "compaction". */
        public static final String COMPACTION = "compaction";
        /** The name "concurrency". */
        public static final String CONCURRENCY = "concurrency";
        /** The name "conflict". */
        public static final String CONFLICT = "conflict";
        /** The name "coordinates". */
        public static final String COORDINATES = "coordinates";
        /** The name "count". */
        public static final String COUNT = "count";
        /** The name "counters". */
        public static final String COUNTERS = "counters";
        /** The name "disk". */
        public static final String DISK = "disk";
        /** The name "diskrate". */
        public static final String DISKRATE = "diskrate";
        /** The name "durability". */
        public static final String DURABILITY = "durability";
        /** The name "duration". */
        public static final String DURATION = "duration";
        /** The name "election". */
        public static final String ELECTION = "election";
        /** The name "emits". */
        public static final String EMITS = "emits";
        /** The name "evenzones". */
        public static final String EVENZONES = "evenzones";
        /** The name "eviction". */
        public static final String EVICTION = "eviction";
        /** The name "failfast". */
        public static final String FAILFAST = "failfast";
        /** The name "failover". */
        public static final String FAILOVER = "failover";
        /** The name "failure". */
        public static final String FAILURE = "failure";
        /** The name "fanout". */
        public static final String FANOUT = "fanout";
        /** The name "fencing". */
        public static final String FENCING = "fencing";
        /** The name "fsync". */
        public static final String FSYNC = "fsync";
        /** The name "gossip". */
        public static final String GOSSIP = "gossip";
        /** The name "grace". */
        public static final String GRACE = "grace";
        /** The name "grows". */
        public static final String GROWS = "grows";
        /** The name "hardware". */
        public static final String HARDWARE = "hardware";
        /** The name "healthcheck". */
        public static final String HEALTHCHECK = "healthcheck";
        /** The name "hedge". */
        public static final String HEDGE = "hedge";
        /** The name "hints". */
        public static final String HINTS = "hints";
        /** The name "holds". */
        public static final String HOLDS = "holds";
        /** The name "hotcopies". */
        public static final String HOTCOPIES = "hotcopies";
        /** The name "hotkey". */
        public static final String HOTKEY = "hotkey";
        /** The name "hotsplit". */
        public static final String HOTSPLIT = "hotsplit";
        /** The name "idempotent". */
        public static final String IDEMPOTENT = "idempotent";
        /** The name "index". */
        public static final String INDEX = "index";
        /** The name "index.queries". */
        public static final String INDEX_QUERIES = "index.queries";
        /** The name "index.scope". */
        public static final String INDEX_SCOPE = "index.scope";
        /** The name "invalidate". */
        public static final String INVALIDATE = "invalidate";
        /** The name "iops". */
        public static final String IOPS = "iops";
        /** The name "items". */
        public static final String ITEMS = "items";
        /** The name "jitter". */
        public static final String JITTER = "jitter";
        /** The name "keys". */
        public static final String KEYS = "keys";
        /** The name "kind". */
        public static final String KIND = "kind";
        /** The name "label". */
        public static final String LABEL = "label";
        /** The name "lag". */
        public static final String LAG = "lag";
        /** The name "layout". */
        public static final String LAYOUT = "layout";
        /** The name "leasereads". */
        public static final String LEASEREADS = "leasereads";
        /** The name "leases". */
        public static final String LEASES = "leases";
        /** The name "limit". */
        public static final String LIMIT = "limit";
        /** The name "managed". */
        public static final String MANAGED = "managed";
        /** The name "migration". */
        public static final String MIGRATION = "migration";
        /** The name "migration.method". */
        public static final String MIGRATION_METHOD = "migration.method";
        /** The name "migration.rate". */
        public static final String MIGRATION_RATE = "migration.rate";
        /** The name "minreplicas". */
        public static final String MINREPLICAS = "minreplicas";
        /** The name "nodes". */
        public static final String NODES = "nodes";
        /** The name "operations". */
        public static final String OPERATIONS = "operations";
        /** The name "order". */
        public static final String ORDER = "order";
        /** The name "ordering". */
        public static final String ORDERING = "ordering";
        /** The name "partition". */
        public static final String PARTITION = "partition";
        /** The name "partitioned". */
        public static final String PARTITIONED = "partitioned";
        /** The name "partitioning". */
        public static final String PARTITIONING = "partitioning";
        /** The name "partitionmap". */
        public static final String PARTITIONMAP = "partitionmap";
        /** The name "partitions". */
        public static final String PARTITIONS = "partitions";
        /** The name "parts". */
        public static final String PARTS = "parts";
        /** The name "pause". */
        public static final String PAUSE = "pause";
        /** The name "paused". */
        public static final String PAUSED = "paused";
        /** The name "peak". */
        public static final String PEAK = "peak";
        /** The name "placement". */
        public static final String PLACEMENT = "placement";
        /** The name "policy". */
        public static final String POLICY = "policy";
        /** The name "purge". */
        public static final String PURGE = "purge";
        /** The name "queue". */
        public static final String QUEUE = "queue";
        /** The name "rate". */
        public static final String RATE = "rate";
        /** The name "read". */
        public static final String READ = "read";
        /** The name "readrepair". */
        public static final String READREPAIR = "readrepair";
        /** The name "reads". */
        public static final String READS = "reads";
        /** The name "refresh". */
        public static final String REFRESH = "refresh";
        /** The name "region". */
        public static final String REGION = "region";
        /** The name "replication". */
        public static final String REPLICATION = "replication";
        /** The name "reply". */
        public static final String REPLY = "reply";
        /** The name "retention". */
        public static final String RETENTION = "retention";
        /** The name "retries". */
        public static final String RETRIES = "retries";
        /** The name "role". */
        public static final String ROLE = "role";
        /** The name "scope". */
        public static final String SCOPE = "scope";
        /** The name "seed". */
        public static final String SEED = "seed";
        /** The name "shards". */
        public static final String SHARDS = "shards";
        /** The name "size". */
        public static final String SIZE = "size";
        /** The name "skew". */
        public static final String SKEW = "skew";
        /** The name "sloppy". */
        public static final String SLOPPY = "sloppy";
        /** The name "sort". */
        public static final String SORT = "sort";
        /** The name "span". */
        public static final String SPAN = "span";
        /** The name "split". */
        public static final String SPLIT = "split";
        /** The name "splitting". */
        public static final String SPLITTING = "splitting";
        /** The name "sstables". */
        public static final String SSTABLES = "sstables";
        /** The name "startup". */
        public static final String STARTUP = "startup";
        /** The name "sticky". */
        public static final String STICKY = "sticky";
        /** The name "store". */
        public static final String STORE = "store";
        /** The name "stream". */
        public static final String STREAM = "stream";
        /** The name "stream.retention". */
        public static final String STREAM_RETENTION = "stream.retention";
        /** The name "time". */
        public static final String TIME = "time";
        /** The name "timeout". */
        public static final String TIMEOUT = "timeout";
        /** The name "tombstones". */
        public static final String TOMBSTONES = "tombstones";
        /** The name "transactions". */
        public static final String TRANSACTIONS = "transactions";
        /** The name "transactions.fraction". */
        public static final String TRANSACTIONS_FRACTION = "transactions.fraction";
        /** The name "transactions.keys". */
        public static final String TRANSACTIONS_KEYS = "transactions.keys";
        /** The name "transactions.recovery". */
        public static final String TRANSACTIONS_RECOVERY = "transactions.recovery";
        /** The name "ttl". */
        public static final String TTL = "ttl";
        /** The name "updates". */
        public static final String UPDATES = "updates";
        /** The name "values". */
        public static final String VALUES = "values";
        /** The name "versioned". */
        public static final String VERSIONED = "versioned";
        /** The name "vnodes". */
        public static final String VNODES = "vnodes";
        /** The name "wal". */
        public static final String WAL = "wal";
        /** The name "weight". */
        public static final String WEIGHT = "weight";
        /** The name "write". */
        public static final String WRITE = "write";
        /** The name "writers". */
        public static final String WRITERS = "writers";
        /** The name "writes". */
        public static final String WRITES = "writes";
        /** The name "zone". */
        public static final String ZONE = "zone";
        /** The name "zoneaware". */
        public static final String ZONEAWARE = "zoneaware";
        /** The name "zonereads". */
        public static final String ZONEREADS = "zonereads";
        /** The name "zones". */
        public static final String ZONES = "zones";

        private Setting() {}
    }
}
