/**
 * Builds, runs and checks system designs, with the same results as {@code kvorum design} and the whiteboard. Start at
 * {@link dev.kvorum.design.Design} or {@link dev.kvorum.design.Capacity}.
 */
package dev.kvorum.design;
