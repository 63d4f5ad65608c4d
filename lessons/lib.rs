//! Embeds the course, the question bank and the tables, so that an installed program needs no checkout.
//!
//! Libraries read these files through [`kvorum_data_files`]. Only programs and tests depend on this crate, with
//! `use kvorum_lessons as _;`, so editing a file compiles no library again. `build.rs` lists the files.

use kvorum_data_files::DataFile;

#[expect(unsafe_code, reason = "the linker finds this function by its name")]
#[unsafe(no_mangle)]
fn kvorum_embedded_files() -> &'static [DataFile] {
    include!(concat!(env!("OUT_DIR"), "/files.rs"))
}
