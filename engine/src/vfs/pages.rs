//! Memory by the page, for what is large and read at random: memtables and the block cache.
//!
//! An allocator keeps what was freed, and clears all of it for the next who asks for zeros: a memtable that has just
//! begun would count as a full one. Pages from the system cost nothing until they are touched, and go back when they are
//! dropped. Huge ones (2 MiB) take one fault in place of 512, and spare a random read the walk through the page tables.
//! That takes a tenth off the peak of a fill with values of 1 KiB. It is for Linux; elsewhere the allocator does.

#![expect(
    unsafe_code,
    reason = "pages come from a system call, and a prefetch is an intrinsic"
)]

use core::ops::Deref;
use core::sync::atomic::AtomicU64;

/// A line of the processor's cache, bytes.
const LINE_BYTES: usize = 64;
/// A huge page, bytes.
pub(crate) const HUGE_PAGE_BYTES: usize = 2 << 20;

/// Words that are zero at first.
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
        // SAFETY: an AtomicU64 has the representation of a u64, for which all zeros is a value.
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

/// Asks for huge pages behind `memory`, which has not been touched yet.
pub(crate) fn prefer_huge_pages<T>(memory: &[T]) {
    #[cfg(all(feature = "live", target_os = "linux"))]
    linux::prefer_huge_pages(memory);
    let _ = memory;
}

/// Asks the processor for so many `bytes` from `start` on, and does not wait for them. Any address will do.
#[inline]
pub(crate) fn prefetch<T>(start: *const T, bytes: usize) {
    for line in 0..bytes.div_ceil(LINE_BYTES) {
        let at = start
            .cast::<i8>()
            .wrapping_add(line.wrapping_mul(LINE_BYTES));
        #[cfg(target_arch = "x86_64")]
        // SAFETY: a prefetch has no effect that a program can see, and every x86-64 has SSE.
        unsafe {
            core::arch::x86_64::_mm_prefetch::<{ core::arch::x86_64::_MM_HINT_T0 }>(at);
        }
        #[cfg(target_arch = "aarch64")]
        // SAFETY: a prefetch has no effect that a program can see.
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

    /// Less is not worth a system call, nor one of the mappings that a process may have.
    const MAPPED_BYTES_MIN: usize = 512 << 10;

    /// Anonymous pages of this process alone.
    #[derive(Debug)]
    pub(crate) struct Mapping(NonNull<[AtomicU64]>);

    // SAFETY: it owns its words as a box would, and they are atomics.
    unsafe impl Send for Mapping {}
    // SAFETY: as above.
    unsafe impl Sync for Mapping {}

    impl Mapping {
        /// None for few words, and where the system gives none.
        pub(super) fn new(count: usize) -> Option<Self> {
            let bytes = count.checked_mul(size_of::<AtomicU64>())?;
            if bytes < MAPPED_BYTES_MIN {
                return None;
            }
            let access = libc::PROT_READ | libc::PROT_WRITE;
            let kind = libc::MAP_PRIVATE | libc::MAP_ANONYMOUS;
            // SAFETY: a new mapping at a place of the system's choice touches nothing that there is.
            let start = unsafe { libc::mmap(core::ptr::null_mut(), bytes, access, kind, -1, 0) };
            let start = NonNull::new(start).filter(|start| start.as_ptr() != libc::MAP_FAILED)?;
            let mapping = Self(NonNull::slice_from_raw_parts(start.cast(), count));
            prefer_huge_pages(mapping.words());
            Some(mapping)
        }

        #[inline]
        pub(super) fn words(&self) -> &[AtomicU64] {
            // SAFETY: the pages are aligned, were zero at first, and stay mapped as long as `self` lives.
            unsafe { self.0.as_ref() }
        }
    }

    impl Drop for Mapping {
        fn drop(&mut self) {
            // SAFETY: this is the whole mapping, and no slice of it outlives `self`.
            unsafe { libc::munmap(self.0.as_ptr().cast(), size_of_val(self.words())) };
        }
    }

    pub(super) fn prefer_huge_pages<T>(memory: &[T]) {
        let start = memory.as_ptr().cast::<u8>();
        let skipped = start.align_offset(HUGE_PAGE_BYTES);
        let pages = size_of_val(memory).saturating_sub(skipped) / HUGE_PAGE_BYTES;
        if pages > 0 {
            let start = start.wrapping_add(skipped).cast_mut().cast();
            // SAFETY: the range lies in `memory`, and this advice changes no byte. Where it is refused, small pages do.
            unsafe { libc::madvise(start, pages * HUGE_PAGE_BYTES, libc::MADV_HUGEPAGE) };
        }
    }
}

#[cfg(test)]
mod tests {
    use core::sync::atomic::Ordering;

    use super::*;

    #[test]
    fn words_are_zero_to_their_end_whoever_had_the_memory_before() {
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
