//! Fuzzes the manifest decoder. The input is treated as a whole manifest or as a single edit.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &[u8]| kvorum::storage::fuzz::manifest(input));
