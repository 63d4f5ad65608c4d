//! Telling Linux's page cache what is to come. What it answers is not looked at: advice changes no byte.

#![expect(unsafe_code, reason = "the standard library has no such call")]

use std::fs::File;
use std::os::fd::AsRawFd as _;

use crate::vfs::FileAdvice;

pub(super) fn give(file: &File, advice: FileAdvice) {
    let file = file.as_raw_fd();
    // SAFETY: the descriptor is open as long as the file is borrowed, and the call takes no pointer.
    unsafe {
        match advice {
            FileAdvice::Random => libc::posix_fadvise(file, 0, 0, libc::POSIX_FADV_RANDOM),
            FileAdvice::ReadSoon { offset, bytes } => {
                libc::posix_fadvise(file, offset as _, bytes as _, libc::POSIX_FADV_WILLNEED)
            }
        };
    }
}
