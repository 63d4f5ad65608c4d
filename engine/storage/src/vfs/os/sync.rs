//! Flushing a file to storage, also on file systems that lack a full sync.
//!
//! On Apple's systems the standard library uses `F_FULLFSYNC`, which SMB shares and some other file systems don't
//! support. A plain `fsync` is the most that they offer. Any other error may mean that data was lost, so it is never
//! retried.

use std::fs::File;
use std::io;

/// Like [`File::sync_all`], but falls back to `fsync` if the file system doesn't support a full sync.
///
/// # Errors
/// The operating system's error. Data written since the last successful sync may then be lost.
pub fn sync_all(file: &File) -> io::Result<()> {
    file.sync_all()
        .or_else(|error| fsync_if_unsupported(file, error))
}

/// Like [`File::sync_data`], but falls back to `fsync` if the file system doesn't support a full sync.
///
/// # Errors
/// The same as for [`sync_all`].
pub fn sync_data(file: &File) -> io::Result<()> {
    file.sync_data()
        .or_else(|error| fsync_if_unsupported(file, error))
}

#[cfg(unix)]
#[expect(
    unsafe_code,
    reason = "the standard library has no plain fsync on Apple's systems"
)]
fn fsync_if_unsupported(file: &File, error: io::Error) -> io::Result<()> {
    use std::os::fd::AsRawFd as _;

    let unsupported = [libc::ENOTSUP, libc::EOPNOTSUPP, libc::ENOTTY, libc::EINVAL];
    if !error
        .raw_os_error()
        .is_some_and(|code| unsupported.contains(&code))
    {
        return Err(error);
    }
    // SAFETY: the descriptor is open as long as the file is borrowed, and the call takes no pointer.
    match unsafe { libc::fsync(file.as_raw_fd()) } {
        0 => Ok(()),
        _ => Err(io::Error::last_os_error()),
    }
}

#[cfg(not(unix))]
fn fsync_if_unsupported(_file: &File, error: io::Error) -> io::Result<()> {
    Err(error)
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs::File;
    use std::io::Error;
    use std::os::fd::OwnedFd;

    use super::fsync_if_unsupported;

    #[test]
    fn only_an_unsupported_full_sync_falls_back_to_fsync() {
        let file = tempfile::tempfile().unwrap();
        let after = |code| fsync_if_unsupported(&file, Error::from_raw_os_error(code));
        for code in [libc::ENOTSUP, libc::ENOTTY, libc::EINVAL] {
            after(code).unwrap();
        }
        for code in [libc::EIO, libc::ENOSPC, libc::EDQUOT] {
            assert_eq!(after(code).unwrap_err().raw_os_error(), Some(code));
        }
    }

    #[test]
    fn a_failed_fallback_is_reported() {
        let (_reader, writer) = std::io::pipe().unwrap();
        let pipe = File::from(OwnedFd::from(writer));
        assert!(fsync_if_unsupported(&pipe, Error::from_raw_os_error(libc::ENOTSUP)).is_err());
    }
}
