//! The table cache, which limits the number of open SSTables.
//!
//! Each open SSTable uses a file descriptor, plus memory for its filter and index, so a store may not be able to keep
//! them all open. A [`TableHandle`] represents an SSTable whether or not it is open. Getting the reader of an open
//! SSTable takes one lock-free load. Opening an SSTable may close another, chosen by the CLOCK algorithm. Reads in
//! progress keep a closed SSTable's reader alive until they finish.

use core::fmt;
use core::ops::Deref;
use core::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use arc_swap::{ArcSwapOption, Guard};

use super::reader::{TableContext, TableReader};
use super::table_file_name;
use crate::describe::TableMeta;
use crate::vfs::{File, Vfs};
use crate::{Error, Result};

/// Opens SSTables on demand, and closes those that haven't been used recently when too many are open.
#[derive(Debug)]
pub struct TableCache {
    vfs: Arc<dyn Vfs>,
    context: TableContext,
    open_max: usize,
    ring: Mutex<OpenTables>,
}

/// The CLOCK ring of open SSTables. The entry for a dropped handle remains until the clock hand reaches it.
#[derive(Debug, Default)]
struct OpenTables {
    handles: Vec<Weak<TableHandle>>,
    hand: usize,
}

/// Locks `mutex`, ignoring poisoning. The protected state is consistent at every point where a panic could occur.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl TableCache {
    /// Creates a table cache that keeps at most `open_max` SSTables from `vfs` open. A limit of 0 is treated as 1.
    #[must_use]
    pub fn new(vfs: Arc<dyn Vfs>, context: TableContext, open_max: usize) -> Arc<Self> {
        Arc::new(Self {
            vfs,
            context,
            open_max: open_max.max(1),
            ring: Mutex::default(),
        })
    }

    /// Returns the block cache, counters and settings that all SSTables share.
    #[must_use]
    pub fn context(&self) -> &TableContext {
        &self.context
    }

    /// Creates a handle for the SSTable that `meta` describes. The file is opened on first use.
    #[must_use]
    pub fn handle(self: &Arc<Self>, meta: Arc<TableMeta>) -> Arc<TableHandle> {
        Arc::new_cyclic(|this| TableHandle {
            meta,
            cache: Arc::clone(self),
            this: Weak::clone(this),
            reader: ArcSwapOption::empty(),
            asked: AtomicBool::new(false),
            opening: Mutex::new(()),
        })
    }

    /// Returns the number of open SSTables.
    #[must_use]
    pub fn open_table_count(&self) -> usize {
        let ring = lock(&self.ring);
        let handles = ring.handles.iter().filter_map(Weak::upgrade);
        handles.filter(|handle| handle.is_open()).count()
    }

    /// Returns the memory held by the filters and indexes of all open SSTables, in bytes. Cached blocks are not
    /// included.
    #[must_use]
    pub fn pinned_bytes(&self) -> u64 {
        let ring = lock(&self.ring);
        let handles = ring.handles.iter().filter_map(Weak::upgrade);
        handles
            .filter_map(|handle| Some(handle.reader.load().as_ref()?.pinned_bytes()))
            .sum()
    }

    /// Registers a newly opened SSTable, then closes SSTables until at most `open_max` are open.
    fn register_and_evict_excess(&self, handle: &Weak<TableHandle>) {
        let mut ring = lock(&self.ring);
        ring.handles.push(Weak::clone(handle));
        while ring.handles.len() > self.open_max {
            ring.evict_one_table();
        }
    }
}

impl OpenTables {
    fn evict_one_table(&mut self) {
        loop {
            if self.hand >= self.handles.len() {
                self.hand = 0;
            }
            let Some(handle) = self.handles[self.hand].upgrade() else {
                self.handles.swap_remove(self.hand);
                return;
            };
            if handle.asked.swap(false, Ordering::Relaxed) {
                self.hand += 1;
                continue;
            }
            handle.reader.store(None);
            self.handles.swap_remove(self.hand);
            return;
        }
    }
}

/// A handle to an SSTable that opens the file on demand. The table cache may close the file again when it is idle.
pub struct TableHandle {
    meta: Arc<TableMeta>,
    cache: Arc<TableCache>,
    this: Weak<TableHandle>,
    reader: ArcSwapOption<TableReader>,
    /// The CLOCK reference bit. It is set when the SSTable is used, and cleared when the clock hand passes.
    asked: AtomicBool,
    /// Held while the SSTable is being opened, so that concurrent readers don't open it twice.
    opening: Mutex<()>,
}

/// A guard that keeps an SSTable's reader alive for a short operation. Long-lived users such as cursors should hold an
/// `Arc` instead.
pub struct ReaderGuard {
    reader: Guard<Option<Arc<TableReader>>>,
}

impl TableHandle {
    /// Returns the SSTable's metadata.
    #[must_use]
    pub fn meta(&self) -> &Arc<TableMeta> {
        &self.meta
    }

    /// Returns whether the SSTable is currently open.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.reader.load().is_some()
    }

    /// Returns the SSTable's reader, opening the file if necessary.
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) if the file is missing, is corrupt or doesn't match its metadata, or
    /// an I/O error if a read fails. Failures aren't cached, so the next call tries again.
    #[inline]
    pub fn reader(&self) -> Result<ReaderGuard> {
        let reader = self.reader.load();
        if reader.is_none() {
            return self.get_or_open_reader();
        }
        if !self.asked.load(Ordering::Relaxed) {
            self.asked.store(true, Ordering::Relaxed);
        }
        Ok(ReaderGuard { reader })
    }

    /// Like [`reader`](Self::reader), but returns an `Arc` that is suitable for long-lived users such as cursors.
    ///
    /// # Errors
    /// Fails in the same cases as [`reader`](Self::reader).
    pub fn reader_arc(&self) -> Result<Arc<TableReader>> {
        self.reader().map(ReaderGuard::into_arc)
    }

    /// Like [`reader_arc`](Self::reader_arc), but for a single pass over the SSTable. If the SSTable isn't already
    /// open, it isn't added to the table cache and closes when the reader is dropped. This lowers peak memory use.
    pub(crate) fn one_pass_reader(&self) -> Result<Arc<TableReader>> {
        self.reader
            .load_full()
            .map_or_else(|| self.open_new_reader(), Ok)
    }

    /// Returns whether `reader` is still the one that [`reader`](Self::reader) would return. If so, also marks the
    /// SSTable as recently used.
    pub(crate) fn is_current_reader(&self, reader: &Arc<TableReader>) -> bool {
        let open = self.reader.load();
        let is = open.as_ref().is_some_and(|open| Arc::ptr_eq(open, reader));
        if is && !self.asked.load(Ordering::Relaxed) {
            self.asked.store(true, Ordering::Relaxed);
        }
        is
    }

    #[cold]
    fn get_or_open_reader(&self) -> Result<ReaderGuard> {
        self.cache.vfs.check_may_wait()?;
        let _opening = lock(&self.opening);
        let reader = self.reader.load();
        if reader.is_some() {
            return Ok(ReaderGuard { reader });
        }
        let reader = self.open_new_reader()?;
        self.asked.store(true, Ordering::Relaxed);
        self.reader.store(Some(Arc::clone(&reader)));
        self.cache.register_and_evict_excess(&self.this);
        Ok(ReaderGuard {
            reader: Guard::from_inner(Some(reader)),
        })
    }

    fn open_new_reader(&self) -> Result<Arc<TableReader>> {
        let context = &self.cache.context;
        self.open_file()
            .and_then(|file| TableReader::open(file, Some(Arc::clone(&self.meta)), context))
            .inspect_err(|error| context.counters.record_corruption(self.meta.id, error))
    }

    pub(super) fn open_file(&self) -> Result<Box<dyn File>> {
        let name = table_file_name(self.meta.id);
        if !self.cache.vfs.exists(&name)? {
            return Err(Error::corruption(format!("the table '{name}' is missing")));
        }
        self.cache.vfs.open(&name)
    }
}

impl ReaderGuard {
    /// Converts the guard into an `Arc` that can be held for a long time.
    ///
    /// # Panics
    /// Never panics in practice, because a guard always holds a reader.
    #[must_use]
    pub fn into_arc(self) -> Arc<TableReader> {
        Guard::into_inner(self.reader).expect("a reader guard must hold an SSTable reader")
    }
}

impl Deref for ReaderGuard {
    type Target = TableReader;

    #[inline]
    fn deref(&self) -> &TableReader {
        self.reader
            .as_ref()
            .expect("a reader guard must hold an SSTable reader")
    }
}

impl fmt::Debug for TableHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TableHandle")
            .field("meta", &self.meta)
            .field("open", &self.is_open())
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for ReaderGuard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}
