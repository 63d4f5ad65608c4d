//! Page-level memory allocation for large, randomly accessed structures: memtables and the block cache.
//!
//! A general-purpose allocator reuses freed memory and must clear all of it for a zeroed allocation, so a new memtable
//! would use as much resident memory as a full one. Pages from `mmap` cost nothing until they are touched, and return
//! to the OS when dropped, which lowers peak memory use. A huge page (2 MiB) also takes one page fault instead of 512,
//! and saves page table walks on random reads. This applies only to Linux; other platforms use the allocator.

#![expect(
    unsafe_code,
    reason = "page allocation needs a system call, and prefetching needs a CPU intrinsic"
)]

use core::ops::Deref;
use core::sync::atomic::AtomicU64;

/// The size of a CPU cache line, in bytes.
const LINE_BYTES: usize = 64;
/// The size of a huge page, in bytes.
pub(crate) const HUGE_PAGE_BYTES: usize = 2 << 20;

/// A zero-initialized array of atomic 64-bit words, backed by either the allocator or `mmap`.
#[derive(Debug)]
pub(crate) enum ZeroedWords {
    Allocated(Box<[AtomicU64]>),
    #[cfg(all(feature = "live", target_os = "linux"))]
    Mapped(linux::Mapping),
}

impl ZeroedWords {
    pub(crate) fn new(count: usize) -> Self {
        #[cfg(all(feature = "live", target_os = "linux"))]
        if let Some(mapping) = linux::Mapping::new(count) {
            return Self::Mapped(mapping);
        }
        let words = Box::<[AtomicU64]>::new_zeroed_slice(count);
        // SAFETY: `AtomicU64` has the same representation as `u64`, for which all zero bits is a valid value.
        Self::Allocated(unsafe { words.assume_init() })
    }
}

impl Deref for ZeroedWords {
    type Target = [AtomicU64];

    #[inline]
    fn deref(&self) -> &[AtomicU64] {
        match self {
            Self::Allocated(words) => words,
            #[cfg(all(feature = "live", target_os = "linux"))]
            Self::Mapped(mapping) => mapping.words(),
        }
    }
}

/// Asks the OS to back `memory` with huge pages. Call this before the memory is first touched.
pub fn prefer_huge_pages<T>(memory: &[T]) {
    #[cfg(all(feature = "live", target_os = "linux"))]
    linux::prefer_huge_pages(memory);
    let _ = memory;
}

/// Prefetches `bytes` bytes at `start` into the CPU cache, without waiting. The address doesn't have to be valid.
#[inline]
pub fn prefetch<T>(start: *const T, bytes: usize) {
    for line in 0..bytes.div_ceil(LINE_BYTES) {
        let at = start
            .cast::<i8>()
            .wrapping_add(line.wrapping_mul(LINE_BYTES));
        #[cfg(target_arch = "x86_64")]
        // SAFETY: a prefetch has no observable effect, and every x86-64 CPU supports SSE.
        unsafe {
            core::arch::x86_64::_mm_prefetch::<{ core::arch::x86_64::_MM_HINT_T0 }>(at);
        }
        #[cfg(target_arch = "aarch64")]
        // SAFETY: a prefetch has no observable effect, even for an invalid address.
        unsafe {
            core::arch::asm!("prfm pldl1keep, [{}]", in(reg) at, options(nostack, readonly, preserves_flags));
        }
        let _ = at;
    }
}

#[cfg(all(feature = "live", target_os = "linux"))]
mod linux {
    use core::ptr::NonNull;
    use core::sync::atomic::AtomicU64;

    use super::HUGE_PAGE_BYTES;

    /// The minimum allocation size that uses `mmap`, in bytes. Smaller allocations aren't worth a system call or one of
    /// the process's limited number of mappings.
    const MAPPED_BYTES_MIN: usize = 512 << 10;

    /// A private, anonymous memory mapping that is unmapped on drop.
    #[derive(Debug)]
    pub(crate) struct Mapping(NonNull<[AtomicU64]>);

    // SAFETY: a `Mapping` owns its memory exclusively, like a `Box`, and `AtomicU64` is `Send`.
    unsafe impl Send for Mapping {}
    // SAFETY: a shared `Mapping` only exposes `AtomicU64` values, which are `Sync`.
    unsafe impl Sync for Mapping {}

    impl Mapping {
        /// Maps `count` zeroed words. Returns `None` if the size is below `MAPPED_BYTES_MIN` or if `mmap` fails.
        pub(super) fn new(count: usize) -> Option<Self> {
            let bytes = count.checked_mul(size_of::<AtomicU64>())?;
            if bytes < MAPPED_BYTES_MIN {
                return None;
            }
            let access = libc::PROT_READ | libc::PROT_WRITE;
            let kind = libc::MAP_PRIVATE | libc::MAP_ANONYMOUS;
            // SAFETY: the kernel chooses the address of the new mapping, so no existing memory is affected.
            let start = unsafe { libc::mmap(core::ptr::null_mut(), bytes, access, kind, -1, 0) };
            let start = NonNull::new(start).filter(|start| start.as_ptr() != libc::MAP_FAILED)?;
            let mapping = Self(NonNull::slice_from_raw_parts(start.cast(), count));
            prefer_huge_pages(mapping.words());
            Some(mapping)
        }

        #[inline]
        pub(super) fn words(&self) -> &[AtomicU64] {
            // SAFETY: the mapping is page-aligned, was zero-initialized, and stays mapped as long as `self` lives.
            unsafe { self.0.as_ref() }
        }
    }

    impl Drop for Mapping {
        fn drop(&mut self) {
            // SAFETY: the pointer and length cover exactly this mapping, and no borrow of it outlives `self`.
            unsafe { libc::munmap(self.0.as_ptr().cast(), size_of_val(self.words())) };
        }
    }

    pub(super) fn prefer_huge_pages<T>(memory: &[T]) {
        let start = memory.as_ptr().cast::<u8>();
        let skipped = start.align_offset(HUGE_PAGE_BYTES);
        let pages = size_of_val(memory).saturating_sub(skipped) / HUGE_PAGE_BYTES;
        if pages > 0 {
            let start = start.wrapping_add(skipped).cast_mut().cast();
            // SAFETY: the range is within `memory`, and `MADV_HUGEPAGE` doesn't change its contents. If the call fails,
            // normal pages are used.
            unsafe { libc::madvise(start, pages * HUGE_PAGE_BYTES, libc::MADV_HUGEPAGE) };
        }
    }
}

#[cfg(test)]
mod tests {
    use core::sync::atomic::Ordering;

    use super::*;

    #[test]
    fn new_words_are_all_zero_even_when_memory_is_reused() {
        for count in [0, 1, 65_535, 65_536, 65_537, 1 << 20, 1 << 20] {
            let words = ZeroedWords::new(count);
            assert_eq!(words.len(), count);
            prefetch(words.as_ptr(), 4096);
            assert!(
                words
                    .iter()
                    .all(|word| word.swap(7, Ordering::Relaxed) == 0)
            );
        }
    }
}
