//! Items that exist only for programs that were written against an earlier release.

mod first_release;
