// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;

/**
 * Prices per month, in US dollars. They don't include staff, backups or discounts.
 */
public final class MonthlyCost extends DesignRecord {
    MonthlyCost(Object json) {
        super(json);
    }

    /**
     * The parts of the design that cost something.
     *
     * @return the value
     */
    public List<CostItem> items() {
        return toList(field("items"), item -> new CostItem(item));
    }

    /**
     * The sum of the items.
     *
     * @return the value
     */
    public double totalUsd() {
        return toDouble(field("total_usd"));
    }

    /**
     * The price with on-demand DynamoDB in place of each key-value store. It includes the other boxes and their
     * traffic.
     *
     * @return the value
     */
    public double dynamodbOnDemandUsd() {
        return toDouble(field("dynamodb_on_demand_usd"));
    }

    /**
     * The same, with capacity that is provisioned for the peak.
     *
     * @return the value
     */
    public double dynamodbProvisionedUsd() {
        return toDouble(field("dynamodb_provisioned_usd"));
    }

    /**
     * The region and date of the prices.
     *
     * @return the value
     */
    public String prices() {
        return (String) field("prices");
    }
}
