package dev.kvorum.design;

import dev.kvorum.InvalidArgumentException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes the values of settings as a design file does. */
final class SettingText {

    private static final List<String> LISTS = List.of("by", "partition", "sort", "holds");

    private SettingText() {}

    static Map<String, String> format(Map<String, ?> settings) {
        Map<String, String> texts = new HashMap<>();
        settings.forEach((name, value) -> texts.put(name, format(name, value)));
        return texts;
    }

    static List<String> partNames(Collection<?> parts) {
        return parts.stream().map(SettingText::partName).toList();
    }

    private static String partName(Object part) {
        if (part instanceof StorePart listed) {
            return listed.name();
        } else if (part instanceof String name) {
            return name;
        }
        throw new InvalidArgumentException("a part must be a name such as \"wal\", or a StorePart, not " + part);
    }

    static String format(String name, Object value) {
        if (value == null || value instanceof String) {
            return (String) value;
        } else if (value instanceof List<?> parts && name.equals("parts")) {
            return String.join(", ", partNames(parts));
        } else if (value instanceof List<?> items && LISTS.contains(name)) {
            return String.join(", ", items.stream().map(String::valueOf).toList());
        } else if (value instanceof Boolean isOn) {
            return isOn ? "on" : "off";
        } else if (value instanceof Duration time) {
            return format(name, BigDecimal.valueOf(time.getSeconds()).add(BigDecimal.valueOf(time.getNano(), 9))) + "s";
        } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return new BigDecimal(number.toString()).stripTrailingZeros().toPlainString();
        }
        throw new InvalidArgumentException(name + " must be text, a number, a boolean or a Duration, not " + value);
    }
}
