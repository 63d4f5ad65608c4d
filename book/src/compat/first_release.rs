//! The items that only the first release offered, grouped by the module that they belong to.

mod serve {
    use crate::ServeOptions;

    /// Compares the `typed` functions by address.
    impl PartialEq for ServeOptions {
        fn eq(&self, other: &Self) -> bool {
            let address = |options: &Self| options.typed.map(|function| function as usize);
            self.port == other.port
                && self.source == other.source
                && self.record == other.record
                && self.exercises == other.exercises
                && address(self) == address(other)
        }
    }

    impl Eq for ServeOptions {}
}
