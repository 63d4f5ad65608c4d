//! Makes mimalloc the allocator of a Linux program that links this crate. A live node allocates and frees small buffers
//! in batches, which overflow glibc's per-thread caches.
//!
//! This is a crate of its own so that its entry points are optimized, which the command's crate isn't in `--release`.

#[cfg(target_os = "linux")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
