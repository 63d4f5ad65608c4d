package dev.kvorum.parts;

import dev.kvorum.Member;
import java.util.List;

/**
 * Which nodes own a key. If you also import {@code dev.kvorum.*}, which has an enum of this name, use {@link
 * Partitioner}.
 */
public interface Placement {

    /**
     * Lists the owners of a key. It is asked once for each key and set of members, and must go by them alone.
     *
     * @param key the key
     * @param copies how many nodes
     * @param members who there is
     * @return as many of the members as there are copies, each once, the preferred one first
     */
    List<String> owners(byte[] key, int copies, List<Member> members);
}
