//! The traits that only the first release offered.

use core::panic::{RefUnwindSafe, UnwindSafe};

use crate::script::RunOptions;

impl UnwindSafe for RunOptions {}
impl RefUnwindSafe for RunOptions {}
