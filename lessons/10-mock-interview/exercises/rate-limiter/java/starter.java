/*
 * Exercise 10.4: rate limiter.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class RateLimiter {
    // What must each algorithm remember about a client?

    public RateLimiter(int limit, long windowMs) {}

    public boolean allowBucket(long nowMs, String client) {
        return false;
    }

    public boolean allowWindow(long nowMs, String client) {
        return false;
    }
}
