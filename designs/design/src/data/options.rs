//! The settings of attributes, access patterns and tables.

use crate::drawing::WrittenSettings;
use crate::setting::OptionRange::{Bytes, Choice, Fraction, Integer, Number, Rate, Text, Time};
use crate::setting::{FromOption, ModelRun, OptionSpec, choices, options};

choices! {
    IndexUpdates { Auto = "auto", Atomic = "atomic", Async = "async", Separate = "separate" }
}

options! {
    /// An entry of the `[attributes]` section.
    AttributeOptions {
        values: f64 = "values", "100M", Integer("1", "100T"), [Load], "The number of distinct values.";
        skew: f64 = "skew", "0", Number("0", "3"), [Load], "The Zipf exponent of the values' popularity.";
        hot_key: f64 = "hotkey", "0%", Fraction("0%", "99%"), [Load], "An additional fraction of the requests that have the most popular value.";
        grows: bool = "grows", "off", Choice(&["off", "on"]), [Load], "Whether each new item has a higher value, as with a timestamp.";
    }

    /// The settings of an operation that describe its data.
    PatternOptions {
        reads: String = "reads", "", Text, [Load, Search], "The data that the operation reads.";
        writes: String = "writes", "", Text, [Load, Search], "The data that it writes.";
        emits: String = "emits", "", Text, [Load, Search], "The data that it also records as an event, such as a click.";
        by: String = "by", "", Text, [Load], "The attributes that a read knows, or that identify a written item.";
        order: String = "order", "", Text, [Load], "The attribute by which a read sorts its items.";
        items: f64 = "items", "1", Integer("1", "1M"), [Load], "The number of items per request.";
        span: Option<f64> = "span", "off", Time("1s", "3650d"), [Load], "The range of time that a read covers.";
        rate: Option<f64> = "rate", "auto", Rate("0", "1000M"), [Load], "The requests per second at the peak, in place of a weight.";
        item_bytes: Option<f64> = "size", "auto", Bytes("1B", "100MB"), [Load], "The size of one item.";
    }

    /// An entry of the `[tables]` section.
    TableOptions {
        holds: String = "holds", "", Text, [Load, Search], "The data in the table.";
        store: String = "store", "", Text, [Load, Search], "The store that has the table.";
        partition: String = "partition", "", Text, [Load], "The attributes of the partition key.";
        sort: String = "sort", "", Text, [Load], "The attributes of the sort key, in order.";
        bucket: Option<f64> = "bucket", "off", Time("1s", "3650d"), [Load], "The length of a time bucket in the partition key, such as 1d.";
        shards: f64 = "shards", "1", Integer("1", "1,000"), [Load], "The number of suffixes that each partition key is split into.";
        updates: IndexUpdates = "updates", "auto", Choice(IndexUpdates::WORDS), [Load, Search],
            "Whether an index changes in the write's transaction, in the background, or in a second call.";
    }
}
