package kvorum;

/** The result of a request. The fields that its type doesn't use are null. */
public record Reply(String type, String value, Long version, Integer code, String leader) {
    public static final int TIMEOUT = 0;
    public static final int NOT_SUPPORTED = 10;
    public static final int TEMPORARILY_UNAVAILABLE = 11;
    public static final int CRASH = 13;
    public static final int KEY_DOES_NOT_EXIST = 20;
    public static final int PRECONDITION_FAILED = 22;

    public static Reply getOk(String value, long version) {
        return new Reply("get_ok", value, version, null, null);
    }

    public static Reply putOk(long version) {
        return new Reply("put_ok", null, version, null, null);
    }

    public static Reply deleteOk(long version) {
        return new Reply("delete_ok", null, version, null, null);
    }

    public static Reply casOk(long version) {
        return new Reply("cas_ok", null, version, null, null);
    }

    public static Reply moveShardOk() {
        return new Reply("move_shard_ok", null, null, null, null);
    }

    public static Reply error(int code) {
        return new Reply("error", null, null, code, null);
    }

    /** Returns error 11 with the node to try next, which can be null. */
    public static Reply notLeader(String leader) {
        return new Reply("error", null, null, TEMPORARILY_UNAVAILABLE, leader);
    }
}
