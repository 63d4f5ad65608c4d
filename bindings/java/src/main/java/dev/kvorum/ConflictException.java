package dev.kvorum;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A conditional write found another version than the one it named, or {@link Read#value} found siblings.
 *
 * <p>State: unchanged. Retry: after a fresh read.
 */
public final class ConflictException extends KvorumException {

    private static final long serialVersionUID = 1L;
    private static final Pattern PERCENT_ENCODED_KEY =
            Pattern.compile("conflict: the transaction changed nothing, because of the key '([^']*)'");

    /**
     * A failure of this kind.
     *
     * @param message what happened, and what to do
     */
    public ConflictException(String message) {
        super(Code.CONFLICT, message);
    }

    /**
     * Returns the first key whose condition failed in a transaction.
     *
     * @return the key, or nothing if the request wasn't a transaction
     */
    public Optional<byte[]> key() {
        Matcher found = PERCENT_ENCODED_KEY.matcher(String.valueOf(getMessage()));
        if (!found.lookingAt()) {
            return Optional.empty();
        }
        // In ISO 8859-1, each character is one byte, so a binary key survives the decoder.
        String encoded = new String(found.group(1).getBytes(UTF_8), ISO_8859_1).replace("+", "%2B");
        return Optional.of(URLDecoder.decode(encoded, ISO_8859_1).getBytes(ISO_8859_1));
    }
}
