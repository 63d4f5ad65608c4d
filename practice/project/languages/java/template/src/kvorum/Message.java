package kvorum;

import java.util.Map;

/** A message from a node. For example, a {@code RequestVote} record arrives with the type {@code request_vote}. */
public record Message(String src, String type, Map<String, Object> body) {
    /** Decodes the body as a record, or as the matching record of a sealed interface. */
    public <T> T as(Class<T> target) {
        return Json.convert(body, target);
    }
}
