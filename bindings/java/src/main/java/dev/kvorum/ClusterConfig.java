// The marked methods are generated from engine/sim/src/blocking/settings.rs by
// `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.
package dev.kvorum;

import dev.kvorum.internal.Living;
import dev.kvorum.internal.Native;
import dev.kvorum.internal.Op;
import dev.kvorum.internal.Parts;
import dev.kvorum.internal.Request;
import dev.kvorum.internal.Response;
import dev.kvorum.internal.Solution;
import dev.kvorum.parts.Causality;
import dev.kvorum.parts.CompactionPicker;
import dev.kvorum.parts.Env;
import dev.kvorum.parts.EvictionPolicy;
import dev.kvorum.parts.Filter;
import dev.kvorum.parts.HintStore;
import dev.kvorum.parts.Merge;
import dev.kvorum.parts.Node;
import dev.kvorum.parts.ReadResolver;
import dev.kvorum.parts.StampClock;
import dev.kvorum.parts.Suspicion;
import dev.kvorum.parts.TreeDifference;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * A cluster's settings, which have the same names as on a script's {@code cluster} line. Start from {@link #defaults}.
 * The settings are validated when the cluster starts.
 *
 * <p>As in a script, the default {@code replication} shrinks to fit one or two nodes, and {@code read} and {@code write}
 * default to a majority of the replicas. A number that you set never changes. If it equals the default, {@code others}
 * lists it too, which tells the two apart.
 *
 * @param nodes number of nodes, named n1 to nN
 * @param zones number of zones; nodes are assigned round-robin
 * @param tokens virtual nodes (tokens) per node on the ring
 * @param replication N: the replication factor
 * @param read R: replicas that must answer a read
 * @param write W: replicas that must acknowledge a write
 * @param conflict how concurrent writes are resolved
 * @param placement how keys are assigned to nodes
 * @param readrepair whether a read repairs a stale replica
 * @param repair interval between a node's anti-entropy rounds; zero turns it off
 * @param timeout request timeout
 * @param delayMin minimum network delay of a message
 * @param delayMax maximum network delay of a message
 * @param loss fraction of messages that are lost, from 0.0 to 1.0
 * @param seed seed for all random choices
 * @param others the other settings that were changed, by name and value in script syntax; see {@link #with}
 * @param parts your replacements for node components, by name; see {@link dev.kvorum.parts}
 */
public record ClusterConfig(
        int nodes,
        int zones,
        int tokens,
        int replication,
        int read,
        int write,
        Conflict conflict,
        Placement placement,
        boolean readrepair,
        Duration repair,
        Duration timeout,
        Duration delayMin,
        Duration delayMax,
        double loss,
        long seed,
        SortedMap<String, String> others,
        Map<String, Object> parts) {

    /**
     * Creates a configuration.
     *
     * @param nodes number of nodes, named n1 to nN
     * @param zones number of zones; nodes are assigned round-robin
     * @param tokens virtual nodes (tokens) per node on the ring
     * @param replication N: the replication factor
     * @param read R: replicas that must answer a read
     * @param write W: replicas that must acknowledge a write
     * @param conflict how concurrent writes are resolved
     * @param placement how keys are assigned to nodes
     * @param readrepair whether a read repairs a stale replica
     * @param repair interval between a node's anti-entropy rounds; zero turns it off
     * @param timeout request timeout
     * @param delayMin minimum network delay of a message
     * @param delayMax maximum network delay of a message
     * @param loss fraction of messages that are lost, from 0.0 to 1.0
     * @param seed seed for all random choices
     * @param others the other settings that were changed, by name and value in script syntax; see {@link #with}
     * @param parts your replacements for node components, by name; see {@link dev.kvorum.parts}
     */
    public ClusterConfig {
        Objects.requireNonNull(conflict, "conflict");
        Objects.requireNonNull(placement, "placement");
        Objects.requireNonNull(repair, "repair");
        Objects.requireNonNull(timeout, "timeout");
        Objects.requireNonNull(delayMin, "delayMin");
        Objects.requireNonNull(delayMax, "delayMax");
        others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
        parts = Map.copyOf(parts);
    }

    /**
     * Creates a configuration in which all other settings have their defaults.
     *
     * @param nodes number of nodes, named n1 to nN
     * @param zones number of zones; nodes are assigned round-robin
     * @param tokens virtual nodes (tokens) per node on the ring
     * @param replication N: the replication factor
     * @param read R: replicas that must answer a read
     * @param write W: replicas that must acknowledge a write
     * @param conflict how concurrent writes are resolved
     * @param placement how keys are assigned to nodes
     * @param readrepair whether a read repairs a stale replica
     * @param repair interval between a node's anti-entropy rounds; zero turns it off
     * @param timeout request timeout
     * @param delayMin minimum network delay of a message
     * @param delayMax maximum network delay of a message
     * @param loss fraction of messages that are lost, from 0.0 to 1.0
     * @param seed seed for all random choices
     */
    public ClusterConfig(
            int nodes,
            int zones,
            int tokens,
            int replication,
            int read,
            int write,
            Conflict conflict,
            Placement placement,
            boolean readrepair,
            Duration repair,
            Duration timeout,
            Duration delayMin,
            Duration delayMax,
            double loss,
            long seed) {
        this(
                nodes,
                zones,
                tokens,
                replication,
                read,
                write,
                conflict,
                placement,
                readrepair,
                repair,
                timeout,
                delayMin,
                delayMax,
                loss,
                seed,
                Collections.emptySortedMap(),
                Map.of());
    }

    /**
     * Returns the engine's default settings.
     *
     * @return the settings
     */
    public static ClusterConfig defaults() {
        return Defaults.CONFIG;
    }

    /**
     * Returns the settings of a real store, as in {@code like("etcd").withNodes(5)}. Other settings override them.
     *
     * @param store {@code dynamo}, {@code cassandra}, {@code redis}, {@code etcd} or {@code dynamodb}
     * @return the settings
     * @throws InvalidArgumentException for any other name
     */
    public static ClusterConfig like(String store) {
        return defaults().with(LIKE, store);
    }

    private static final String LIKE = "like";
    private static final String NO_STORE = "none";

    /** Returns a store's defaults for a number of nodes, or for its own number if {@code nodes} is 0. */
    private static ClusterConfig defaultsOf(String store, int nodes) {
        return read(Native.call(Op.CLUSTER_DEFAULTS, new Request().text(store).number(nodes)));
    }

    /** Loads the defaults from the engine on first use. */
    private static final class Defaults {
        static final ClusterConfig CONFIG = defaultsOf(NO_STORE, 0);
    }

    /**
     * Returns a copy with one setting changed, by its name and value in a scenario script, as in
     * {@code with("purge", "grace")}. This works for every setting of the {@code cluster} line. With {@code like}, a
     * component that still has its default value takes the store's, so prefer to start from {@link #like}.
     *
     * @param name the setting's name, such as {@code hintwindow}
     * @param value the value in script syntax, such as {@code 10s}
     * @return the new settings
     */
    public ClusterConfig with(String name, String value) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(value, "value");
        if (name.equals(LIKE)) {
            return with(settings -> settings.startFrom(value));
        }
        return with(settings -> settings.others.put(name, value));
    }

    // BEGIN GENERATED methods

    /**
     * Returns a copy with a different {@code nodes} setting.
     *
     * @param nodes number of nodes, named n1 to nN
     * @return the new settings
     */
    public ClusterConfig withNodes(int nodes) {
        return with(settings -> settings.withoutText("nodes").nodes = nodes);
    }

    /**
     * Returns a copy with a different {@code zones} setting.
     *
     * @param zones number of zones; nodes are assigned round-robin
     * @return the new settings
     */
    public ClusterConfig withZones(int zones) {
        return with(settings -> settings.withoutText("zones").zones = zones);
    }

    /**
     * Returns a copy with a different {@code evenzones} setting.
     *
     * @param enabled whether a key's replicas are spread evenly over the zones
     * @return the new settings
     */
    public ClusterConfig withEvenZones(boolean enabled) {
        return with("evenzones", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code tokens} setting.
     *
     * @param tokens virtual nodes (tokens) per node on the ring
     * @return the new settings
     */
    public ClusterConfig withTokens(int tokens) {
        return with(settings -> settings.withoutText("tokens").tokens = tokens);
    }

    /**
     * Returns a copy with a different {@code replication} setting.
     *
     * @param replication N: the replication factor
     * @return the new settings
     */
    public ClusterConfig withReplication(int replication) {
        return with(settings -> settings.withoutText("replication").replication = replication);
    }

    /**
     * Returns a copy with a different {@code read} setting.
     *
     * @param read R: replicas that must answer a read
     * @return the new settings
     */
    public ClusterConfig withRead(int read) {
        return with(settings -> settings.withoutText("read").read = read);
    }

    /**
     * Returns a copy with a different {@code read} setting.
     *
     * @param level R: replicas that must answer a read, as a consistency level
     * @return the new settings
     */
    public ClusterConfig withReadLevel(Level level) {
        return with("read", level.text());
    }

    /**
     * Returns a copy with a different {@code write} setting.
     *
     * @param write W: replicas that must acknowledge a write
     * @return the new settings
     */
    public ClusterConfig withWrite(int write) {
        return with(settings -> settings.withoutText("write").write = write);
    }

    /**
     * Returns a copy with a different {@code write} setting.
     *
     * @param level W: replicas that must acknowledge a write, as a consistency level
     * @return the new settings
     */
    public ClusterConfig withWriteLevel(Level level) {
        return with("write", level.text());
    }

    /**
     * Returns a copy with a different {@code conflict} setting.
     *
     * @param conflict how concurrent writes are resolved
     * @return the new settings
     */
    public ClusterConfig withConflict(Conflict conflict) {
        return with(settings -> settings.withoutText("conflict").conflict = conflict);
    }

    /**
     * Returns a copy with a different {@code ttl} setting.
     *
     * @param duration default time to live (TTL) of a value
     * @return the new settings
     */
    public ClusterConfig withTtl(Duration duration) {
        return with("ttl", span(duration));
    }

    /**
     * Returns a copy with a different {@code placement} setting.
     *
     * @param placement how keys are assigned to nodes
     * @return the new settings
     */
    public ClusterConfig withPlacement(Placement placement) {
        return with(settings -> settings.withoutText("placement").placement = placement);
    }

    /**
     * Returns a copy with a different {@code sloppy} setting.
     *
     * @param enabled whether fallback nodes count toward a quorum
     * @return the new settings
     */
    public ClusterConfig withSloppy(boolean enabled) {
        return with("sloppy", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code sloppyreads} setting.
     *
     * @param enabled whether fallback nodes also count toward a read quorum
     * @return the new settings
     */
    public ClusterConfig withSloppyReads(boolean enabled) {
        return with("sloppyreads", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code failfast} setting.
     *
     * @param enabled whether a request fails at once if too few replicas are known to be up
     * @return the new settings
     */
    public ClusterConfig withFailFast(boolean enabled) {
        return with("failfast", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code readrepair} setting.
     *
     * @param readrepair how a read repairs a stale replica; true is {@code on}, and false is {@code off}
     * @return the new settings
     */
    public ClusterConfig withReadrepair(boolean readrepair) {
        return with(settings -> settings.withoutText("readrepair").readrepair = readrepair);
    }

    /**
     * Returns a copy with a different {@code digests} setting.
     *
     * @param enabled whether the other replicas in a read send only a digest first
     * @return the new settings
     */
    public ClusterConfig withDigests(boolean enabled) {
        return with("digests", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code hedge} setting.
     *
     * @param hedge when a slow read is also sent to an extra replica; zero turns it off
     * @return the new settings
     */
    public ClusterConfig withHedge(Duration hedge) {
        return with("hedge", hedge.isZero() ? "off" : span(hedge));
    }

    /**
     * Returns a copy with a different {@code hints} setting.
     *
     * @param enabled whether hinted handoff stores writes for unreachable replicas
     * @return the new settings
     */
    public ClusterConfig withHints(boolean enabled) {
        return with("hints", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code hintwindow} setting.
     *
     * @param duration how long hints are stored for a node that is down
     * @return the new settings
     */
    public ClusterConfig withHintWindow(Duration duration) {
        return with("hintwindow", span(duration));
    }

    /**
     * Returns a copy with a different {@code hintfrom} setting.
     *
     * @param name whether the hint window starts with the outage or with each write; one of {@code write}, {@code outage}
     * @return the new settings
     */
    public ClusterConfig withHintFrom(String name) {
        return with("hintfrom", name);
    }

    /**
     * Returns a copy with a different {@code hintrate} setting.
     *
     * @param bytes hint replay limit in bytes per second; 0 for no limit
     * @return the new settings
     */
    public ClusterConfig withHintRate(long bytes) {
        return with("hintrate", Long.toString(bytes));
    }

    /**
     * Returns a copy with a different {@code repair} setting.
     *
     * @param repair interval between a node's anti-entropy rounds; zero turns it off
     * @return the new settings
     */
    public ClusterConfig withRepair(Duration repair) {
        return with(settings -> settings.withoutText("repair").repair = repair);
    }

    /**
     * Returns a copy with a different {@code repairrate} setting.
     *
     * @param bytes anti-entropy limit in bytes per second; 0 for no limit
     * @return the new settings
     */
    public ClusterConfig withRepairRate(long bytes) {
        return with("repairrate", Long.toString(bytes));
    }

    /**
     * Returns a copy with a different {@code purge} setting.
     *
     * @param name when tombstones are purged; one of {@code off}, {@code safe}, {@code grace}
     * @return the new settings
     */
    public ClusterConfig withPurge(String name) {
        return with("purge", name);
    }

    /**
     * Returns a copy with a different {@code purgeevery} setting.
     *
     * @param duration interval between tombstone purges
     * @return the new settings
     */
    public ClusterConfig withPurgeEvery(Duration duration) {
        return with("purgeevery", span(duration));
    }

    /**
     * Returns a copy with a different {@code grace} setting.
     *
     * @param duration minimum age of a tombstone before it can be purged
     * @return the new settings
     */
    public ClusterConfig withGrace(Duration duration) {
        return with("grace", span(duration));
    }

    /**
     * Returns a copy with a different {@code detector} setting.
     *
     * @param name which failure detector to use; one of {@code swim}, {@code phi}, {@code off}
     * @return the new settings
     */
    public ClusterConfig withDetector(String name) {
        return with("detector", name);
    }

    /**
     * Returns a copy with a different {@code gossip} setting.
     *
     * @param duration interval between failure detector rounds
     * @return the new settings
     */
    public ClusterConfig withGossip(Duration duration) {
        return with("gossip", span(duration));
    }

    /**
     * Returns a copy with a different {@code health} setting.
     *
     * @param enabled whether a node that is itself slow waits longer to suspect others
     * @return the new settings
     */
    public ClusterConfig withHealth(boolean enabled) {
        return with("health", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code memtable} setting.
     *
     * @param bytes memtable size in bytes before a flush to an SSTable
     * @return the new settings
     */
    public ClusterConfig withMemtable(long bytes) {
        return with("memtable", Long.toString(bytes));
    }

    /**
     * Returns a copy with a different {@code rate} setting.
     *
     * @param number requests per second that a node admits; 0 for no limit
     * @return the new settings
     */
    public ClusterConfig withRate(long number) {
        return with("rate", Long.toString(number));
    }

    /**
     * Returns a copy with a different {@code burst} setting.
     *
     * @param number requests admitted in a burst before the rate limit applies
     * @return the new settings
     */
    public ClusterConfig withBurst(long number) {
        return with("burst", Long.toString(number));
    }

    /**
     * Returns a copy with a different {@code timeout} setting.
     *
     * @param timeout request timeout
     * @return the new settings
     */
    public ClusterConfig withTimeout(Duration timeout) {
        return with(settings -> settings.withoutText("timeout").timeout = timeout);
    }

    /**
     * Returns a copy with a different {@code delayMin} setting.
     *
     * @param delayMin network delay of a message
     * @return the new settings
     */
    public ClusterConfig withDelayMin(Duration delayMin) {
        return with(settings -> settings.delayMin = delayMin);
    }

    /**
     * Returns a copy with a different {@code delayMax} setting.
     *
     * @param delayMax network delay of a message
     * @return the new settings
     */
    public ClusterConfig withDelayMax(Duration delayMax) {
        return with(settings -> settings.delayMax = delayMax);
    }

    /**
     * Returns a copy with a different {@code loss} setting.
     *
     * @param loss fraction of messages that are lost, from 0.0 to 1.0
     * @return the new settings
     */
    public ClusterConfig withLoss(double loss) {
        return with(settings -> settings.withoutText("loss").loss = loss);
    }

    /**
     * Returns a copy with a different {@code duplicate} setting.
     *
     * @param fraction fraction of messages that are delivered twice, from 0.0 to 1.0
     * @return the new settings
     */
    public ClusterConfig withDuplicate(double fraction) {
        return with("duplicate", share(fraction));
    }

    /**
     * Returns a copy with a different {@code reorder} setting.
     *
     * @param fraction fraction of messages that are delivered out of order, from 0.0 to 1.0
     * @return the new settings
     */
    public ClusterConfig withReorder(double fraction) {
        return with("reorder", share(fraction));
    }

    /**
     * Returns a copy with a different {@code seed} setting.
     *
     * @param seed seed for all random choices
     * @return the new settings
     */
    public ClusterConfig withSeed(long seed) {
        return with(settings -> settings.withoutText("seed").seed = seed);
    }

    /**
     * Returns a copy with a different {@code mutant} setting.
     *
     * @param name a deliberate bug to turn on
     * @return the new settings
     */
    public ClusterConfig withMutant(String name) {
        return with("mutant", name);
    }

    /**
     * Returns a copy with a different {@code mode} setting.
     *
     * @param name how keys are replicated; one of {@code leaderless}, {@code raft}, {@code primary}
     * @return the new settings
     */
    public ClusterConfig withMode(String name) {
        return with("mode", name);
    }

    /**
     * Returns a copy with a different {@code partitions} setting.
     *
     * @param number initial number of partitions, each with its own leader
     * @return the new settings
     */
    public ClusterConfig withPartitions(int number) {
        return with("partitions", Integer.toString(number));
    }

    /**
     * Returns a copy with a different {@code heartbeat} setting.
     *
     * @param duration interval between a leader's heartbeats
     * @return the new settings
     */
    public ClusterConfig withHeartbeat(Duration duration) {
        return with("heartbeat", span(duration));
    }

    /**
     * Returns a copy with a different {@code election} setting.
     *
     * @param duration minimum time without a leader before an election
     * @return the new settings
     */
    public ClusterConfig withElection(Duration duration) {
        return with("election", span(duration));
    }

    /**
     * Returns a copy with a different {@code backlog} setting.
     *
     * @param number applied log entries that a replica keeps
     * @return the new settings
     */
    public ClusterConfig withBacklog(long number) {
        return with("backlog", Long.toString(number));
    }

    /**
     * Returns a copy with a different {@code prevote} setting.
     *
     * @param enabled whether a Raft candidate first checks that it could win
     * @return the new settings
     */
    public ClusterConfig withPreVote(boolean enabled) {
        return with("prevote", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code checkquorum} setting.
     *
     * @param enabled whether a Raft leader steps down without a majority
     * @return the new settings
     */
    public ClusterConfig withCheckQuorum(boolean enabled) {
        return with("checkquorum", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code leasereads} setting.
     *
     * @param enabled whether a Raft leader with a lease reads without a round trip
     * @return the new settings
     */
    public ClusterConfig withLeaseReads(boolean enabled) {
        return with("leasereads", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code splitsize} setting.
     *
     * @param bytes size in bytes at which a partition splits; 0 for never
     * @return the new settings
     */
    public ClusterConfig withSplitSize(long bytes) {
        return with("splitsize", Long.toString(bytes));
    }

    /**
     * Returns a copy with a different {@code splitrate} setting.
     *
     * @param number requests per second at which a partition splits; 0 for never
     * @return the new settings
     */
    public ClusterConfig withSplitRate(long number) {
        return with("splitrate", Long.toString(number));
    }

    /**
     * Returns a copy with a different {@code wait} setting.
     *
     * @param number replicas that a primary waits for before it acknowledges
     * @return the new settings
     */
    public ClusterConfig withWait(int number) {
        return with("wait", Integer.toString(number));
    }

    /**
     * Returns a copy with a different {@code minreplicas} setting.
     *
     * @param number connected replicas that a primary needs to accept writes
     * @return the new settings
     */
    public ClusterConfig withMinReplicas(int number) {
        return with("minreplicas", Integer.toString(number));
    }

    /**
     * Returns a copy with a different {@code regions} setting.
     *
     * @param number number of regions; zones are assigned round-robin
     * @return the new settings
     */
    public ClusterConfig withRegions(int number) {
        return with("regions", Integer.toString(number));
    }

    /**
     * Returns a copy with a different {@code regiondelay} setting.
     *
     * @param duration extra one-way delay between regions
     * @return the new settings
     */
    public ClusterConfig withRegionDelay(Duration duration) {
        return with("regiondelay", span(duration));
    }

    /**
     * Returns a copy with a different {@code failover} setting.
     *
     * @param duration how long a region is down before the others take over; zero turns it off
     * @return the new settings
     */
    public ClusterConfig withFailover(Duration duration) {
        return with("failover", span(duration));
    }

    /**
     * Returns a copy with a different {@code wal} setting.
     *
     * @param enabled whether writes go to a write-ahead log
     * @return the new settings
     */
    public ClusterConfig withWal(boolean enabled) {
        return with("wal", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code fsync} setting.
     *
     * @param duration interval between fsyncs; 0 to fsync before each acknowledgment
     * @return the new settings
     */
    public ClusterConfig withFsync(Duration duration) {
        return with("fsync", span(duration));
    }

    /**
     * Returns a copy with a different {@code sstables} setting.
     *
     * @param enabled whether a full memtable is flushed to disk
     * @return the new settings
     */
    public ClusterConfig withSstables(boolean enabled) {
        return with("sstables", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code compaction} setting.
     *
     * @param name how SSTables are merged; one of {@code leveled}, {@code tiered}, {@code off}
     * @return the new settings
     */
    public ClusterConfig withCompaction(String name) {
        return with("compaction", name);
    }

    /**
     * Returns a copy with a different {@code bloom} setting.
     *
     * @param enabled whether SSTables have Bloom filters
     * @return the new settings
     */
    public ClusterConfig withBloom(boolean enabled) {
        return with("bloom", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code tombstones} setting.
     *
     * @param enabled whether replicas remember deletes
     * @return the new settings
     */
    public ClusterConfig withTombstones(boolean enabled) {
        return with("tombstones", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code zoneaware} setting.
     *
     * @param enabled whether replicas are spread over zones
     * @return the new settings
     */
    public ClusterConfig withZoneaware(boolean enabled) {
        return with("zoneaware", onOff(enabled));
    }

    /**
     * Returns a copy with a different {@code memory} setting.
     *
     * @param bytes memory per node in bytes; 0 for no limit
     * @return the new settings
     */
    public ClusterConfig withMemory(long bytes) {
        return with("memory", Long.toString(bytes));
    }

    /**
     * Returns a copy with a different {@code eviction} setting.
     *
     * @param name which keys a node evicts when its memory is full; one of {@code off}, {@code lru}
     * @return the new settings
     */
    public ClusterConfig withEviction(String name) {
        return with("eviction", name);
    }

    // END GENERATED

    /**
     * Returns a copy that uses your {@code placement} component, which decides which nodes store a key.
     *
     * @param part an object that all nodes share
     * @return the new settings
     */
    public ClusterConfig withPlacement(dev.kvorum.parts.Placement part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("placement", part));
    }

    /**
     * Returns a copy that runs your solution to the exercise about the hash ring.
     *
     * @param solution your class, such as {@code Ring.class}
     * @return the new settings
     */
    public ClusterConfig withPlacement(Class<?> solution) {
        return with(settings -> settings.parts.put("placement", new Solution(solution)));
    }

    /**
     * Returns a copy that uses your {@code resolver} component, which decides which reply a read returns, and which
     * replicas it repairs.
     *
     * @param part an object that all nodes share
     * @return the new settings
     */
    public ClusterConfig withResolver(ReadResolver part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("resolver", part));
    }

    /**
     * Returns a copy that runs your solution to the exercise about read repair.
     *
     * @param solution your class, such as {@code ResolveRead.class}
     * @return the new settings
     */
    public ClusterConfig withResolver(Class<?> solution) {
        return with(settings -> settings.parts.put("resolver", new Solution(solution)));
    }

    /**
     * Returns a copy that uses your {@code compaction} component, which decides which sorted runs are compacted next.
     *
     * @param part an object that all nodes share
     * @return the new settings
     */
    public ClusterConfig withCompaction(CompactionPicker part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("compaction", part));
    }

    /**
     * Returns a copy that uses your {@code filter} component, which decides which SSTables may contain a key.
     *
     * @param part an object that all nodes share
     * @return the new settings
     */
    public ClusterConfig withFilter(Filter part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("filter", part));
    }

    /**
     * Returns a copy that runs your solution to the exercise about the Bloom filter.
     *
     * @param solution your class, such as {@code Bloom.class}
     * @return the new settings
     */
    public ClusterConfig withFilter(Class<?> solution) {
        return with(settings -> settings.parts.put("filter", new Solution(solution)));
    }

    /**
     * Returns a copy that uses your {@code detector} component, which decides how strongly a silent peer is suspected of
     * being down.
     *
     * @param part a factory, such as {@code MyDetector::new}, that is called each time a node starts; it receives the
     *     time in nanoseconds
     * @return the new settings
     */
    public ClusterConfig withDetector(LongFunction<? extends Suspicion> part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("detector", maker(told -> part.apply((Long) told.get(0)))));
    }

    /**
     * Returns a copy that uses your {@code conflict} component, which decides how concurrent values are merged into one.
     *
     * @param part an object that all nodes share
     * @return the new settings
     */
    public ClusterConfig withConflict(Merge part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> {
            settings.conflict = dev.kvorum.Conflict.MERGE;
            settings.parts.put("conflict", part);
        });
    }

    /**
     * Returns a copy that uses your {@code versions} component, which decides which versions are concurrent, and which were
     * overwritten.
     *
     * @param part an object that all nodes share
     * @return the new settings
     */
    public ClusterConfig withVersions(Causality part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("versions", part));
    }

    /**
     * Returns a copy that runs your solution to the exercise about version vectors.
     *
     * @param solution your class, such as {@code VersionVector.class}
     * @return the new settings
     */
    public ClusterConfig withVersions(Class<?> solution) {
        return with(settings -> settings.parts.put("versions", new Solution(solution)));
    }

    /**
     * Returns a copy that uses your {@code clock} component, which decides the timestamps that last-write-wins compares.
     *
     * @param part a factory, such as {@code MyClock::new}, that is called each time a node starts
     * @return the new settings
     */
    public ClusterConfig withClock(Supplier<? extends StampClock> part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("clock", maker(told -> part.get())));
    }

    /**
     * Returns a copy that uses your {@code hints} component, which decides which hints are stored for a node that is down,
     * and which are replayed.
     *
     * @param part a factory, such as {@code MyHints::new}, that is called each time a node starts; it receives the
     *     age in milliseconds at which a hint expires
     * @return the new settings
     */
    public ClusterConfig withHints(LongFunction<? extends HintStore> part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("hints", maker(told -> part.apply((Long) told.get(0)))));
    }

    /**
     * Returns a copy that runs your solution to the exercise about the hint store.
     *
     * @param solution your class, such as {@code HintStore.class}
     * @return the new settings
     */
    public ClusterConfig withHints(Class<?> solution) {
        return with(settings -> settings.parts.put("hints", new Solution(solution)));
    }

    /**
     * Returns a copy that uses your {@code difference} component, which decides which leaves of two Merkle trees differ.
     *
     * @param part an object that all nodes share
     * @return the new settings
     */
    public ClusterConfig withDifference(TreeDifference part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("difference", part));
    }

    /**
     * Returns a copy that runs your solution to the exercise about the Merkle tree.
     *
     * @param solution your class, such as {@code Merkle.class}
     * @return the new settings
     */
    public ClusterConfig withDifference(Class<?> solution) {
        return with(settings -> settings.parts.put("difference", new Solution(solution)));
    }

    /**
     * Returns a copy that uses your {@code eviction} component, which decides which block is evicted from a full cache.
     *
     * @param part a factory, such as {@code MyEviction::new}, that is called each time a node starts; it receives the
     *     cache size in bytes
     * @return the new settings
     */
    public ClusterConfig withEviction(LongFunction<? extends EvictionPolicy> part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("eviction", maker(told -> part.apply((Long) told.get(0)))));
    }

    /**
     * Returns a copy that uses your {@code node} component, which decides the entire behavior of a node.
     *
     * @param part a factory, such as {@code MyNode::new}, that is called each time a node starts
     * @return the new settings
     */
    public ClusterConfig withNode(Function<Env, ? extends Node> part) {
        Objects.requireNonNull(part, "part");
        return with(settings -> settings.parts.put("node", maker(told -> new Living(part, told))));
    }

    private static Parts.Maker maker(Parts.Maker maker) {
        return maker;
    }

    private static String onOff(boolean value) {
        return value ? "on" : "off";
    }

    private static String span(Duration value) {
        return value.toNanos() / 1_000 + "us";
    }

    private static String share(double value) {
        return BigDecimal.valueOf(value).movePointRight(2).toPlainString() + "%";
    }

    private ClusterConfig with(Consumer<Settings> change) {
        Settings settings = new Settings(this);
        change.accept(settings);
        return settings.config();
    }

    /** A mutable copy of the record. */
    private static final class Settings {
        int nodes;
        int zones;
        int tokens;
        int replication;
        int read;
        int write;
        Conflict conflict;
        Placement placement;
        boolean readrepair;
        Duration repair;
        Duration timeout;
        Duration delayMin;
        Duration delayMax;
        double loss;
        long seed;
        final SortedMap<String, String> others;
        final Map<String, Object> parts;

        /** The names of the components that have a number of their own, and so don't follow their defaults. */
        private final Set<String> chosen = new HashSet<>();

        Settings(ClusterConfig config) {
            nodes = config.nodes;
            zones = config.zones;
            tokens = config.tokens;
            replication = config.replication;
            read = config.read;
            write = config.write;
            conflict = config.conflict;
            placement = config.placement;
            readrepair = config.readrepair;
            repair = config.repair;
            timeout = config.timeout;
            delayMin = config.delayMin;
            delayMax = config.delayMax;
            loss = config.loss;
            seed = config.seed;
            others = new TreeMap<>(config.others);
            parts = new HashMap<>(config.parts);
            findChoice("replication", replication, defaultReplication());
            findChoice("read", read, defaultRead());
            findChoice("write", write, majority());
            if (others.containsKey(LIKE)) {
                findChoice("zones", zones, usual(nodes).zones);
            } else if (zones != Defaults.CONFIG.zones) {
                chosen.add("zones");
            }
        }

        /** Returns the engine's defaults, or those of the real store for {@code size} nodes. */
        private ClusterConfig usual(int size) {
            String store = others.get(LIKE);
            return store == null ? Defaults.CONFIG : defaultsOf(store, Math.max(size, 0));
        }

        /** Gives the components that have their defaults the values of a real store. */
        void startFrom(String store) {
            ClusterConfig from = usual(0);
            others.put(LIKE, store);
            ClusterConfig to = usual(0);
            nodes = nodes == from.nodes ? to.nodes : nodes;
            tokens = tokens == from.tokens ? to.tokens : tokens;
            conflict = conflict == from.conflict ? to.conflict : conflict;
            placement = placement == from.placement ? to.placement : placement;
            repair = repair.equals(from.repair) ? to.repair : repair;
            timeout = timeout.equals(from.timeout) ? to.timeout : timeout;
        }

        private int defaultRead() {
            ClusterConfig store = usual(0);
            return store.read > store.replication / 2 ? majority() : store.read;
        }

        private int defaultReplication() {
            return Math.min(usual(nodes).replication, nodes);
        }

        private int majority() {
            return replication / 2 + 1;
        }

        private void findChoice(String name, int number, int usual) {
            if (others.remove(name, Integer.toString(number)) || number != usual) {
                chosen.add(name);
            }
        }

        /** Returns a component's new value. A chosen number that looks like the default is also recorded as text. */
        private int resolve(String name, int number, int usual) {
            if (!chosen.contains(name)) {
                return usual;
            }
            if (number == usual) {
                others.putIfAbsent(name, Integer.toString(number));
            }
            return number;
        }

        Settings withoutText(String name) {
            others.remove(name);
            chosen.add(name);
            return this;
        }

        ClusterConfig config() {
            replication = resolve("replication", replication, defaultReplication());
            read = resolve("read", read, defaultRead());
            write = resolve("write", write, majority());
            if (others.containsKey(LIKE)) {
                zones = resolve("zones", zones, usual(nodes).zones);
            }
            return new ClusterConfig(
                    nodes,
                    zones,
                    tokens,
                    replication,
                    read,
                    write,
                    conflict,
                    placement,
                    readrepair,
                    repair,
                    timeout,
                    delayMin,
                    delayMax,
                    loss,
                    seed,
                    others,
                    parts);
        }
    }

    void addTo(Request request) {
        request.text(others.getOrDefault(LIKE, NO_STORE))
                .number(nodes)
                .number(zones)
                .number(tokens)
                .number(replication)
                .number(read)
                .number(write)
                .choice(conflict)
                .choice(placement)
                .flag(readrepair)
                .span(repair)
                .span(timeout)
                .span(delayMin)
                .span(delayMax)
                .real(loss)
                .number(seed)
                .list(
                        List.copyOf(others.entrySet()),
                        (fields, setting) -> fields.text(setting.getKey()).text(setting.getValue()))
                .list(
                        List.copyOf(parts.entrySet()),
                        (fields, part) -> fields.text(part.getKey())
                                .number(Parts.open(part.getValue()))
                                .flag(part.getValue() instanceof Solution));
    }

    static ClusterConfig read(Response response) {
        return new ClusterConfig(
                response.small(),
                response.small(),
                response.small(),
                response.small(),
                response.small(),
                response.small(),
                Conflict.values()[response.choice()],
                Placement.values()[response.choice()],
                response.flag(),
                response.span(),
                response.span(),
                response.span(),
                response.span(),
                response.real(),
                response.number(),
                others(response),
                Map.of());
    }

    private static SortedMap<String, String> others(Response response) {
        SortedMap<String, String> others = new TreeMap<>();
        response.list(fields -> others.put(fields.text(), fields.text()));
        return others;
    }
}
