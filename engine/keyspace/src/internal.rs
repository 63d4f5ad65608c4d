//! What the live server and the simulation need beyond the released API. It can change in any release.

pub use crate::data::loader::{KeyLoader, LoadSignal};
pub use crate::host::disk_health::{
    DiskTrouble, disk_notice, set_disk_trouble, set_key_loader, troubled_disks,
};
