//! The Redis serialization protocol (RESP), versions 2 and 3.

mod client;

pub use client::RespClient;
pub use kvorum_keyspace::resp::{Protocol, RequestParser, Resp};
