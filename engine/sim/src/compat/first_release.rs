//! The items that only the first release offered, grouped by the module that they belong to.

pub(crate) mod check {
    #[deprecated(since = "0.3.0", note = "renamed to `HistoryEvent`")]
    pub use crate::check::HistoryEvent as Event;

    #[deprecated(since = "0.3.0", note = "renamed to `LimitedFigure`")]
    pub use crate::check::LimitedFigure as Figure;
}

pub(crate) mod sim {
    #[deprecated(since = "0.3.0", note = "renamed to `EndedRequest`")]
    pub use crate::sim::EndedRequest as Ended;
}

pub(crate) mod trace {
    #[deprecated(since = "0.3.0", note = "renamed to `MessagePurpose`")]
    pub use crate::trace::MessagePurpose as Purpose;

    #[deprecated(since = "0.3.0", note = "renamed to `EventKind`")]
    pub use crate::trace::EventKind as What;
}
