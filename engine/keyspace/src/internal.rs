//! What the live server and the simulation need beyond the released API. It can change in any release.

pub use crate::data::damage::describe_store_damage;
pub use crate::data::loader::{BackgroundRead, ReadJob, StoreLoader};
pub use crate::host::background::{postpone_backup_command, use_background_io};
pub use crate::host::disk_health::{DiskTrouble, disk_notice, set_disk_trouble, troubled_disks};
pub use crate::shard::disk::has_changes_to_redo;
pub use crate::shard::writes::WriteQueue;
