//! Rejects a store that holds a file in an unsupported format. Such a file is intact, so it must never be repaired,
//! set aside or deleted as an orphan.

use std::collections::BTreeMap;

use crate::table::{check_footer, table_file_id};
use crate::vfs::Vfs;
use crate::wal::log_file_id;
use crate::wal::segments::check_header;
use crate::{Error, Result};

/// Checks a file's format version if it's an SSTable or a WAL segment. The manifest's is checked when it is loaded.
///
/// A damaged file passes, because the code that needs its contents reports that.
pub(super) fn check_format_version(vfs: &dyn Vfs, name: &str) -> Result<()> {
    let checked = match (log_file_id(name), table_file_id(name)) {
        (Some(id), _) => check_header(vfs, id),
        (_, Some(_)) => check_footer(&*vfs.open(name)?),
        _ => Ok(()),
    };
    match checked {
        Err(Error::InvalidArgument { detail }) => Err(Error::invalid(format!(
            "{name}: {detail}; nothing was changed"
        ))),
        Err(Error::Corruption { .. }) => Ok(()),
        other => other,
    }
}

/// Checks the WAL segments and the most recent intact SSTable, so that a larger store takes no more reads to open. If a
/// newer build has written any SSTable, it has written that one.
pub(super) fn check_recent_format_versions(vfs: &dyn Vfs, files: &[String]) -> Result<()> {
    let tables: BTreeMap<_, _> = files
        .iter()
        .filter_map(|name| Some((table_file_id(name)?, name)))
        .collect();
    let newest = tables.into_values().rfind(|name| {
        let checked = vfs.open(name).and_then(|file| check_footer(&*file));
        matches!(checked, Ok(()) | Err(Error::InvalidArgument { .. }))
    });
    for name in files
        .iter()
        .filter(|name| log_file_id(name).is_some())
        .chain(newest)
    {
        // An I/O error is reported by the code that needs the file.
        if let Err(why @ Error::InvalidArgument { .. }) = check_format_version(vfs, name) {
            return Err(why);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::file_header::header_size_bytes;
    use crate::storage::{Options, Store, repair, scrub};
    use crate::vfs::MemoryDisk;

    fn contents(disk: &dyn Vfs) -> BTreeMap<String, Vec<u8>> {
        let read = |name: String| {
            (
                name.clone(),
                disk.open(&name).unwrap().read_all().unwrap().to_vec(),
            )
        };
        disk.list().unwrap().into_iter().map(read).collect()
    }

    /// Returns a closed store with two SSTables and a write that is only in the WAL.
    fn sample_store() -> Arc<dyn Vfs> {
        let disk: Arc<dyn Vfs> = Arc::new(MemoryDisk::new());
        let store = Store::open(Arc::clone(&disk), Options::default()).unwrap();
        for key in [b"a", b"b"] {
            store.put(key, b"flushed").unwrap();
            store.flush().unwrap();
        }
        store.put(b"c", b"logged").unwrap();
        store.close().unwrap();
        disk
    }

    /// Gives a file the format version 200 and a matching checksum.
    fn raise_version(disk: &dyn Vfs, name: &str) {
        let mut bytes = contents(disk).remove(name).unwrap();
        let end = bytes.len();
        let (version_at, covered) = match &name[name.len() - 3..] {
            "kvt" => (end - 16, end - 84..end - 12),
            "kvl" => (8, 0..header_size_bytes(3) - 4),
            _ => (8, 0..header_size_bytes(1) - 4),
        };
        bytes[version_at] = 200;
        let checksum = crc32fast::hash(&bytes[covered.clone()]);
        bytes[covered.end..][..4].copy_from_slice(&checksum.to_le_bytes());
        disk.open(name).unwrap().write_at(0, &bytes).unwrap();
    }

    #[test]
    fn a_file_in_a_newer_format_changes_nothing_even_if_another_file_is_damaged() {
        let mut names = sample_store().list().unwrap();
        names.retain(|name| {
            [".kvm", ".kvl", ".kvt"]
                .iter()
                .any(|end| name.ends_with(end))
        });
        assert!(names.len() >= 4, "{names:?}");
        for newer in &names {
            for damaged in &names {
                let disk = sample_store();
                raise_version(&*disk, newer);
                let mut errors = Vec::new();
                match damaged == newer {
                    true => errors.push(scrub(&disk, |_, _| true).unwrap_err()),
                    false => disk.open(damaged).unwrap().truncate(5).unwrap(),
                }
                let before = contents(&*disk);
                let has_later_table = newer.ends_with(".kvt")
                    && names
                        .iter()
                        .any(|name| name.ends_with(".kvt") && name > newer && name != damaged);
                if !has_later_table {
                    errors.push(Store::open(Arc::clone(&disk), Options::default()).unwrap_err());
                }
                errors.push(repair(&disk).unwrap_err());
                for error in errors {
                    assert!(
                        matches!(&error, Error::InvalidArgument { detail } if detail.contains("format 200")),
                        "{newer}, {damaged}: {error}"
                    );
                }
                assert!(contents(&*disk) == before, "{newer}, {damaged}");
            }
        }
    }
}
