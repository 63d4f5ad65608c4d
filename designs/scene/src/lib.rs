//! Turns a run into the frames that a scene draws. Every field comes from the engine's facts or from its nodes.
//!
//! A frame knows nothing about the puzzle or the challenge that it belongs to. The page's lens chooses what to show of it.
//!
//! | File | Responsibility |
//! |---|---|
//! | `frame` | defines a frame |
//! | `recorder` | applies one key's facts, and makes frames |
//! | `requests`, `writes` | follow the key's requests, and know which of its values are old |
//! | `ring`, `inside`, `trees` | add what only one lens draws |
//! | `play` | runs a script, and joins the frames of its lines into steps |
//! | `claims` | says in one sentence what a frame shows |

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

mod claims;
mod frame;
mod inside;
mod play;
mod recorder;
mod requests;
mod ring;
mod trees;
mod writes;

pub use crate::frame::*;
pub use crate::inside::{FileLookup, SceneFile, SceneInside};
pub use crate::play::{ScenePlay, ScenePlayer, SceneRun, SceneStep, ScriptStep};
pub use crate::recorder::SceneRecorder;
pub use crate::requests::CLIENT_ROUND_TRIP_MS;
pub use crate::ring::{RING_POSITIONS, SceneRing, ring_position, share_sample_size};
pub use crate::trees::SceneTrees;
