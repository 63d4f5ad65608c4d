//! The adapters that implement [`crate::engine::Engine`] for each engine. The report's header lists their settings.

mod fjall;
mod kvorum;
mod redb;
mod rocksdb;

pub use self::{fjall::Fjall, kvorum::Kvorum, redb::Redb, rocksdb::Rocks};

/// The engines that can be benchmarked, in the order of the result table's columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum Name {
    /// Kvorum's storage engine.
    Kvorum,
    /// Kvorum's storage engine in the baseline build given with `--before`.
    #[value(skip)]
    Before,
    /// RocksDB, through the crate `rocksdb`.
    Rocksdb,
    /// fjall.
    Fjall,
    /// redb.
    Redb,
}

impl Name {
    /// Every engine, in the order of the table's columns.
    pub const ALL: [Self; 5] = [
        Self::Kvorum,
        Self::Before,
        Self::Rocksdb,
        Self::Fjall,
        Self::Redb,
    ];

    /// Returns the engine's name as it appears on the command line and in the JSON output.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Kvorum => "kvorum",
            Self::Before => "before",
            Self::Rocksdb => "rocksdb",
            Self::Fjall => "fjall",
            Self::Redb => "redb",
        }
    }
}

impl std::fmt::Display for Name {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(self.as_str())
    }
}

/// Calls a function that is generic over the engine, using the engine type that corresponds to `$name`.
macro_rules! with_engine {
    ($name:expr, $function:ident ( $($argument:expr),* $(,)? )) => {
        match $name {
            $crate::engines::Name::Kvorum | $crate::engines::Name::Before => {
                $function::<$crate::engines::Kvorum>($($argument),*)
            }
            $crate::engines::Name::Rocksdb => $function::<$crate::engines::Rocks>($($argument),*),
            $crate::engines::Name::Fjall => $function::<$crate::engines::Fjall>($($argument),*),
            $crate::engines::Name::Redb => $function::<$crate::engines::Redb>($($argument),*),
        }
    };
}
pub(crate) use with_engine;
