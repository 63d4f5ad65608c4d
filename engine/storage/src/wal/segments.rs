//! File names of WAL segments, and recycling of obsolete segments.
//!
//! | Name | Contents |
//! |---|---|
//! | `000123.kvl` | Segment 123. Its header is always complete and durable. |
//! | `000123.kvr` | A spare file that can become a segment. Its contents are ignored. |
//!
//! A segment is created as a `.kvr` file and renamed only after its header is fsynced, so even after a crash a `.kvl`
//! file never has a stale header. An obsolete segment is renamed back to `.kvr` for reuse. Its disk blocks are already
//! allocated and written, which makes fsyncs of the next segment cheaper.

use super::reader::SegmentReader;
use super::{LOG_RECYCLED_MAX, LOG_SPARE_BYTES_MAX};
use crate::describe::FileId;
use crate::entry::Sequence;
use crate::vfs::Vfs;
use crate::{Error, Result};

const SEGMENT_SUFFIX: &str = ".kvl";
const SPARE_SUFFIX: &str = ".kvr";

/// Returns the file name of WAL segment `id`.
#[must_use]
pub fn log_file_name(id: FileId) -> String {
    format!("{id:06}{SEGMENT_SUFFIX}")
}

/// Parses the ID from a WAL segment's file name. Returns `None` for any other name.
#[must_use]
pub fn log_file_id(name: &str) -> Option<FileId> {
    let id = name.strip_suffix(SEGMENT_SUFFIX)?.parse().ok()?;
    (log_file_name(id) == name).then_some(id)
}

/// Returns the file name that segment `id` has while it is being created, and again while it waits to be recycled.
pub(super) fn spare_file_name(id: FileId) -> String {
    format!("{id:06}{SPARE_SUFFIX}")
}

/// Returns the IDs of all WAL segments in the directory, in ascending order.
///
/// # Errors
/// Returns an error if the directory can't be listed.
pub fn segments(vfs: &dyn Vfs) -> Result<Vec<FileId>> {
    let mut ids: Vec<FileId> = vfs
        .list()?
        .iter()
        .filter_map(|name| log_file_id(name))
        .collect();
    ids.sort();
    Ok(ids)
}

/// Returns the sequence number of the last write before the oldest WAL segment, or `None` if no segment has a valid header.
pub(crate) fn last_sequence_before_log(vfs: &dyn Vfs) -> Result<Option<Sequence>> {
    for id in segments(vfs)? {
        match SegmentReader::open(vfs, id) {
            Ok(reader) => return Ok(Some(reader.header.first_sequence.saturating_sub(1))),
            Err(Error::Corruption { .. }) => {}
            Err(why) => return Err(why),
        }
    }
    Ok(None)
}

/// Validates the header of segment `id`, which holds its format version.
pub(crate) fn check_header(vfs: &dyn Vfs, id: FileId) -> Result<()> {
    SegmentReader::open(vfs, id).map(drop)
}

/// Returns the names of the spare files that can be recycled as WAL segments, oldest first.
///
/// # Errors
/// Returns an error if the directory can't be listed.
pub fn spares(vfs: &dyn Vfs) -> Result<Vec<String>> {
    let mut names = vfs.list()?;
    names.retain(|name| name.ends_with(SPARE_SUFFIX));
    Ok(names)
}

/// The outcome of retiring an obsolete WAL segment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Retired {
    /// The file was kept for recycling, under this name.
    Kept(String),
    /// The file was deleted.
    Removed,
}

/// Removes segment `id` from the WAL. Up to [`LOG_RECYCLED_MAX`] files are kept for recycling, and the rest are
/// deleted.
///
/// Call this only after a durable manifest edit has made the segment obsolete. It is then harmless if a crash undoes
/// the rename or deletion.
///
/// # Errors
/// Returns any disk error. The segment may then still exist, and the call can be retried. A segment that is already
/// gone is not an error.
pub fn retire(vfs: &dyn Vfs, id: FileId) -> Result<Retired> {
    let name = log_file_name(id);
    if !vfs.exists(&name)? {
        return Ok(Retired::Removed);
    }
    let roomy = vfs.open(&name)?.len()? <= LOG_SPARE_BYTES_MAX;
    if roomy && spares(vfs)?.len() < LOG_RECYCLED_MAX {
        let spare = spare_file_name(id);
        vfs.rename(&name, &spare)?;
        return Ok(Retired::Kept(spare));
    }
    vfs.remove(&name)?;
    Ok(Retired::Removed)
}
