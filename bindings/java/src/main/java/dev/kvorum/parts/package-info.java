/**
 * Custom components, which make one of the engine's decisions inside a running cluster.
 *
 * <p>A class that solves one of six exercises needs none of these interfaces. Pass it unchanged, as in {@code
 * withPlacement(Ring.class)}, {@code withResolver(ResolveRead.class)}, {@code withFilter(Bloom.class)}, {@code
 * withVersions(VersionVector.class)}, {@code withHints(HintStore.class)} or {@code withDifference(Merkle.class)}.
 *
 * <p>For other code, implement one of these interfaces, and pass it to {@link dev.kvorum.ClusterConfig}:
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
 * <p>A seed gives the same run as long as a component depends only on its arguments. An exception or an invalid result
 * fails the current call once, with {@link dev.kvorum.PartFailedException}. The built-in decision takes its place, and
 * the cluster keeps running. A component cannot call its cluster, which is waiting for it.
 */
package dev.kvorum.parts;
