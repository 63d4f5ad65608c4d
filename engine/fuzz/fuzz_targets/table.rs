//! Fuzzes the SSTable reader.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &[u8]| kvorum::storage::fuzz::table(input));
