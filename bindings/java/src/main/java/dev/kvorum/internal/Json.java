package dev.kvorum.internal;

import dev.kvorum.InternalException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Writes JSON, and reads the compact JSON that the command writes. The JAR has no dependencies that could do it. */
public final class Json {

    /** Any integer with this many characters fits in a long. */
    private static final int LONG_CHARACTERS_MAX = 18;

    private final String text;
    private int position;

    private Json(String text, int position) {
        this.text = text;
        this.position = position;
    }

    /** Returns an unmodifiable map or list, a string, a number, a boolean or null. */
    public static Object parse(String text) {
        try {
            return new Json(text, 0).readValue();
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new InternalException("internal: the kvorum command sent an incomplete or invalid reply: " + e);
        }
    }

    /** Writes such a value on one line. */
    public static String write(Object value) {
        if (value instanceof Map<?, ?> fields) {
            StringJoiner json = new StringJoiner(",", "{", "}");
            fields.forEach((name, field) -> json.add(write(name) + ":" + write(field)));
            return json.toString();
        } else if (value instanceof List<?> items) {
            StringJoiner json = new StringJoiner(",", "[", "]");
            items.forEach(item -> json.add(write(item)));
            return json.toString();
        }
        return value instanceof String string ? quote(string) : String.valueOf(value);
    }

    private static String quote(String string) {
        StringBuilder json = new StringBuilder("\"");
        for (char c : string.toCharArray()) {
            if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) {
                json.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                json.append(c);
            }
        }
        return json.append('"').toString();
    }

    private Object readValue() {
        if (accept('"')) {
            return readString();
        } else if (accept('{')) {
            Map<Object, Object> fields = new LinkedHashMap<>();
            for (; !accept('}'); accept(',')) {
                Object name = readValue();
                accept(':');
                fields.put(name, readValue());
            }
            return Collections.unmodifiableMap(fields);
        } else if (accept('[')) {
            List<Object> items = new LazyList(text, position);
            skipList();
            return items;
        }
        return readLiteral();
    }

    private void skipList() {
        boolean isQuoted = false;
        for (int depth = 1; depth > 0; position++) {
            switch (text.charAt(position)) {
                case '\\' -> position++;
                case '"' -> isQuoted = !isQuoted;
                case '[' -> depth += isQuoted ? 0 : 1;
                case ']' -> depth -= isQuoted ? 0 : 1;
                default -> {}
            }
        }
    }

    private Object readLiteral() {
        int start = position;
        boolean isInteger = true;
        for (char c = text.charAt(position); c != ',' && c != ']' && c != '}'; c = text.charAt(++position)) {
            isInteger &= c >= '0' && c <= '9';
        }
        String word = text.substring(start, position);
        if (isInteger && word.length() <= LONG_CHARACTERS_MAX) {
            return Long.valueOf(word);
        }
        return switch (word) {
            case "null" -> null;
            case "true", "false" -> Boolean.valueOf(word);
            default -> Double.valueOf(word);
        };
    }

    private String readString() {
        StringBuilder string = new StringBuilder();
        for (char c = text.charAt(position++); c != '"'; c = text.charAt(position++)) {
            if (c != '\\') {
                string.append(c);
            } else if (accept('u')) {
                string.append((char) HexFormat.fromHexDigits(text, position, position + 4));
                position += 4;
            } else {
                string.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(position++))));
            }
        }
        return string.toString();
    }

    private boolean accept(char expected) {
        boolean isNext = text.charAt(position) == expected;
        position += isNext ? 1 : 0;
        return isNext;
    }

    /** A list that is parsed on first use. A load run has thousands of numbers in lists, which a sweep never reads. */
    private static final class LazyList extends AbstractList<Object> {
        private final Json source;
        private List<Object> items;

        LazyList(String text, int position) {
            source = new Json(text, position);
        }

        private synchronized List<Object> items() {
            if (items == null) {
                items = new ArrayList<>();
                for (; !source.accept(']'); source.accept(',')) {
                    items.add(source.readValue());
                }
            }
            return items;
        }

        @Override
        public Object get(int index) {
            return items().get(index);
        }

        @Override
        public int size() {
            return items().size();
        }
    }
}
