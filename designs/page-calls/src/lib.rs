//! Every call that the book's pages make. `table.rs` lists them, and explains how to add one.
//!
//! The server's routes, the dispatch in the server and in WebAssembly, and the pages' `book/generated/calls.js` and
//! `calls.d.ts` all come from that table. This crate depends on nothing, so that each crate with handlers can use it.

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

mod columns;
mod expand;
mod table;

pub use columns::*;
