//! Helpers that save and restore disk contents, and that enumerate the kinds of data loss a power failure can cause.

use std::collections::BTreeMap;

use kvorum::vfs::{Crash, MemoryDisk, Names, Unsynced, Vfs};

/// A copy of a directory, as a map from file name to contents.
pub type Image = BTreeMap<String, Vec<u8>>;

/// Returns a copy of the current contents of every file in `vfs`.
pub fn image(vfs: &dyn Vfs) -> Image {
    let names = vfs.list().unwrap().into_iter();
    names
        .map(|name| {
            let bytes = vfs.open(&name).unwrap().read_all().unwrap();
            (name, bytes)
        })
        .collect()
}

/// Creates an in-memory disk that holds the given files, all fsynced.
pub fn disk_of(image: &Image) -> MemoryDisk {
    let disk = MemoryDisk::new();
    for (name, bytes) in image {
        let mut file = disk.open(name).unwrap();
        file.append(bytes).unwrap();
        file.sync().unwrap();
    }
    disk.sync_dir().unwrap();
    disk
}

/// The tested fractions of unsynced pages that survive a power failure.
const PAGES: [Unsynced; 5] = [
    Unsynced::Percent(0),
    Unsynced::Percent(25),
    Unsynced::Percent(50),
    Unsynced::Percent(100),
    Unsynced::Random,
];
const NAMES: [Names; 4] = [Names::Lost, Names::Kept, Names::Ordered, Names::Reordered];

/// The number of data loss modes that [`ways`] returns.
pub const WAYS: usize = PAGES.len() * NAMES.len();

/// Returns every data loss mode of a power failure, combining each outcome for unsynced pages with each outcome for
/// unsynced directory entries.
pub fn ways() -> impl Iterator<Item = Crash> {
    PAGES.into_iter().flat_map(|unsynced| {
        NAMES
            .into_iter()
            .map(move |names| Crash { unsynced, names })
    })
}

/// Returns the data loss mode at index `number` of `ways()`, wrapping around.
pub fn some_way(number: u64) -> Crash {
    let (pages, names) = (number as usize / NAMES.len(), number as usize % NAMES.len());
    Crash {
        unsynced: PAGES[pages % PAGES.len()],
        names: NAMES[names],
    }
}

/// Returns the data loss mode in which all unsynced pages and directory entries are lost.
pub fn worst() -> Crash {
    Crash {
        unsynced: Unsynced::Percent(0),
        names: Names::Lost,
    }
}
