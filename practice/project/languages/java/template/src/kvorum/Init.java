package kvorum;

import java.util.List;
import java.util.Map;

/**
 * The event that starts or restarts a node.
 *
 * @param nodeIds the nodes of this node's Raft group, including itself
 * @param files the contents of the node's files, by name
 * @param logEntriesMax the most committed entries that the log may hold
 * @param groups the nodes of every group
 * @param shards the original owner of each shard
 */
public record Init(
        int protocol,
        String nodeId,
        List<String> nodeIds,
        long seed,
        Map<String, byte[]> files,
        int logEntriesMax,
        String group,
        Map<String, List<String>> groups,
        List<String> shards) {}
