//! The columns of the table.

use core::time::Duration;

use crate::call_table;

/// One row of the table, without its handler and its types.
#[derive(Clone, Copy, Debug)]
pub struct PageCall {
    pub group: CallGroup,
    /// What the group puts before each name, such as `study/`.
    pub prefix: &'static str,
    pub name: &'static str,
    pub module: CallModule,
    pub time: CallTime,
    pub envelope: CallEnvelope,
    pub route: CallRoute,
}

/// The WebAssembly module that answers a call in the static site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallModule {
    /// The module that lessons load.
    Engine,
    /// The study module without the simulator. The study module answers these calls too.
    Plan,
    Study,
    /// The study module, in the worker that also holds Pyodide.
    Python,
    /// No module answers it, so it needs `kvorum learn`.
    Server,
}

/// A call's time limit. The static site enforces it for every call, and the server for labs and the learner's code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallTime {
    Short,
    /// The limit for a call that can run hundreds of simulations.
    Long,
    /// The limit for a call that runs the learner's code. Only one such call runs at a time.
    Code,
}

impl CallTime {
    #[must_use]
    pub const fn limit(self) -> Duration {
        Duration::from_secs(match self {
            Self::Short => 20,
            Self::Long => 300,
            Self::Code => 180,
        })
    }
}

/// What the static site sends to a module with a request, and how the reply comes back. The server has the learner's data
/// itself, so its requests and replies have no envelope.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallEnvelope {
    /// The request's fields are beside `call`, and the response is the reply.
    Flat,
    /// The request is in `sent`, and the reply is in `told`.
    Told,
    /// Like `Told`, with the log's attempts in `kept`. The response has the `added` ones.
    Attempts,
    /// Like `Told`, with the whole `log`. The response has the `added` lines.
    Log,
    /// Like `Flat`, with the interviews' `journals`. The response says what to `store`.
    Journals,
    /// Like `Told`, with the exercises' `settings` inside `sent`. The response has the new `settings`.
    Settings,
    /// The request and the exercises' `settings` are in `sent`, and the response is the reply.
    Program,
    /// Like `Program`, but the response goes to `exercise/record`, whose `told` is the reply.
    Check,
}

/// Whether `kvorum learn` answers a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallRoute {
    /// It answers at `/api/` and the call's name. Only its own pages use that route, so any release can change it.
    Served,
    /// Only the static site makes the call.
    Static,
}

macro_rules! groups {
    ($($group:ident),*) => {
        /// The calls whose handlers take the same arguments. The table describes each group.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum CallGroup { $($group),* }

        impl CallGroup {
            const ALL: &[Self] = &[$(Self::$group),*];

            #[must_use]
            pub fn calls(self) -> &'static [PageCall] {
                match self { $(Self::$group => call_table!($group list)),* }
            }
        }
    };
}

groups! {
    Labs, Answers, LessonMarks, Study, Searches, Board, Interview, Exercises, ExerciseFiles, ExerciseWorker, Work, Model
}

impl CallGroup {
    #[must_use]
    pub fn find(self, name: &str) -> Option<&'static PageCall> {
        self.calls().iter().find(|it| it.name == name)
    }
}

/// Returns every row of the table.
pub fn page_calls() -> impl Iterator<Item = &'static PageCall> {
    CallGroup::ALL.iter().flat_map(|it| it.calls())
}

impl PageCall {
    /// Returns the path at which `kvorum learn` answers the call.
    #[must_use]
    pub fn path(&self) -> Option<String> {
        match self.route {
            CallRoute::Served => Some(format!("/api/{}{}", self.prefix, self.name)),
            CallRoute::Static => None,
        }
    }
}
