//! The released names of renamed items, grouped by the module that they belong to.

pub(crate) mod hunt {
    use kvorum::script::Step;

    use crate::hunt::{Hunt, Played};

    /// The old name of `run_incident_script`.
    #[deprecated(since = "0.3.0", note = "renamed to `run_incident_script`")]
    pub use crate::hunt::run_incident_script as incident;

    impl Hunt {
        /// The old name of [`Self::item_id`].
        #[deprecated(since = "0.3.0", note = "renamed to `item_id`")]
        #[must_use]
        pub fn item(&self) -> String {
            self.item_id()
        }
    }

    impl Played {
        /// The old name of [`Self::render_last_events`].
        #[deprecated(since = "0.3.0", note = "renamed to `render_last_events`")]
        #[must_use]
        pub fn end(&self, columns: usize, lines: usize) -> String {
            self.render_last_events(columns, lines)
        }

        /// The old name of [`Self::failed_steps`].
        #[deprecated(since = "0.3.0", note = "renamed to `failed_steps`")]
        pub fn failed(&self) -> impl Iterator<Item = &Step> {
            self.failed_steps()
        }

        /// The old name of [`Self::render_text_diagram`].
        #[deprecated(since = "0.3.0", note = "renamed to `render_text_diagram`")]
        #[must_use]
        pub fn events(&self, columns: usize) -> String {
            self.render_text_diagram(columns)
        }

        /// The old name of [`Self::render_svg_diagram`].
        #[deprecated(since = "0.3.0", note = "renamed to `render_svg_diagram`")]
        #[must_use]
        pub fn picture(&self) -> String {
            self.render_svg_diagram()
        }
    }
}

pub(crate) mod paragraph {
    /// The old name of `expand_measured_directives`.
    #[deprecated(since = "0.3.0", note = "renamed to `expand_measured_directives`")]
    pub use crate::paragraph::expand_measured_directives as with_figures;
}

pub(crate) mod place {
    /// The old name of `anchor_exists`.
    #[deprecated(since = "0.3.0", note = "renamed to `anchor_exists`")]
    pub use crate::place::anchor_exists as has_place;
}
