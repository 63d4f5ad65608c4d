/**
 * Parts of your own: an object of yours decides inside a running cluster. Each interface says what a part is asked, and is
 * given to {@link dev.kvorum.ClusterConfig} where the setting's name stands.
 *
 * <pre>{@code
 * Partitioner alphabet = (key, copies, members) -> {
 *     List<String> owners = new ArrayList<>();
 *     for (int place = 0; place < copies; place++) {
 *         owners.add(members.get((key[0] + place) % members.size()).node());
 *     }
 *     return owners;
 * };
 * try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withPlacement(alphabet))) {
 *     cluster.put("cart", "milk");
 * }
 * }</pre>
 *
 * <p>A class that solves one of six exercises needs none of these interfaces. Pass it unchanged, as in {@code
 * withPlacement(Ring.class)}, {@code withResolver(ResolveRead.class)}, {@code withFilter(Bloom.class)}, {@code
 * withVersions(VersionVector.class)}, {@code withHints(HintStore.class)} or {@code withDifference(Merkle.class)}.
 *
 * <p>A run is the same for the same seed as long as a part goes by its arguments alone. An exception, or an answer that
 * makes no sense, ends what runs with {@link dev.kvorum.PartFailedException}, once; the built-in decision takes its place,
 * and the cluster goes on. A part cannot call its cluster, which waits for it.
 */
package dev.kvorum.parts;
