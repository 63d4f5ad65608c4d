//! The released names of renamed items, grouped by the module that they belong to.

pub(crate) mod console {
    use std::time::Duration;
    use std::{fmt, io};

    use anstyle::Style;
    use indicatif::ProgressBar;

    use crate::console::interrupt::Interrupt;
    use crate::console::keyboard::{Keyboard, Pressed};
    use crate::console::terminal::Terminal;
    use crate::exit::Stop;

    /// The old name of `render`.
    #[deprecated(since = "0.3.0", note = "renamed to `render`")]
    pub use crate::console::markdown::render as rendered;

    /// The old name of `with_program_name`.
    #[deprecated(since = "0.3.0", note = "renamed to `with_program_name`")]
    pub use crate::console::name::with_program_name as typed;

    /// The old name of `print_command_summaries`.
    #[deprecated(since = "0.3.0", note = "renamed to `print_command_summaries`")]
    pub use crate::console::name::print_command_summaries as list_by_help;

    /// The old name of `count_with_noun`.
    #[deprecated(since = "0.3.0", note = "renamed to `count_with_noun`")]
    pub use crate::console::numbers::count_with_noun as counted;

    /// The old name of `format_with_commas`.
    #[deprecated(since = "0.3.0", note = "renamed to `format_with_commas`")]
    pub use crate::console::numbers::format_with_commas as grouped;

    impl Interrupt {
        /// The old name of [`Self::stop_flag`].
        #[deprecated(since = "0.3.0", note = "renamed to `stop_flag`")]
        #[must_use]
        pub fn switch(&self) -> kvorum::base::stop::Stop {
            self.stop_flag()
        }

        /// The old name of [`Self::is_triggered`].
        #[deprecated(since = "0.3.0", note = "renamed to `is_triggered`")]
        #[must_use]
        pub fn came(&self) -> bool {
            self.is_triggered()
        }

        /// The old name of [`Self::reset`].
        #[deprecated(since = "0.3.0", note = "renamed to `reset`")]
        pub fn forget(&self) {
            self.reset()
        }
    }

    impl<'t> Keyboard<'t> {
        /// The old name of [`Self::wait_for_key`].
        #[deprecated(since = "0.3.0", note = "renamed to `wait_for_key`")]
        pub fn press(&mut self, timeout: Duration) -> io::Result<Pressed> {
            self.wait_for_key(timeout)
        }

        /// The old name of [`Self::clear_footer_for_output`].
        #[deprecated(since = "0.3.0", note = "renamed to `clear_footer_for_output`")]
        pub fn printer(&mut self) -> io::Result<&mut Terminal> {
            self.clear_footer_for_output()
        }
    }

    impl Terminal {
        /// The old name of [`Self::spinner`].
        #[deprecated(since = "0.3.0", note = "renamed to `spinner`")]
        #[must_use]
        pub fn doing(&self, what: String) -> ProgressBar {
            self.spinner(what)
        }

        /// The old name of [`Self::print_item`].
        #[deprecated(since = "0.3.0", note = "renamed to `print_item`")]
        pub fn item(
            &mut self,
            lead: impl fmt::Display,
            column: usize,
            style: Style,
            text: &str,
        ) -> Result<(), Stop> {
            self.print_item(lead, column, style, text)
        }

        /// The old name of [`Self::print_prose`].
        #[deprecated(since = "0.3.0", note = "renamed to `print_prose`")]
        pub fn prose(&mut self, text: &str) -> Result<(), Stop> {
            self.print_prose(text)
        }

        /// The old name of [`Self::suggest_command`].
        #[deprecated(since = "0.3.0", note = "renamed to `suggest_command`")]
        pub fn offer(&mut self, what: impl fmt::Display, command: &str) -> Result<(), Stop> {
            self.suggest_command(what, command)
        }

        /// The old name of [`Self::print_error`].
        #[deprecated(since = "0.3.0", note = "renamed to `print_error`")]
        pub fn complain(&mut self, stop: &Stop) {
            self.print_error(stop)
        }

        /// The old name of [`Self::is_stdout_terminal`].
        #[deprecated(since = "0.3.0", note = "renamed to `is_stdout_terminal`")]
        #[must_use]
        pub fn is_watched(&self) -> bool {
            self.is_stdout_terminal()
        }

        /// The old name of [`Self::is_interactive`].
        #[deprecated(since = "0.3.0", note = "renamed to `is_interactive`")]
        #[must_use]
        pub fn is_typed_into(&self) -> bool {
            self.is_interactive()
        }

        /// The old name of [`Self::print_to_stderr`].
        #[deprecated(since = "0.3.0", note = "renamed to `print_to_stderr`")]
        pub fn remark(&mut self, text: impl fmt::Display) {
            self.print_to_stderr(text)
        }
    }
}

mod exit {
    use crate::exit::Exit;

    impl Exit {
        /// The old name of [`Self::from_check`].
        #[deprecated(since = "0.3.0", note = "renamed to `from_check`")]
        #[must_use]
        pub fn of_check(held: bool) -> Self {
            Self::from_check(held)
        }
    }
}

pub(crate) mod experiment {
    /// The old name of `list_mutants`.
    #[deprecated(since = "0.3.0", note = "renamed to `list_mutants`")]
    pub use crate::experiment::torture::mutants::list_mutants as list;
}

pub(crate) mod files {
    /// The old name of `unwritable_file_error`.
    #[deprecated(since = "0.3.0", note = "renamed to `unwritable_file_error`")]
    pub use crate::files::unwritable_file_error as unwritable;

    /// The old name of `write_atomically`.
    #[deprecated(since = "0.3.0", note = "renamed to `write_atomically`")]
    pub use crate::files::write_atomically as write_whole;
}

pub(crate) mod live {
    /// The old name of `change_membership`.
    #[deprecated(since = "0.3.0", note = "renamed to `change_membership`")]
    pub use crate::live::members::change_membership as change;

    /// The old name of `set_python_interpreter`.
    #[deprecated(since = "0.3.0", note = "renamed to `set_python_interpreter`")]
    pub use crate::live::serve::set_python_interpreter as runs_inside;

    /// The old name of `serve_node`.
    #[deprecated(since = "0.3.0", note = "renamed to `serve_node`")]
    pub use crate::live::serve::serve_node as node;
}

pub(crate) mod root {
    /// The old name of `maintenance`.
    #[deprecated(since = "0.2.0", note = "renamed to `maintenance`")]
    pub use crate::study::maintenance as upkeep;
}

pub(crate) mod study {
    /// The old name of `check_or_rebuild_database`.
    #[deprecated(since = "0.3.0", note = "renamed to `check_or_rebuild_database`")]
    pub use crate::study::maintenance::check_or_rebuild_database as record;

    /// The old name of `existing_path`.
    #[deprecated(since = "0.3.0", note = "renamed to `existing_path`")]
    pub use crate::study::record::existing_path as existing;

    /// The old name of `sibling_path`.
    #[deprecated(since = "0.3.0", note = "renamed to `sibling_path`")]
    pub use crate::study::record::sibling_path as beside;

    /// The old name of `database_error`.
    #[deprecated(since = "0.3.0", note = "renamed to `database_error`")]
    pub use crate::study::record::database_error as unusable;

    /// The old name of `quiz_error`.
    #[deprecated(since = "0.3.0", note = "renamed to `quiz_error`")]
    pub use crate::study::record::quiz_error as refused;
}
