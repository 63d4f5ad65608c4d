import dev.kvorum.design.Capacity;
import dev.kvorum.design.CapacityInputs;
import dev.kvorum.design.Design;
import dev.kvorum.design.DesignRecord;
import dev.kvorum.internal.Json;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Prints a design's results as JSON for test_designs.py. Every value comes from its typed accessor. */
public class DesignFigures {
    public static void main(String[] args) throws Exception {
        Design design = Design.load(Path.of(args[0]));
        CapacityInputs inputs =
                CapacityInputs.defaults().withUsers(2e9).withItem("4KB").withReplication(5);
        Map<String, Object> figures = Map.of(
                "contents", read(design.contents()),
                "load", read(design.runLoad()),
                "claims", read(design.check().results()),
                "estimate", read(Capacity.estimate(inputs, "nvme")));
        System.out.write(Json.write(figures).getBytes(StandardCharsets.UTF_8));
        System.out.flush();
    }

    static Object read(Object value) throws ReflectiveOperationException {
        if (value instanceof DesignRecord) {
            Map<String, Object> fields = new HashMap<>();
            for (Method accessor : value.getClass().getDeclaredMethods()) {
                if (Modifier.isPublic(accessor.getModifiers())) {
                    String name = accessor.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
                    fields.put(name, read(accessor.invoke(value)));
                }
            }
            return fields;
        } else if (value instanceof List<?> list) {
            List<Object> items = new ArrayList<>();
            for (Object item : list) {
                items.add(read(item));
            }
            return items;
        } else if (value instanceof Optional<?> optional) {
            return read(optional.orElse(null));
        }
        return value instanceof Enum<?> constant ? constant.name().toLowerCase(Locale.ROOT) : value;
    }
}
