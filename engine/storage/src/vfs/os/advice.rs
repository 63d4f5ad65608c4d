//! Passes access pattern hints to the Linux page cache with `posix_fadvise` and `sync_file_range`. Errors are ignored,
//! because hints affect only performance. Also reads from that cache alone.

#![expect(
    unsafe_code,
    reason = "the standard library has no API for file access hints"
)]

use std::fs::File;
use std::os::fd::AsRawFd as _;

use crate::vfs::FileAdvice;

pub(super) fn advise(file: &File, advice: FileAdvice) {
    let file = file.as_raw_fd();
    // SAFETY: the descriptor stays open while the file is borrowed, and these calls take no pointers.
    unsafe {
        match advice {
            FileAdvice::Random => libc::posix_fadvise(file, 0, 0, libc::POSIX_FADV_RANDOM),
            FileAdvice::ReadSoon { offset, bytes } => {
                libc::posix_fadvise(file, offset as _, bytes as _, libc::POSIX_FADV_WILLNEED)
            }
            // The flags that wait for the writes would also consume their errors, which the next fsync must report.
            FileAdvice::SyncLater => libc::sync_file_range(file, 0, 0, libc::SYNC_FILE_RANGE_WRITE),
        };
    }
}

/// Returns `false` if a page isn't cached, or if the kernel or the file system doesn't support `RWF_NOWAIT`.
pub(super) fn read_cached_at(file: &File, offset: u64, buffer: &mut [u8]) -> bool {
    // The offset -1 would mean the file's position.
    if i64::try_from(offset).is_err() {
        return false;
    }
    let vector = libc::iovec {
        iov_base: buffer.as_mut_ptr().cast(),
        iov_len: buffer.len(),
    };
    // Older C libraries have no wrapper for this call. A 64-bit kernel ignores the offset's separate high half.
    // SAFETY: the descriptor stays open while the file is borrowed, and the vector describes exactly `buffer`.
    let count = unsafe {
        libc::syscall(
            libc::SYS_preadv2,
            file.as_raw_fd() as usize,
            &raw const vector,
            1_usize,
            offset as usize,
            (offset >> 32) as usize,
            libc::RWF_NOWAIT as usize,
        )
    };
    usize::try_from(count) == Ok(buffer.len())
}
