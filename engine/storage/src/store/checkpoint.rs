//! Checkpoints: independent copies of a store, made of hard links to its SSTables and a new manifest.

use std::sync::Arc;

use super::{Store, lock};
use crate::manifest::{Manifest, VersionEdit};
use crate::table::table_file_name;
use crate::{Error, Result};

impl Store {
    /// Creates a new store in `folder` that contains every write made so far. SSTables are immutable, so they are
    /// hard-linked instead of copied. The two stores are independent afterward.
    ///
    /// `folder` is either the name of a subdirectory of this store or, on a real disk, an absolute path on the same
    /// filesystem.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`], without changing anything, if the directory already contains files.
    /// Otherwise the same as [`flush`](Self::flush).
    pub fn checkpoint(&self, folder: &str) -> Result<()> {
        let target = self.env.vfs.folder(folder)?;
        if !target.list()?.is_empty() {
            return Err(Error::invalid(format!(
                "the folder '{folder}' is not empty: a checkpoint needs an empty folder"
            )));
        }
        self.flush()?;
        // Hold the manifest lock so that compaction can't delete an SSTable before it is linked.
        let manifest = lock(&self.tables.manifest);
        let view = self.views.load_full();
        let mut edit = VersionEdit::default();
        for (place, table) in view.levels.tables() {
            let meta = table.meta();
            let name = table_file_name(meta.id);
            self.env.vfs.link(&name, folder, &name)?;
            edit.last_sequence = edit.last_sequence.max(Some(meta.sequence_max));
            edit.added.push((place, Arc::clone(meta)));
        }
        drop(manifest);
        edit.last_sequence = Some(self.visible_sequence().max(edit.last_sequence.unwrap_or(0)));
        edit.next_file = Some(self.env.allocate_file_id());
        edit.log_min = edit.next_file;
        // Make the hard links durable before writing the manifest, because a directory with a manifest must be a
        // complete store.
        target.sync_dir()?;
        Manifest::replace(target, &edit)?;
        self.sync_folder()
    }

    /// Fsyncs the store's directory so that its entries survive a power failure. Poisons the store if the fsync fails.
    pub(super) fn sync_folder(&self) -> Result<()> {
        let synced = self.env.vfs.sync_dir();
        synced.map_err(|why| self.env.poison(&why))
    }
}
