//! Recognizes the product that a box names, and reads the limits of products and their known differences from `products.toml`.

use std::sync::LazyLock;

use kvorum::blocking::RealStore;
use serde::Deserialize;
use toml::{Table, Value};

use crate::drawing::{DesignDrawing, DrawnBox, SettingsByName, WrittenSettings};
use crate::file::{flatten, text_list};
use crate::graph::{BoxIndex, DesignGraph, GraphBox};
use crate::guess::guess_kind;
use crate::options::{BehaviorKind, MachineOptions, ManagedStore};
use crate::part::PARTS_SETTING;
use crate::setting::OptionRange::{Bytes, Choice, Integer, Number, Rate, Text, Time};
use crate::setting::{FromOption, ModelRun, OptionSpec, options};
use crate::zookeeper::ENSEMBLE_KIND;

options! {
    /// A product's limits, and its prices in US dollars.
    ProductFigures {
        name: String = "name", "", Text, [], "The product's name.";
        behavior: BehaviorKind = "behavior", "queue", Choice(BehaviorKind::WORDS), [], "The boxes that can be this product.";
        note: String = "note", "", Text, [], "What the report says about it.";
        batch: Option<f64> = "batch", "off", Integer("1", "1M"), [Load], "The messages per request to a broker, if it isn't managed.";
        rate: f64 = "rate", "off", Rate("1", "1000M"), [Load], "The most requests per second.";
        bandwidth: f64 = "bandwidth", "off", Bytes("1MB/s", "100GB/s"), [Load], "The most bytes per second.";
        key_rate: f64 = "keyrate", "off", Rate("1", "1000M"), [Load], "The most requests per second for one key.";
        key_bandwidth: f64 = "keybandwidth", "off", Bytes("1MB/s", "100GB/s"), [Load], "The most bytes per second for one key.";
        message_bytes: f64 = "message", "off", Bytes("1B", "100MB"), [Load], "The size of the largest message.";
        retention: f64 = "retention", "off", Time("1s", "365d"), [Load], "The longest retention.";
        unit_bytes: f64 = "unit", "off", Bytes("1B", "100MB"), [Load], "The size of one billed unit, if that isn't a whole request.";
        usd_per_million_sent: f64 = "send", "0", Number("0", "1M"), [Load], "The price of a million units that arrive.";
        usd_per_million_received: f64 = "receive", "0", Number("0", "1M"), [Load], "The price of a million units that a consumer takes.";
        usd_per_gb: f64 = "transfer", "0", Number("0", "1M"), [Load], "The price of a gigabyte.";
        usd_per_month: f64 = "monthly", "0", Number("0", "1M"), [Load], "The fixed price in each region.";
        latency: f64 = "latency", "0", Time("0", "1s"), [Load], "The assumed time for a request.";
    }

    /// The limits of a kind of store. DynamoDB counts requests in read and write units.
    StoreLimits {
        key_reads: f64 = "keyreads", "off", Rate("1", "1000M"), [Load], "The most reads per second for one partition.";
        key_writes: f64 = "keywrites", "off", Rate("1", "1000M"), [Load], "The most writes per second for one partition.";
        quota: f64 = "quota", "off", Rate("1", "1000M"), [Load], "The default quota for one table's reads per second, and for its writes.";
        item_bytes: f64 = "item", "off", Bytes("1B", "100MB"), [Load], "The size of the largest item.";
        partition_bytes: f64 = "partition", "off", Bytes("1B", "1TB"), [Load], "The most data in a partition that can't be split.";
        local_indexes: f64 = "localindexes", "off", Integer("1", "1M"), [Load], "The most local secondary indexes of one table.";
    }
}

impl StoreLimits {
    /// Returns the reads and the writes that one partition serves per second.
    #[must_use]
    pub fn key_rates(&self) -> [f64; 2] {
        [self.key_reads, self.key_writes]
    }
}

impl ManagedStore {
    /// Returns the limits of this kind of store.
    #[must_use]
    pub fn limits(self) -> &'static StoreLimits {
        &product_table().stores[self as usize]
    }
}

/// The claims that a [`ProductDifference`] is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ClaimFamily {
    Availability,
    Durability,
    Reads,
}

/// A rule of a product that the box which runs for it doesn't follow. `products.toml` explains the fields.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProductDifference {
    names: Vec<String>,
    unless: Vec<String>,
    pub claims: ClaimFamily,
    pub faults: Vec<String>,
    pub is_stronger: bool,
    pub rule: String,
}

/// What a box's name says about its limits and prices.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct BoxProduct {
    pub figures: Option<&'static ProductFigures>,
    /// A product that the box names, but whose limits and prices don't apply.
    pub unmodeled: Option<&'static str>,
}

struct ProductTable {
    products: Vec<ProductFigures>,
    generic: Vec<String>,
    differences: Vec<ProductDifference>,
    /// The limits of each [`ManagedStore`], in order.
    stores: Vec<StoreLimits>,
}

fn product_table() -> &'static ProductTable {
    static TABLE: LazyLock<Option<ProductTable>> = LazyLock::new(|| {
        let table: Table =
            toml::from_str(kvorum_data_files::text("designs/design/products.toml")).ok()?;
        let settings = |entry: &Value| flatten(entry.as_table()?).ok();
        let entries = table.get("product")?.as_array()?.iter();
        let products = entries.map(|it| ProductFigures::parse(&settings(it)?).ok());
        let stores = (ManagedStore::WORDS.iter())
            .map(|it| StoreLimits::parse(&settings(table.get("store")?.get(*it)?)?).ok());
        Some(ProductTable {
            products: products.collect::<Option<_>>()?,
            generic: text_list(table.get("generic")?).ok()?,
            differences: table.get("difference")?.clone().try_into().ok()?,
            stores: stores.collect::<Option<_>>()?,
        })
    });
    TABLE
        .as_ref()
        .expect("every product must have valid figures")
}

/// Returns whether a word is the name of a product that the engine's table of real stores lacks.
pub(crate) fn is_other_product(word: &str) -> bool {
    let mut names = product_table().generic.iter();
    names.any(|it| it.eq_ignore_ascii_case(word))
        && word.to_lowercase().parse::<RealStore>().is_err()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_ascii_alphanumeric())
}

fn has_word(text: &str, name: &str) -> bool {
    words(text).any(|it| it.eq_ignore_ascii_case(name))
}

/// Returns whether a design describes a box's machines, which a managed product doesn't have.
fn describes_machines(drawing: &DesignDrawing, drawn: &DrawnBox) -> bool {
    let has = |name: &str, value: &str| drawn.settings.get(name).is_some_and(|it| it == value);
    let mut names = MachineOptions::SPECS
        .iter()
        .map(|it| it.name)
        .chain(["hotcopies"]);
    names.any(|it| drawn.settings.contains_key(it))
        || has("durability", "memory")
        || has("scope", "local")
        || drawing
            .events
            .iter()
            .any(|it| it.contains(&format!("{} node", drawn.id)))
}

impl BoxProduct {
    pub(crate) fn of_box(drawing: &DesignDrawing, drawn: &DrawnBox, kind: BehaviorKind) -> Self {
        let ProductTable {
            products, generic, ..
        } = product_table();
        let label = drawn.settings.text("label");
        let texts = [label, &drawn.kind].map(|it| Vec::from_iter(words(it)));
        let names = |text: &[&str], name: &str| {
            words(name).all(|word| text.iter().any(|it| it.eq_ignore_ascii_case(word)))
        };
        // A "Postgres client" or a "Redis updater" isn't that product.
        let own_texts =
            &texts[usize::from(matches!(kind, BehaviorKind::Client | BehaviorKind::Worker))..];
        let unmodeled = generic
            .iter()
            .map(String::as_str)
            .find(|name| own_texts.iter().any(|it| names(it, name)));
        let figures = products
            .iter()
            .find(|it| it.behavior == kind && texts.iter().any(|text| names(text, &it.name)));
        match figures {
            // The kind `sqs` is also what a label such as "ActiveMQ" gets.
            Some(_) if unmodeled.is_some() && kind == BehaviorKind::Queue => Self {
                figures: None,
                unmodeled,
            },
            Some(it) if it.batch.is_none() && describes_machines(drawing, drawn) => Self {
                figures: None,
                unmodeled: Some(&it.name),
            },
            _ => Self { figures, unmodeled },
        }
    }
}

impl DesignGraph {
    /// Returns the product that a store's kind, parts or label names, unless it is one of the engine's real stores.
    #[must_use]
    pub fn other_product(&self, index: BoxIndex) -> Option<&'static str> {
        let (each, drawn) = (self.boxes.get(index)?, self.drawing.boxes.get(index)?);
        each.as_store()?;
        let parts = drawn.settings.text(PARTS_SETTING);
        let texts = [drawn.kind.as_str(), parts, drawn.settings.text("label")];
        let named = texts.into_iter().find_map(|text| {
            let mut names = product_table().generic.iter().map(String::as_str);
            // A store of "Spark results" isn't Spark.
            let holds_values = |name| guess_kind(name).is_some_and(|it| it.behavior.holds_values());
            names.find(|&it| has_word(text, it) && is_other_product(it) && holds_values(it))
        });
        match each.preset.name.as_str() {
            ENSEMBLE_KIND => named.or(Some("ZooKeeper")),
            _ if texts.iter().any(|it| has_word(it, "S3")) => named.or(Some("S3")),
            _ => named,
        }
    }

    /// Returns the rules of the product that a box names, where its runs follow others.
    ///
    /// A label says less than a kind does, so it only keeps the product from being blamed for a failure that it lacks.
    #[must_use]
    pub fn product_differences(&self, index: BoxIndex) -> Vec<&'static ProductDifference> {
        let Some(drawn) = self.drawing.boxes.get(index) else {
            return Vec::new();
        };
        let is_store = self.boxes[index].as_store().is_some();
        let applies = |difference: &&ProductDifference| {
            let is_named = difference.names.iter().any(|name| {
                has_word(&drawn.kind, name)
                    || has_word(drawn.settings.text(PARTS_SETTING), name)
                    || is_store
                        && difference.is_stronger
                        && has_word(drawn.settings.text("label"), name)
            });
            let mut overruling = difference.unless.iter();
            is_named && !overruling.any(|it| drawn.settings.contains_key(it))
        };
        product_table().differences.iter().filter(applies).collect()
    }
}

impl GraphBox {
    /// Returns the figures of a queue or a CDN that has no machines of its own.
    #[must_use]
    pub fn managed_product(&self) -> Option<&'static ProductFigures> {
        self.product.figures.filter(|it| it.batch.is_none())
    }
}
