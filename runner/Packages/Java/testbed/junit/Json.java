package testbed.junit;

import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The little JSON that the routes need. A library would change the class path of the code under test. */
final class Json {
    private static final String VALUE = "(?:(?<number>\\d+)|\"(?<text>(?:[^\"\\\\]++|\\\\.)*+)\")";
    private static final Pattern SPECIAL = Pattern.compile("[\"\\\\\\p{Cntrl}]");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u.{4}|.)");

    private Json() {
    }

    /** Writes a map, a string, a number or a boolean. */
    static String write(Object value) {
        if (value instanceof Map) {
            return ((Map<?, ?>) value).entrySet().stream()
                .map(member -> write(member.getKey()) + ":" + write(member.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
        }
        if (value == null || value instanceof Number || value instanceof Boolean) {
            return String.valueOf(value);
        }
        return '"' + SPECIAL.matcher(value.toString()).replaceAll(Json::escape) + '"';
    }

    /** Returns the first member with this name, which is a string or a whole number. */
    static String member(String json, String name) {
        var found = Pattern.compile("[{,]\"" + name + "\":" + VALUE).matcher(json);
        if (!found.find()) {
            throw new ClusterException("The cluster's response lacks " + name + ": " + json);
        }
        var text = found.group("text");
        return text == null ? found.group("number") : ESCAPE.matcher(text).replaceAll(Json::unescape);
    }

    private static String escape(MatchResult letter) {
        return Matcher.quoteReplacement(String.format("\\u%04x", (int) letter.group().charAt(0)));
    }

    private static String unescape(MatchResult escape) {
        var code = escape.group(1);
        var letter = code.length() > 1
            ? (char) Integer.parseInt(code.substring(1), 16)
            : "\b\f\n\r\t\"\\/".charAt("bfnrt\"\\/".indexOf(code));
        return Matcher.quoteReplacement(String.valueOf(letter));
    }
}
