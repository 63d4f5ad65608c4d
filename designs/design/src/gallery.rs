//! The example designs, from the `gallery` folder.

/// A graph file with a title, a description and a layout.
#[derive(Clone, Copy, Debug)]
pub struct GalleryDesign {
    pub id: &'static str,
    pub text: &'static str,
}

macro_rules! gallery {
    ($($id:literal),*) => {
        &[$(GalleryDesign { id: $id, text: include_str!(concat!("../gallery/", $id, ".toml")) }),*]
    };
}

/// The examples, from the simplest to the most advanced.
pub const GALLERY: &[GalleryDesign] = gallery![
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
    "multi-region"
];
