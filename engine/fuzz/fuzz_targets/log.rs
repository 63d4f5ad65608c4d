//! Fuzzes the WAL decoder. The input is treated as a WAL segment, as a batch payload, or as malformed payloads inside
//! valid frames.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &[u8]| kvorum::storage::fuzz::log(input));
