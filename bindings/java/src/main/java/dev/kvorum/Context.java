package dev.kvorum;

import dev.kvorum.internal.Native;
import dev.kvorum.internal.Op;
import dev.kvorum.internal.Request;
import java.util.Arrays;
import java.util.Objects;

/**
 * What a client has seen of a key: opaque bytes that it hands back with its next write of that key. It prints as
 * its version vector, such as <code>{n1: 2, n3: 1}</code>, or as a register's version.
 *
 * @param bytes the bytes, copied in and out
 */
public record Context(byte[] bytes) {

    /**
     * A context from its bytes.
     *
     * @param bytes as {@link #bytes} gave them
     */
    public Context {
        bytes = Objects.requireNonNull(bytes, "bytes").clone();
    }

    /**
     * The bytes, to keep or to send.
     *
     * @return a copy
     */
    @Override
    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Context context && Arrays.equals(bytes, context.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Context "
                + Native.call(Op.CONTEXT_TEXT, new Request().bytes(bytes)).text();
    }
}
