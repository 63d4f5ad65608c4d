package kvorum;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;

/** Parses JSON into maps, lists, strings, longs, doubles, booleans and nulls. */
final class JsonParser {
    private final String text;
    private int position;

    private JsonParser(String text) {
        this.text = text;
    }

    static Object parse(String text) {
        var parser = new JsonParser(text);
        Object value = parser.readValue();
        if (!text.substring(parser.position).isBlank()) {
            throw parser.error("the end of the text");
        }
        return value;
    }

    private Object readValue() {
        if (accept("\"")) {
            return readString();
        } else if (accept("{")) {
            var fields = new LinkedHashMap<String, Object>();
            readItems("}", () -> {
                expect("\"");
                String name = readString();
                expect(":");
                fields.put(name, readValue());
            });
            return fields;
        } else if (accept("[")) {
            var items = new ArrayList<Object>();
            readItems("]", () -> items.add(readValue()));
            return items;
        } else if (accept("true")) {
            return true;
        } else if (accept("false")) {
            return false;
        }
        return accept("null") ? null : readNumber();
    }

    private void readItems(String end, Runnable readItem) {
        if (!accept(end)) {
            do {
                readItem.run();
            } while (accept(","));
            expect(end);
        }
    }

    private Number readNumber() {
        int start = position;
        while (position < text.length() && "0123456789+-.eE".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
        String number = text.substring(start, position);
        if (number.isEmpty()) {
            throw error("a value");
        } else if (number.contains(".") || number.contains("e") || number.contains("E")) {
            return Double.valueOf(number);
        }
        return Long.valueOf(number);
    }

    private String readString() {
        var out = new StringBuilder();
        for (char c = next(); c != '"'; c = next()) {
            out.append(c == '\\' ? readEscape() : c);
        }
        return out.toString();
    }

    private char readEscape() {
        char c = next();
        return switch (c) {
            case '"', '\\', '/' -> c;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> (char) HexFormat.fromHexDigits(new String(new char[] {next(), next(), next(), next()}));
            default -> throw error("an escape sequence");
        };
    }

    private char next() {
        if (position == text.length()) {
            throw error("the rest of the string");
        }
        return text.charAt(position++);
    }

    private boolean accept(String token) {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
        if (!text.startsWith(token, position)) {
            return false;
        }
        position += token.length();
        return true;
    }

    private void expect(String token) {
        if (!accept(token)) {
            throw error(token);
        }
    }

    private IllegalArgumentException error(String expected) {
        return new IllegalArgumentException("Invalid JSON: expected " + expected + " at character " + position);
    }
}
