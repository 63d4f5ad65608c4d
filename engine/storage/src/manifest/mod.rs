//! The manifest: a log of version edits that records which SSTables are live, the level and sorted run of each, and the
//! first live WAL segment.
//!
//! ```text
//! VersionEdit --commit--> 000007.kvm  (snapshot, edit, edit, ...) --open--> ManifestState
//! ```
//!
//! Invariants:
//! - Edits are atomic, and an edit is durable once [`Manifest::commit`] has returned.
//! - An edit that is inconsistent with the previous state is rejected, both when it is written and when it is read.
//! - A manifest file always starts with a complete snapshot, which is fsynced before the file is renamed into place.
//!
//! The current manifest is the one with the highest ID; no pointer file refers to it. A new manifest is written under a
//! temporary name (`000008.kvm.new`), fsynced and renamed, and the directory is fsynced before the old one is deleted.
//! The highest ID therefore never belongs to a partial manifest, and there is one less file that can be corrupted. If
//! the current manifest is corrupt, the store reports [`Corruption`](Error::Corruption). It doesn't fall back to an
//! older manifest, whose SSTables may have been deleted.
//!
//! The manifest is rewritten once it grows past [`MANIFEST_GROWTH`] times the size of its snapshot. See `read.rs` for
//! the handling of torn writes, and `record.rs` and `edit.rs` for the byte format. The design follows LevelDB's
//! MANIFEST (`doc/impl.md`), except that LevelDB also keeps a `CURRENT` file.

mod edit;
mod read;
mod record;
mod state;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::base::limits::RECORD_BYTES_MAX;
use crate::describe::FileId;
use crate::vfs::{File, Vfs};
use crate::{Error, Result};

pub use edit::VersionEdit;
use read::ManifestContent;
use record::{HEADER_BYTES, Header, RecordHeaderFields, RecordKind};
pub use state::ManifestState;

/// The manifest is rewritten when it grows to this multiple of the size of its initial snapshot.
pub const MANIFEST_GROWTH: u64 = 4;
/// The minimum size, in bytes, that a manifest must reach before it is rewritten.
pub const MANIFEST_BYTES_MIN: u64 = 64 << 10;
/// The approximate size, in bytes, of each edit that a manifest snapshot is split into.
const SNAPSHOT_EDIT_BYTES: usize = 1 << 20;

const SUFFIX: &str = ".kvm";
const DRAFT_SUFFIX: &str = ".kvm.new";

/// Returns the file name of manifest `id`.
#[must_use]
pub fn manifest_file_name(id: FileId) -> String {
    format!("{id:06}{SUFFIX}")
}

fn temp_file_name(id: FileId) -> String {
    format!("{id:06}{DRAFT_SUFFIX}")
}

fn parse_manifest_file_id(name: &str) -> Option<FileId> {
    let id = name.strip_suffix(SUFFIX)?.parse().ok()?;
    (manifest_file_name(id) == name).then_some(id)
}

/// Returns the IDs of all manifest files in ascending order. The last one is the current manifest.
///
/// # Errors
/// Returns an error if the directory can't be listed.
pub fn manifests(vfs: &dyn Vfs) -> Result<Vec<FileId>> {
    let names = vfs.list()?;
    let mut ids: Vec<FileId> = names
        .iter()
        .filter_map(|name| parse_manifest_file_id(name))
        .collect();
    ids.sort();
    Ok(ids)
}

/// An open manifest, to which version edits can be committed.
#[derive(Debug)]
pub struct Manifest {
    vfs: Arc<dyn Vfs>,
    file: Box<dyn File>,
    id: FileId,
    state: ManifestState,
    /// The file offset at which the next record will be written.
    bytes: u64,
    next_number: u64,
    /// The durable watermark: all records numbered below this value have been fsynced.
    durable: u64,
    /// The file size, in bytes, at which the manifest will be rewritten.
    rewrite_at_bytes: u64,
    /// The reason that the manifest rejects further edits, if a disk failure has poisoned it.
    poison: Option<String>,
}

impl Manifest {
    /// Creates the first manifest of a new store, and returns it with its empty state. The file is durable when this
    /// returns.
    ///
    /// # Errors
    /// - [`InvalidArgument`](Error::InvalidArgument) if a manifest already exists. Nothing is changed.
    /// - Any disk error. Retry, or call [`open`](Self::open) if [`manifests`] shows that the file was created.
    pub fn create(vfs: Arc<dyn Vfs>) -> Result<(Self, ManifestState)> {
        if !manifests(&*vfs)?.is_empty() {
            return Err(Error::invalid(
                "a manifest already exists: open the store instead of creating it",
            ));
        }
        let state = ManifestState::default();
        let draft = ManifestDraft::write(&*vfs, 1, &state)?;
        draft.rename_into_place(&*vfs)?;
        let manifest = Self::from_draft(vfs, draft, state.clone());
        Ok((manifest, state))
    }

    /// Opens the current manifest, and deletes older and unfinished manifest files. The returned state is durable: the
    /// manifest is rewritten if it might not have been fsynced.
    ///
    /// # Errors
    /// - [`InvalidArgument`](Error::InvalidArgument) if there is no manifest or its format version is unsupported.
    ///   Nothing is changed.
    /// - [`Corruption`](Error::Corruption), with the file name and byte offset, if the manifest is corrupt. Nothing is
    ///   changed.
    /// - Any disk error. The call can be retried.
    pub fn open(vfs: Arc<dyn Vfs>) -> Result<(Self, ManifestState)> {
        let loaded = Self::load(vfs)?;
        let state = loaded.state().clone();
        Ok((loaded.open()?, state))
    }

    /// Reads the current manifest without modifying any file.
    ///
    /// # Errors
    /// Same as [`open`](Self::open).
    pub fn load(vfs: Arc<dyn Vfs>) -> Result<Loaded> {
        let (file, read) = Self::read_current_file(&*vfs)?;
        Ok(Loaded { vfs, file, read })
    }

    /// Creates a durable new manifest that supersedes all existing ones. Its state is the result of applying `edit` to
    /// an empty state.
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) if the edit is invalid, or any disk error. The previous manifest then
    /// remains current, except that the new one may take effect if only the directory fsync failed.
    pub fn replace(vfs: Arc<dyn Vfs>, edit: &VersionEdit) -> Result<Self> {
        let state = ManifestState::default().with_edit_applied(edit)?;
        let id = manifests(&*vfs)?.last().map_or(1, |last| last + 1);
        let draft = ManifestDraft::write(&*vfs, id, &state)?;
        draft.rename_into_place(&*vfs)?;
        Ok(Self::from_draft(vfs, draft, state))
    }

    /// Returns the state recorded in the current manifest, without modifying any file. The `verify` and `dump` commands
    /// use this.
    ///
    /// # Errors
    /// Same as [`open`](Self::open).
    pub fn inspect(vfs: &dyn Vfs) -> Result<ManifestState> {
        Ok(Self::read_current_file(vfs)?.1.state)
    }

    fn read_current_file(vfs: &dyn Vfs) -> Result<(Box<dyn File>, ManifestContent)> {
        let Some(id) = manifests(vfs)?.pop() else {
            return Err(Error::invalid(
                "the folder has no manifest, so it is not a Kvorum store: check the path",
            ));
        };
        let file = vfs.open(&manifest_file_name(id))?;
        let read = read::replay_manifest(id, &file.read_all()?)?;
        Ok((file, read))
    }

    /// Creates a `Manifest` from a draft that has just been renamed into place, and appends a sync marker to it.
    fn from_draft(vfs: Arc<dyn Vfs>, draft: ManifestDraft, state: ManifestState) -> Self {
        let mut manifest = Self {
            vfs,
            file: draft.file,
            id: draft.id,
            state,
            bytes: draft.bytes,
            next_number: draft.next_number,
            durable: draft.next_number,
            rewrite_at_bytes: rewrite_threshold_bytes(draft.bytes),
            poison: None,
        };
        manifest.append_sync_marker();
        manifest
    }

    /// Returns the current state, with all committed edits applied.
    #[must_use]
    pub fn state(&self) -> &ManifestState {
        &self.state
    }

    /// Returns the size of the manifest file, in bytes.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns whether a disk failure has left the manifest's on-disk state unknown. If so, all further commits are
    /// rejected until the store is reopened.
    #[must_use]
    pub fn is_poisoned(&self) -> bool {
        self.poison.is_some()
    }

    /// Appends `edit` to the manifest, fsyncs it, and applies it to the state.
    ///
    /// # Errors
    /// - [`Corruption`](Error::Corruption) if the edit is inconsistent with the state ([`ManifestState::with_edit_applied`]).
    ///   Nothing is changed.
    /// - [`TooLarge`](Error::TooLarge) if the edit exceeds the maximum record size. Nothing is changed.
    /// - Any disk error. If [`is_poisoned`](Self::is_poisoned) is false, nothing is changed and the commit can be
    ///   retried. If it is true, the edit may or may not be present when the store is reopened, so the caller must not
    ///   delete any file that the edit adds or removes.
    /// - [`Io`](Error::Io) if the manifest was already poisoned. Nothing is changed.
    pub fn commit(&mut self, edit: &VersionEdit) -> Result<()> {
        if let Some(why) = &self.poison {
            return Err(Error::io(format!(
                "the manifest is read-only because {why}: check the disk, then reopen the store"
            )));
        }
        let next = self.state.with_edit_applied(edit)?;
        self.append_edit(edit)?;
        self.state = next;
        self.append_sync_marker();
        if self.bytes >= self.rewrite_at_bytes {
            self.rewrite_as_snapshot();
        }
        Ok(())
    }

    fn append_edit(&mut self, edit: &VersionEdit) -> Result<()> {
        let mut record = Vec::new();
        let label = self.next_record_header(RecordKind::Edit);
        record::encode_record(self.id, self.bytes, label, &mut record, |out| {
            edit.encode(out);
        });
        if record.len() > RECORD_BYTES_MAX {
            return Err(Error::TooLarge {
                what: "manifest edit",
                actual: record.len(),
                limit: RECORD_BYTES_MAX,
            });
        }
        if let Err(error) = self.file.write_at(self.bytes, &record) {
            // The failed write may still have stored the complete edit. Truncate and fsync the file to be sure that it
            // is gone.
            let cut = self
                .file
                .truncate(self.bytes)
                .and_then(|()| self.file.sync());
            if cut.is_err() {
                self.poison = Some(format!(
                    "a write failed and could not be rolled back ({error})"
                ));
                // The truncation may have reached the OS page cache but not the disk. After a
                // reboot, the store reads what is really on disk. If it is reopened without one, it
                // reads the cached file, which may end in a sync marker and look durable even
                // though a power failure could bring the failed edit back. A stray byte after the
                // marker makes `Loaded::open` write a new manifest instead of reusing this one.
                let _ = self.file.write_at(self.bytes, &[0]);
            }
            return Err(error);
        }
        if let Err(error) = self.file.sync() {
            self.poison = Some(format!("an fsync failed ({error})"));
            return Err(error);
        }
        self.bytes += record.len() as u64;
        self.next_number += 1;
        self.durable = self.next_number;
        Ok(())
    }

    /// Returns the header fields for the next record of the given kind.
    fn next_record_header(&self, kind: RecordKind) -> RecordHeaderFields {
        RecordHeaderFields {
            kind,
            number: self.next_number,
            durable: self.durable,
        }
    }

    /// Appends a sync marker, which records that all earlier records are durable. Write errors are ignored, because the
    /// next edit is longer than a marker and overwrites any partial one.
    fn append_sync_marker(&mut self) {
        let mut record = Vec::new();
        let label = self.next_record_header(RecordKind::Mark);
        record::encode_record(self.id, self.bytes, label, &mut record, |_| {});
        if self.file.write_at(self.bytes, &record).is_ok() {
            self.bytes += record.len() as u64;
            self.next_number += 1;
        }
    }

    /// Replaces the manifest with a new file that holds a snapshot of the current state.
    ///
    /// No error is returned, because the committed edits are durable either way. If writing the new file fails, the old
    /// manifest stays in use. If the rename or directory fsync fails, it is unknown which file is current, so the
    /// manifest is poisoned.
    fn rewrite_as_snapshot(&mut self) {
        let draft = match ManifestDraft::write(&*self.vfs, self.id + 1, &self.state) {
            Ok(draft) => draft,
            Err(_) => {
                self.rewrite_at_bytes = self.bytes.saturating_mul(2);
                return;
            }
        };
        if let Err(error) = draft.rename_into_place(&*self.vfs) {
            self.poison = Some(format!(
                "the rename or directory fsync that installs a new manifest failed ({error})"
            ));
            return;
        }
        let old = manifest_file_name(self.id);
        let state = core::mem::take(&mut self.state);
        *self = Self::from_draft(Arc::clone(&self.vfs), draft, state);
        // Ignore errors: the next open deletes any old manifest.
        let _ = self.vfs.remove(&old);
    }
}

/// A manifest that has been read but not yet opened for writing.
#[derive(Debug)]
pub struct Loaded {
    vfs: Arc<dyn Vfs>,
    file: Box<dyn File>,
    read: ManifestContent,
}

impl Loaded {
    /// Returns the state recorded in the manifest.
    #[must_use]
    pub fn state(&self) -> &ManifestState {
        &self.read.state
    }

    /// Opens the manifest for writing, makes sure that its state is durable, and deletes older and unfinished manifest
    /// files.
    ///
    /// A manifest that ends with a sync marker is already durable and is reused. Any other may have had a failed fsync,
    /// and a second fsync would prove nothing. Its state is written to a new manifest instead, which takes a few dozen
    /// bytes per SSTable.
    ///
    /// # Errors
    /// Returns any disk error. Load the manifest again to retry.
    pub fn open(self) -> Result<Manifest> {
        let Self { vfs, file, read } = self;
        let manifest = if read.proven {
            Manifest {
                vfs,
                file,
                id: read.header.id,
                state: read.state,
                bytes: read.whole_bytes,
                next_number: read.next_number,
                durable: read.durable,
                rewrite_at_bytes: rewrite_threshold_bytes(read.header.snapshot_bytes),
                poison: None,
            }
        } else {
            let draft = ManifestDraft::write(&*vfs, read.header.id + 1, &read.state)?;
            draft.rename_into_place(&*vfs)?;
            Manifest::from_draft(vfs, draft, read.state)
        };
        let id = manifest.id;
        for name in manifest.vfs.list()? {
            let older = parse_manifest_file_id(&name).is_some_and(|older| older < id);
            if older || name.ends_with(DRAFT_SUFFIX) {
                manifest.vfs.remove(&name)?;
            }
        }
        Ok(manifest)
    }
}

fn rewrite_threshold_bytes(snapshot_bytes: u64) -> u64 {
    snapshot_bytes
        .saturating_mul(MANIFEST_GROWTH)
        .max(MANIFEST_BYTES_MIN)
}

/// A new manifest file that is complete and fsynced, but still has its temporary name.
struct ManifestDraft {
    file: Box<dyn File>,
    id: FileId,
    bytes: u64,
    next_number: u64,
}

impl ManifestDraft {
    fn write(vfs: &dyn Vfs, id: FileId, state: &ManifestState) -> Result<Self> {
        let name = temp_file_name(id);
        let written = Self::write_snapshot(vfs, id, state);
        if written.is_err() && vfs.exists(&name).unwrap_or(false) {
            // Ignore a failure to clean up and report the original error. The next open deletes any leftover draft.
            let _ = vfs.remove(&name);
        }
        written
    }

    fn write_snapshot(vfs: &dyn Vfs, id: FileId, state: &ManifestState) -> Result<Self> {
        let mut out = vec![0; HEADER_BYTES];
        let mut label = RecordHeaderFields {
            kind: RecordKind::Edit,
            number: 0,
            durable: 0,
        };
        for edit in state.to_snapshot_edits(SNAPSHOT_EDIT_BYTES) {
            let offset = out.len() as u64;
            record::encode_record(id, offset, label, &mut out, |out| edit.encode(out));
            label.number += 1;
        }
        let header = Header {
            id,
            snapshot_bytes: out.len() as u64,
        };
        out[..HEADER_BYTES].copy_from_slice(&header.encode());
        let name = temp_file_name(id);
        if vfs.exists(&name)? {
            // Delete a leftover draft instead of reusing it. Its directory entry may not be durable, and another fsync
            // wouldn't fix that.
            vfs.remove(&name)?;
        }
        let mut file = vfs.open(&name)?;
        file.write_at(0, &out)?;
        file.sync()?;
        Ok(Self {
            file,
            id,
            bytes: out.len() as u64,
            next_number: label.number,
        })
    }

    fn rename_into_place(&self, vfs: &dyn Vfs) -> Result<()> {
        vfs.rename(&temp_file_name(self.id), &manifest_file_name(self.id))?;
        vfs.sync_dir()
    }
}
