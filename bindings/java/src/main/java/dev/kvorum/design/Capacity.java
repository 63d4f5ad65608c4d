package dev.kvorum.design;

import dev.kvorum.internal.DesignProcess;
import java.util.HashMap;
import java.util.Map;

/** Estimates how many nodes a workload needs, as {@code kvorum estimate} does. */
public final class Capacity {

    private Capacity() {}

    /**
     * Makes an estimate for the default hardware.
     *
     * @param inputs the workload, such as {@code CapacityInputs.defaults().withUsers("200m")}
     * @return the estimate
     */
    public static CapacityEstimate estimate(CapacityInputs inputs) {
        return call(inputs, Map.of());
    }

    /**
     * Makes an estimate for a built-in hardware profile.
     *
     * @param inputs the workload
     * @param hardware {@code ssd}, {@code nvme} or {@code cache}
     * @return the estimate
     */
    public static CapacityEstimate estimate(CapacityInputs inputs, String hardware) {
        return call(inputs, Map.of("hardware", hardware));
    }

    /**
     * Makes an estimate for your own hardware.
     *
     * @param inputs the workload
     * @param hardware the name of a profile in the catalog
     * @param catalog a catalog in the format of {@code kvorum estimate --print-catalog}
     * @return the estimate
     */
    public static CapacityEstimate estimate(CapacityInputs inputs, String hardware, String catalog) {
        return call(inputs, Map.of("hardware", hardware, "catalog", catalog));
    }

    private static CapacityEstimate call(CapacityInputs inputs, Map<String, String> options) {
        Map<String, Object> request = new HashMap<>(options);
        request.put("call", "estimate");
        request.put("inputs", inputs.toMap());
        return new CapacityEstimate(DesignProcess.call(request));
    }
}
