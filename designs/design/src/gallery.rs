//! The example designs, from `lessons/gallery`.

use std::sync::LazyLock;

/// A graph file with a title, a description and a layout.
#[derive(Clone, Copy, Debug)]
pub struct GalleryDesign {
    pub id: &'static str,
    pub text: &'static str,
}

const IDS: [&str; 13] = [
    "hash-map",
    "key-value-store",
    "one-server",
    "read-replicas",
    "cache-aside",
    "dynamo-ring",
    "leader-per-partition",
    "url-shortener",
    "rate-limiter",
    "view-counter",
    "orders",
    "search-index",
    "multi-region",
];

/// Returns the examples, from the simplest to the most advanced.
#[must_use]
pub fn gallery() -> &'static [GalleryDesign] {
    static ALL: LazyLock<[GalleryDesign; IDS.len()]> = LazyLock::new(|| {
        IDS.map(|id| GalleryDesign {
            id,
            text: kvorum_data_files::text(&format!("lessons/gallery/{id}.toml")),
        })
    });
    &*ALL
}
