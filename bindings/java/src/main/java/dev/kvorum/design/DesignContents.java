// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The contents of a design file. Settings are text, and those that the file leaves at their defaults are
 * missing.
 */
public final class DesignContents extends DesignRecord {
    DesignContents(Object json) {
        super(json);
    }

    /**
     * The design file, in TOML.
     *
     * @return the value
     */
    public String text() {
        return (String) field("text");
    }

    /**
     * The ID of the interview scenario that the design answers, if any.
     *
     * @return the value
     */
    public Optional<String> scenario() {
        return toOptional(field("scenario"), present -> (String) present);
    }

    /**
     * The boxes.
     *
     * @return the value
     */
    public List<DesignBox> boxes() {
        return toList(field("boxes"), item -> new DesignBox(item));
    }

    /**
     * The arrows. A box writes to its targets in this order.
     *
     * @return the value
     */
    public List<DesignArrow> arrows() {
        return toList(field("arrows"), item -> new DesignArrow(item));
    }

    /**
     * The operations. Without any, the design has {@code get} and {@code put}.
     *
     * @return the value
     */
    public List<DesignEntry> operations() {
        return toList(field("operations"), item -> new DesignEntry(item));
    }

    /**
     * The attributes that keys can use.
     *
     * @return the value
     */
    public List<DesignEntry> attributes() {
        return toList(field("attributes"), item -> new DesignEntry(item));
    }

    /**
     * The tables.
     *
     * @return the value
     */
    public List<DesignEntry> tables() {
        return toList(field("tables"), item -> new DesignEntry(item));
    }

    /**
     * The guarantees that the design claims.
     *
     * @return the value
     */
    public List<String> claims() {
        return toList(field("claims"), item -> (String) item);
    }

    /**
     * The settings of the traffic.
     *
     * @return the value
     */
    public Map<String, String> workload() {
        return toSettings(field("workload"));
    }

    /**
     * The settings of the regions.
     *
     * @return the value
     */
    public Map<String, String> regions() {
        return toSettings(field("regions"));
    }

    /**
     * The faults and spikes of the load run.
     *
     * @return the value
     */
    public List<String> events() {
        return toList(field("events"), item -> (String) item);
    }

    /**
     * What Kvorum guessed or left out, if it has just imported the design from Mermaid or Excalidraw.
     *
     * @return the value
     */
    public List<String> importNotes() {
        return toList(field("import_notes"), item -> (String) item);
    }
}
