//! The items that only the first release offered, grouped by the module that they belong to.

mod stop {
    use crate::stop::Stop;
    use core::panic::{RefUnwindSafe, UnwindSafe};

    // The watcher runs outside the handle's lock, so its panic can't leave the handle half updated.
    impl UnwindSafe for Stop {}
    impl RefUnwindSafe for Stop {}
}
