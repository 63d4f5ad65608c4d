package dev.kvorum;

import dev.kvorum.internal.Handle;
import dev.kvorum.internal.Log;
import dev.kvorum.internal.Native;
import dev.kvorum.internal.Op;
import dev.kvorum.internal.PlayerPage;
import dev.kvorum.internal.Request;
import dev.kvorum.internal.Response;
import dev.kvorum.internal.Utf8;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * A cluster of simulated nodes to run, break and look into: virtual time, a seeded network, memory disks.
 *
 * <pre>{@code
 * try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withSeed(7))) {
 *     cluster.put("cart", "milk");
 *     System.out.println(cluster.get("cart").strings());
 * }
 * }</pre>
 *
 * <p>Keys and values are bytes; a text stands for its UTF-8. Nodes go by their names, {@code n1}, {@code
 * n2} and so on.
 *
 * <p>{@link ClusterConfig#withMode} selects the architecture: {@code leaderless}, {@code raft} (a Raft group per
 * partition) or {@code primary} (a primary with asynchronous replicas). This example shows a failover:
 *
 * <pre>{@code
 * try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withMode("raft"))) {
 *     cluster.put("cart", "milk");
 *     cluster.kill(cluster.leader("cart"));
 *     System.out.println(cluster.leader("cart"));        // waits for the election
 *     System.out.println(cluster.get("cart").strings()); // [milk]
 * }
 * }</pre>
 *
 * <p>A setting that has no effect, and an event such as a region failover, logs a warning to the {@code dev.kvorum}
 * logger.
 *
 * <p>A cluster may be used by several threads; their calls follow one another. A call runs on the thread
 * that makes it and keeps no other thread of the virtual machine waiting. Every call on a closed cluster
 * throws {@link ClosedException}; a call under way when another thread closes the cluster is carried out to
 * its end. A cluster that is never closed is closed when it can no longer be reached.
 */
public final class Cluster extends KeyOperations implements AutoCloseable {

    private Cluster(long number) {
        super(new Handle(number, Op.CLUSTER_CLOSE));
    }

    /**
     * Starts a cluster with the default settings.
     *
     * @return the cluster
     */
    public static Cluster start() {
        return start(ClusterConfig.defaults());
    }

    /**
     * Starts a cluster of so many nodes, with the default settings otherwise; N, R and W are no higher than there are nodes.
     *
     * @param nodes how many
     * @return the cluster
     * @throws InvalidArgumentException for none, or too many
     */
    public static Cluster start(int nodes) {
        return start(ClusterConfig.defaults().withNodes(nodes));
    }

    /**
     * Starts a cluster.
     *
     * @param config its settings
     * @return the cluster
     * @throws InvalidArgumentException for settings that make no sense, like N above the nodes
     */
    public static Cluster start(ClusterConfig config) {
        Request request = new Request();
        Objects.requireNonNull(config, "config").addTo(request);
        return new Cluster(Native.call(Op.CLUSTER_START, request).number());
    }

    /**
     * The settings it was started with.
     *
     * @return the settings
     */
    public ClusterConfig config() {
        return ClusterConfig.read(call(Op.CLUSTER_CONFIG));
    }

    /**
     * Lets a node join, in the zone that has fewest members and with weight 1, and starts a machine for it if there is
     * none. The members agree, and its ranges begin to move to it while reads and writes go on; {@link #runUntilMoved}
     * waits for the end.
     *
     * @param node such as {@code n6}
     * @return the epoch in which the ranges move
     * @throws ConflictException while another move is under way
     * @throws InvalidArgumentException when it is a member already
     * @throws UnavailableException when no majority of the members answers; nothing was changed
     * @throws AmbiguousException when time ran out with the change proposed: look at the {@link #topology}
     */
    public long join(String node) {
        return join(node, Optional.empty(), OptionalInt.empty());
    }

    /**
     * Lets a node join, as {@link #join(String)} does.
     *
     * @param node such as {@code n6}
     * @param zone such as {@code z2}; the one that has fewest members when not given
     * @param weight how large a share it takes; 1 when not given
     * @return the epoch in which the ranges move
     */
    public long join(String node, Optional<String> zone, OptionalInt weight) {
        Optional<Long> share = weight.isPresent() ? Optional.of((long) weight.getAsInt()) : Optional.empty();
        Request request = named(node).option(zone, Request::text).option(share, Request::number);
        return handle.call(Op.JOIN, request).number();
    }

    /**
     * Lets a node leave: it gives away what it owns, and goes.
     *
     * @param node such as {@code n2}
     * @return the epoch in which the ranges move
     * @throws ConflictException while another move is under way
     */
    public long leave(String node) {
        return leave(node, false);
    }

    /**
     * Lets a node leave, as {@link #leave(String)} does.
     *
     * @param node such as {@code n2}
     * @param dead whether it will never come back: it is not waited for, and others send what it held
     * @return the epoch in which the ranges move
     */
    public long leave(String node, boolean dead) {
        return handle.call(Op.LEAVE, named(node).flag(dead)).number();
    }

    /**
     * Lets a node take the place of a dead one, with its zone and weight.
     *
     * @param old such as {@code n2}
     * @param successor such as {@code n7}, which gets a machine if it has none
     * @return the epoch in which the ranges move
     * @throws ConflictException while another move is under way
     */
    public long replace(String old, String successor) {
        return handle.call(Op.REPLACE, link(old, successor)).number();
    }

    /**
     * Gives a member another zone or weight.
     *
     * @param member as it is from now on
     * @return the epoch in which the ranges move
     * @throws ConflictException while another move is under way
     */
    public long changeMember(Member member) {
        Request request = handle.request();
        Objects.requireNonNull(member, "member").addTo(request);
        return handle.call(Op.CHANGE_MEMBER, request).number();
    }

    /**
     * Gives the default table another number of copies of each key.
     *
     * @param copies N from now on
     * @return the epoch in which the ranges move
     * @throws ConflictException while another move is under way
     */
    public long setCopies(int copies) {
        return setCopies(copies, Optional.empty());
    }

    /**
     * Gives a table another number of copies of each key.
     *
     * @param copies N from now on
     * @param table its name
     * @return the epoch in which the ranges move
     * @throws ConflictException while another move is under way
     */
    public long setCopies(int copies, String table) {
        return setCopies(copies, Optional.of(table));
    }

    private long setCopies(int copies, Optional<String> table) {
        Request request = handle.request().number(copies).option(table, Request::text);
        return handle.call(Op.SET_COPIES, request).number();
    }

    /**
     * Gives the move under way up: all stays as it was before it.
     *
     * @return the epoch from which on it is so
     * @throws ConflictException when no move is under way
     */
    public long cancelMove() {
        return call(Op.CANCEL_MOVE).number();
    }

    /**
     * Lets virtual time pass until no range moves and every member that is up knows it.
     *
     * @param within how long that may take
     * @throws CheckFailedException when it has not come by then
     */
    public void runUntilMoved(Duration within) {
        handle.call(Op.RUN_UNTIL_MOVED, handle.request().span(Objects.requireNonNull(within, "within")));
    }

    /**
     * Who belongs to the cluster and owns its keys, in the newest epoch.
     *
     * @return the members, and those to come while ranges move
     */
    public Topology topology() {
        return Topology.read(call(Op.TOPOLOGY));
    }

    /**
     * The number of the newest topology.
     *
     * @return 1 for what the cluster was started with
     */
    public long epoch() {
        return topology().epoch();
    }

    /**
     * Stops a node at once; what its disk had not synced may be torn.
     *
     * @param node such as {@code n1}
     * @param more further nodes
     */
    public void kill(String node, String... more) {
        kill(node);
        for (String other : more) {
            kill(other);
        }
    }

    /**
     * Crashes one node. See {@link #kill(String, String...)}.
     *
     * @param node such as {@code n1}
     */
    public void kill(String node) {
        handle.call(Op.KILL, named(node));
    }

    /**
     * Brings a killed node back from its disk.
     *
     * @param node such as {@code n1}
     * @param more further nodes
     */
    public void restart(String node, String... more) {
        restart(node);
        for (String other : more) {
            restart(other);
        }
    }

    /**
     * Restarts one killed node. See {@link #restart(String, String...)}.
     *
     * @param node such as {@code n1}
     */
    public void restart(String node) {
        handle.call(Op.RESTART, named(node));
    }

    /**
     * Takes a node's disk away, killing the node if it is up: its next start finds nothing.
     *
     * @param node such as {@code n1}
     * @param more further nodes
     */
    public void wipe(String node, String... more) {
        wipe(node);
        for (String other : more) {
            wipe(other);
        }
    }

    /**
     * Erases one node's disk. See {@link #wipe(String, String...)}.
     *
     * @param node such as {@code n1}
     */
    public void wipe(String node) {
        handle.call(Op.WIPE, named(node));
    }

    /**
     * Freezes a node; what reaches it waits, and comes in order when it goes on.
     *
     * @param node such as {@code n1}
     * @param span for how long, in virtual time
     */
    public void pause(String node, Duration span) {
        handle.call(Op.PAUSE, named(node).span(Objects.requireNonNull(span, "span")));
    }

    /**
     * Lets one node no longer reach another, in this direction only.
     *
     * @param from such as {@code n1}
     * @param to such as {@code n2}
     */
    public void oneway(String from, String to) {
        handle.call(Op.ONEWAY, link(from, to));
    }

    /**
     * Cuts a node off from all others, both ways.
     *
     * @param node such as {@code n1}
     */
    public void isolate(String node) {
        handle.call(Op.ISOLATE, named(node));
    }

    /**
     * Keeps messages from one node to another back until {@link #release} or {@link #heal}.
     *
     * @param from such as {@code n1}
     * @param to such as {@code n2}
     */
    public void hold(String from, String to) {
        handle.call(Op.HOLD, link(from, to));
    }

    /**
     * Lets messages that {@link #hold} kept back go, in their order.
     *
     * @param from such as {@code n1}
     * @param to such as {@code n2}
     */
    public void release(String from, String to) {
        handle.call(Op.RELEASE, link(from, to));
    }

    private Request link(String from, String to) {
        return named(from).text(Objects.requireNonNull(to, "to"));
    }

    /**
     * Splits the cluster into groups that cannot reach each other; nodes named in no group form one more.
     *
     * @param groups names of nodes
     */
    @SafeVarargs
    public final void partition(List<String>... groups) {
        List<List<String>> copied = new ArrayList<>();
        for (List<String> group : groups) {
            copied.add(List.copyOf(group));
        }
        handle.call(
                Op.PARTITION, handle.request().list(copied, (request, group) -> request.list(group, Request::text)));
    }

    /** Ends every cut and every hold: each node reaches every other again. */
    public void heal() {
        call(Op.HEAL);
    }

    /**
     * Lets virtual time pass.
     *
     * @param span how much
     */
    public void runFor(Duration span) {
        handle.call(Op.RUN_FOR, handle.request().span(Objects.requireNonNull(span, "span")));
    }

    /** Runs until no request and no message is in flight. */
    public void settle() {
        call(Op.SETTLE);
    }

    /**
     * The virtual time.
     *
     * @return the time since the cluster started
     */
    public Duration now() {
        return Duration.ofNanos(call(Op.NOW).number());
    }

    /**
     * Puts a remark into the trace, for the reader of its picture.
     *
     * @param text the remark
     */
    public void note(String text) {
        handle.call(Op.NOTE, handle.request().text(Objects.requireNonNull(text, "text")));
    }

    /**
     * The nodes of the cluster, up or not.
     *
     * @return their names
     */
    public List<String> nodes() {
        return call(Op.NODES).list(Response::text);
    }

    /**
     * Whether a node runs.
     *
     * @param node such as {@code n1}
     * @return false for a killed node
     */
    public boolean isUp(String node) {
        return handle.call(Op.IS_UP, named(node)).flag();
    }

    /**
     * The nodes that hold a key.
     *
     * @param key the key
     * @return their names, the preferred one first
     */
    public List<String> owners(byte[] key) {
        return owners(key, Optional.empty());
    }

    /**
     * The nodes that hold a key of a table.
     *
     * @param key the key
     * @param table its name
     * @return their names, the preferred one first
     */
    public List<String> owners(String key, String table) {
        return owners(bytes(key, "key"), Optional.of(table));
    }

    private List<String> owners(byte[] key, Optional<String> table) {
        Request request =
                handle.request().bytes(Objects.requireNonNull(key, "key")).option(table, Request::text);
        return handle.call(Op.OWNERS, request).list(Response::text);
    }

    /**
     * The nodes that hold a key.
     *
     * @param key the key
     * @return their names, the preferred one first
     */
    public List<String> owners(String key) {
        return owners(bytes(key, "key"));
    }

    /**
     * The values that one node holds of a key, read past every quorum; for tests and pictures.
     *
     * @param node such as {@code n1}
     * @param key the key
     * @return the values, sorted by bytes
     */
    public List<byte[]> peek(String node, byte[] key) {
        return peek(node, key, Optional.empty());
    }

    /**
     * The values that one node holds of a key of a table, read past every quorum; for tests and pictures.
     *
     * @param node such as {@code n1}
     * @param key the key
     * @param table its name
     * @return the values, sorted by bytes
     */
    public List<byte[]> peek(String node, String key, String table) {
        return peek(node, bytes(key, "key"), Optional.of(table));
    }

    private List<byte[]> peek(String node, byte[] key, Optional<String> table) {
        Request request = named(node).bytes(Objects.requireNonNull(key, "key")).option(table, Request::text);
        return handle.call(Op.PEEK, request).list(Response::bytes);
    }

    /**
     * The values that one node holds of a key, read past every quorum; for tests and pictures.
     *
     * @param node such as {@code n1}
     * @param key the key
     * @return the values, sorted by bytes
     */
    public List<byte[]> peek(String node, String key) {
        return peek(node, bytes(key, "key"));
    }

    /**
     * Returns the values of {@link #peek(String, String)} as text, which prints readably.
     *
     * @param node such as {@code n1}
     * @param key the key
     * @return the values, sorted by bytes
     * @throws InvalidArgumentException when a value is not UTF-8
     */
    public List<String> peekStrings(String node, String key) {
        return peek(node, key).stream().map(Utf8::decode).toList();
    }

    /**
     * Returns the values of {@link #peek(String, String, String)} as text, which prints readably.
     *
     * @param node such as {@code n1}
     * @param key the key
     * @param table its name
     * @return the values, sorted by bytes
     * @throws InvalidArgumentException when a value is not UTF-8
     */
    public List<String> peekStrings(String node, String key, String table) {
        return peek(node, key, table).stream().map(Utf8::decode).toList();
    }

    /**
     * Returns the replication mode.
     *
     * @return {@code leaderless}, {@code raft} or {@code primary}
     */
    public String mode() {
        return call(Op.MODE).text();
    }

    /**
     * Returns the leader of the partition that holds a key. If several running nodes believe that they lead it, this is
     * the one with the highest term. If none does, this advances virtual time until one is elected.
     *
     * @param key the key
     * @return the node's name
     * @throws UnavailableException if there is no leader after 10 election timeouts
     * @throws InvalidArgumentException in leaderless mode
     */
    public String leader(byte[] key) {
        return handle.call(Op.LEADER, keyed(key)).text();
    }

    /**
     * Returns a key's leader, as {@link #leader(byte[])} does.
     *
     * @param key the key
     * @return the node's name
     */
    public String leader(String key) {
        return leader(bytes(key, "key"));
    }

    /**
     * Returns the lowest-numbered running replica of a key that isn't its leader. Waits as {@link #leader(byte[])} does.
     *
     * @param key the key
     * @return the node's name
     * @throws UnavailableException if there is no leader, or if only the leader is running
     * @throws InvalidArgumentException in leaderless mode
     */
    public String follower(byte[] key) {
        return handle.call(Op.FOLLOWER, keyed(key)).text();
    }

    /**
     * Returns one of a key's followers, as {@link #follower(byte[])} does.
     *
     * @param key the key
     * @return the node's name
     */
    public String follower(String key) {
        return follower(bytes(key, "key"));
    }

    /**
     * Describes every partition of the keys, without advancing time. To create a network partition, call {@link
     * #partition} instead.
     *
     * @return the partitions, in hash order
     * @throws InvalidArgumentException in leaderless mode
     */
    public List<PartitionReport> partitions() {
        return call(Op.PARTITIONS).list(PartitionReport::read);
    }

    /**
     * Describes the partition that holds a key, without advancing time.
     *
     * @param key the key
     * @return the partition and its replicas
     * @throws InvalidArgumentException in leaderless mode
     */
    public PartitionReport partitionOf(byte[] key) {
        return PartitionReport.read(handle.call(Op.PARTITION_OF, keyed(key)));
    }

    /**
     * Describes a key's partition, as {@link #partitionOf(byte[])} does.
     *
     * @param key the key
     * @return the partition and its replicas
     */
    public PartitionReport partitionOf(String key) {
        return partitionOf(bytes(key, "key"));
    }

    /**
     * Splits the partition that holds a key in half, and advances virtual time until both halves have leaders.
     *
     * @param key the key
     * @return the name of the new partition, such as {@code p2.1}
     * @throws InvalidArgumentException unless the mode is Raft, or if the partition is as small as it can be
     * @throws UnavailableException if the partition has no leader; nothing has changed
     * @throws AmbiguousException if the split hasn't finished after 10 election timeouts; it may still finish
     */
    public String split(byte[] key) {
        return handle.call(Op.SPLIT, keyed(key)).text();
    }

    /**
     * Splits a key's partition, as {@link #split(byte[])} does.
     *
     * @param key the key
     * @return the name of the new partition, such as {@code p2.1}
     */
    public String split(String key) {
        return split(bytes(key, "key"));
    }

    /**
     * Hands leadership of the partition that holds a key to another replica, and advances virtual time until that
     * replica leads. A Raft leader hands leadership back to the partition's preferred leader after 10 seconds.
     *
     * @param key the key
     * @param to the new leader, such as {@code n2}
     * @throws InvalidArgumentException in leaderless mode, or if the node has no voting replica of the partition
     * @throws UnavailableException if the node is down or the partition has no leader; nothing has changed
     * @throws AmbiguousException if the node doesn't lead after 10 election timeouts; it may still take over
     */
    public void transfer(byte[] key, String to) {
        handle.call(Op.TRANSFER, keyed(key).text(Objects.requireNonNull(to, "to")));
    }

    /**
     * Hands leadership of a key's partition to another replica, as {@link #transfer(byte[], String)} does.
     *
     * @param key the key
     * @param to the new leader, such as {@code n2}
     */
    public void transfer(String key, String to) {
        transfer(bytes(key, "key"), to);
    }

    private Request keyed(byte[] key) {
        return handle.request().bytes(Objects.requireNonNull(key, "key"));
    }

    /**
     * Lists the acknowledged writes that the cluster has lost. In primary mode, these are the writes that a failover
     * discarded, even if their keys were written again later.
     *
     * @return the writes, oldest first
     * @throws InvalidArgumentException in leaderless mode; {@link #checkNoLostWrites} works in every mode
     */
    public List<LostWrite> lostWrites() {
        return call(Op.LOST_WRITES).list(LostWrite::read);
    }

    /**
     * Checks that no step of the run violated one of Raft's safety properties, such as election safety or leader
     * completeness. In the other modes, the result is unknown, so this also throws.
     *
     * @throws CheckFailedException naming the property, the partition, the nodes and the time
     */
    public void checkRaftSafety() {
        check(Op.CHECK_RAFT_SAFETY, "raft-safe");
    }

    /**
     * Checks that every replica of every key holds the same versions.
     *
     * @throws CheckFailedException naming one that does not
     */
    public void checkConverged() {
        check(Op.CHECK_CONVERGED, "converged");
    }

    /**
     * Checks that every acknowledged write is still there or was superseded knowingly.
     *
     * @throws CheckFailedException naming one that was lost
     */
    public void checkNoLostWrites() {
        check(Op.CHECK_NO_LOST_WRITES, "no-lost-writes");
    }

    /**
     * Checks that each key of plain values behaved as one register.
     *
     * @throws CheckFailedException naming one that did not
     */
    public void checkLinearizable() {
        check(Op.CHECK_LINEARIZABLE, "linearizable");
    }

    /**
     * Checks that no overwritten value returned, and no strict read missed what was acknowledged before it.
     *
     * @throws CheckFailedException naming one that did
     */
    public void checkCausal() {
        check(Op.CHECK_CAUSAL, "causal");
    }

    /**
     * Checks that no deleted value returned.
     *
     * @throws CheckFailedException naming one that did
     */
    public void checkNoResurrection() {
        check(Op.CHECK_NO_RESURRECTION, "no-resurrection");
    }

    /**
     * Checks that no two nodes ever believed in different owners for one epoch.
     *
     * @throws CheckFailedException naming an epoch in which they did
     */
    public void checkTopology() {
        check(Op.CHECK_TOPOLOGY, "topology");
    }

    /**
     * Lists what a check would skip if it ran now, such as the results of scans. A check that passes but skips
     * something also logs a warning to the {@code dev.kvorum} logger.
     *
     * @param check the check's name in a script, such as {@code linearizable} or {@code no-lost-writes}
     * @return one phrase per reason, or an empty list if the check covers the whole run
     */
    public List<String> skipped(String check) {
        Objects.requireNonNull(check, "check");
        return handle.call(Op.SKIPPED, handle.request().text(check)).list(Response::text);
    }

    private void check(Op op, String name) {
        call(op);
        List<String> skipped = skipped(name);
        if (!skipped.isEmpty()) {
            logNote(name, "not checked: " + String.join("; ", skipped));
        }
    }

    static void logNote(String check, String note) {
        Log.warn(check + ": ok, but " + note);
    }

    /**
     * What all nodes that are up have counted since each was started.
     *
     * @return the counters by name: {@code reads}, {@code hints_stored}, {@code repair_bytes} and so on
     */
    public Map<String, Long> stats() {
        Map<String, Long> counters = new TreeMap<>();
        call(Op.STATS).list(row -> counters.put(row.text(), row.number()));
        return Collections.unmodifiableMap(counters);
    }

    /**
     * What has happened so far.
     *
     * @return a view, which goes on with the cluster
     */
    public Trace trace() {
        return new Trace(handle);
    }

    /**
     * A picture of where keys lie.
     *
     * @return a standalone SVG document
     */
    public String placementSvg() {
        return placementSvg(Optional.empty());
    }

    /**
     * A picture of where keys lie, with the owners of one key marked.
     *
     * @param key the key
     * @return a standalone SVG document
     */
    public String placementSvg(String key) {
        return placementSvg(Optional.of(bytes(key, "key")));
    }

    private String placementSvg(Optional<byte[]> key) {
        return handle.call(Op.PLACEMENT_SVG, handle.request().option(key, Request::bytes))
                .text();
    }

    /**
     * The ring that places the keys.
     *
     * @return the ring, which is independent of the cluster
     * @throws InvalidArgumentException when the cluster places keys by something else
     */
    public Ring ring() {
        return new Ring(call(Op.CLUSTER_RING));
    }

    /**
     * Requests that do not wait: {@code cluster.begin().put("seat", "ann")} is under way while others begin.
     *
     * @return the requests of this cluster, sent without waiting
     */
    public Begin begin() {
        return new Begin(handle);
    }

    /**
     * Controls the cache in front of the cluster.
     *
     * @return the handle
     */
    public CacheHandle cache() {
        return new CacheHandle(handle);
    }

    /**
     * Controls the load balancer in front of the cluster.
     *
     * @return the handle
     */
    public BalancerHandle balancer() {
        return new BalancerHandle(handle);
    }

    /**
     * Controls the metadata service, which gives clients the partition map.
     *
     * @return the handle
     */
    public MetadataHandle metadata() {
        return new MetadataHandle(handle);
    }

    /**
     * Controls the clients' timeouts, retries and hedged reads.
     *
     * @return the handle
     */
    public ClientsHandle clients() {
        return new ClientsHandle(handle);
    }

    /**
     * Controls the regions of a cluster that was started with {@link ClusterConfig#withRegions}.
     *
     * @return the handle
     */
    public RegionsHandle regions() {
        return new RegionsHandle(handle);
    }

    /**
     * Controls the transactions across partitions, and their coordinator. This needs Raft mode.
     *
     * @return the handle
     */
    public TransactionsHandle transactions() {
        return new TransactionsHandle(handle);
    }

    /**
     * Controls the change stream and its consumers. This needs Raft mode.
     *
     * @return the handle
     */
    public StreamHandle stream() {
        return new StreamHandle(handle);
    }

    /**
     * Controls the secondary indexes. This needs Raft mode.
     *
     * @return the handle
     */
    public IndexesHandle indexes() {
        return new IndexesHandle(handle);
    }

    /**
     * Controls the large values, which are stored in chunks. This needs Raft mode.
     *
     * @return the handle
     */
    public BlobsHandle blobs() {
        return new BlobsHandle(handle);
    }

    /**
     * Controls the live migration to a second cluster. This needs Raft mode.
     *
     * @return the handle
     */
    public MigrationHandle migration() {
        return new MigrationHandle(handle);
    }

    /**
     * Checks that transactions and single-key writes appear to run one at a time, in real-time order.
     *
     * @throws CheckFailedException if there is a violation
     */
    public void checkSerializable() {
        check(ServiceCheck.SERIALIZABLE, Duration.ZERO);
    }

    /**
     * Checks that all transactions have released their locks.
     *
     * @param within how long to advance virtual time at most, until the check passes
     * @throws CheckFailedException if there is a violation
     */
    public void checkUnlocked(Duration within) {
        check(ServiceCheck.UNLOCKED, within);
    }

    /**
     * Checks that every consumer has received every change since its creation, in order for each key.
     *
     * @param within how long to advance virtual time at most, until the check passes
     * @throws CheckFailedException if there is a violation
     */
    public void checkStream(Duration within) {
        check(ServiceCheck.STREAM, within);
    }

    /**
     * Checks that every index agrees with the table.
     *
     * @param within how long to advance virtual time at most, until the check passes
     * @throws CheckFailedException if there is a violation
     */
    public void checkIndexes(Duration within) {
        check(ServiceCheck.INDEXES, within);
    }

    /**
     * Checks that every read of a large value, and one more of each, returns one whole upload.
     *
     * @throws CheckFailedException if there is a violation
     */
    public void checkBlobs() {
        check(ServiceCheck.BLOBS, Duration.ZERO);
    }

    /** The checks of the data services, in the engine's order. */
    private enum ServiceCheck {
        SERIALIZABLE,
        UNLOCKED,
        STREAM,
        INDEXES,
        BLOBS
    }

    private void check(ServiceCheck check, Duration within) {
        handle.call(Op.SERVICE_CHECK, handle.request().choice(check).span(Objects.requireNonNull(within, "within")))
                .option(Response::text)
                .ifPresent(note -> logNote(check.name().toLowerCase(Locale.ROOT), note));
    }

    /**
     * Runs a line of a scenario script on this cluster, whatever it does: {@code script("clock n2 +30s")}.
     *
     * @param line the line
     * @return what happened; not {@link Step#ok} where what stands after {@code ->} or {@code expect} did not come true
     * @throws ScriptException for a line that cannot be understood
     */
    public Step script(String line) {
        Response response = handle.call(Op.SCRIPT, handle.request().text(Objects.requireNonNull(line, "line")));
        boolean understood = response.flag();
        if (!understood) {
            throw ScriptException.read(response);
        }
        return Step.read(response);
    }

    /**
     * A scenario script that asks the same of a new cluster, so that the same happens; also once this one is closed. Parts of
     * yours stand in no script.
     *
     * @return the script
     */
    public String toScript() {
        return call(Op.TO_SCRIPT).text();
    }

    /**
     * Writes the run, as {@link #toScript()} has it, into a page that plays it and needs no other file and no network.
     *
     * @param page the file, to be opened in a browser
     * @throws java.io.UncheckedIOException when it cannot be written, or the run is too long for a page
     */
    public void play(Path page) {
        PlayerPage.write(toScript(), page);
    }

    /** Closes the cluster; what happened can still be looked at. A second time does nothing. */
    @Override
    public void close() {
        call(Op.CLUSTER_END);
    }

    /** Returns a summary, such as {@code Cluster of 5 nodes, seed 7}. */
    @Override
    public String toString() {
        try {
            return "Cluster of " + nodes().size() + " nodes, seed " + Long.toUnsignedString(config().seed());
        } catch (ClosedException closed) {
            return "Cluster, closed";
        } catch (KvorumException inUse) {
            // A debugger prints the cluster inside a custom component too, which can't call it.
            return "Cluster, in a call";
        }
    }

    private Response call(Op op) {
        return handle.call(op, handle.request());
    }
}
