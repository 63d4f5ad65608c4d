package dev.kvorum;

/**
 * Your solution or custom component threw an exception, which is this one's cause, or returned an invalid result.
 *
 * <p>State: the request may live on, with the built-in decision in that place; the cluster can be used. Retry: does not help
 * until you fix the code.
 */
public final class PartFailedException extends KvorumException {

    private static final long serialVersionUID = 1L;

    /**
     * A failure of this kind.
     *
     * @param message which setting, which method with which arguments, and what was wrong
     * @param cause what it threw; null where it answered
     */
    public PartFailedException(String message, Throwable cause) {
        super(Code.PART_FAILED, message);
        initCause(cause);
    }
}
