//! The mdBook preprocessor. It expands Kvorum's directives and fences into Markdown and HTML, and runs every lab.
//!
//! | Syntax | Output |
//! |---|---|
//! | `{{#lesson 02-x/lesson.md}}` | that file from `lessons/`, expanded recursively |
//! | `{{#lab 02-x/move.kv}}`, or a fence `kv lab=NAME` | the script, with its output and diagrams collapsed |
//! | `{{#result}}` ... `{{#end}}`, right after a lab | text that stays hidden until the reader answers or skips the lab |
//! | `{{#challenges systems}}`, `{{#challenges celebrity}}` | links to the system challenges, or to one by its ID |
//! | `{{#unit ID}}`, `{{#challenge ID}}` | a link to that unit of the path, or to that challenge's step |
//! | `{{#summary}}`, `{{#optional}}`, `{{#follow-up ID}}` | nothing, because only the path uses them |
//! | `{{#beat ID}}`, `{{#short-answer raft}}`, `{{#narration}}` | a part of the worked interview, expanded recursively |
//! | `{{#card NAME}}`, `{{#cards 2}}` | a card's question and answer, or links to the lesson's cards |
//! | `{{#diagram 02-x/lookup}}` | a diagram from that lesson's `diagrams.toml` |
//! | `{{#dial 02-x/hot-key}}` | a dial from that lesson's `dials.toml`, with every position computed |
//! | `{{#level senior}}` | the label of a deep dive: `senior` or `staff` |
//! | `{{#ring nodes=5 tokens=1}}` | the hash ring of a cluster with these settings, drawn by the engine |
//! | `{{#toy ring}}`, `{{#toy tree}}` | an interactive hash ring or LSM tree |
//! | `{{#toy compare}}` | the three replication modes under one fault, which the reader chooses |
//! | `{{#curve latency title="..."}}` | a chart that is measured in the page: `staleness`, `latency` or `hits` |
//! | `{{#poll 3 opening}}` | the opening or closing vote of a lesson's poll |
//! | `{{#exercises 3}}` | the lesson's exercises and how to start them |
//! | `{{#misconceptions id id}}` | common misconceptions from the question bank |
//! | `{{#source engine/src/x.rs from="fn walk" lines=10}}` | an excerpt from the engine's source |
//! | `{{#source engine/src/x.rs fn=walk}}` | that whole function |
//! | `{{#measured 16.4% lab=02-x/move.kv step=moved tolerance=0.5}}`, anywhere in a line | the number, checked against a lab run |
//! | `{{#quiz 2}}` | the link to more practice on lesson 2 |
//! | `{{#bank}}` | statistics about the question bank, with their limits |
//! | `{{#titles}}` | the hidden titles of the challenges, exercises and bug hunts, for a page's script |
//! | `{{#simulation}}` | the recall of simulated learners under several review schedules |
//! | consecutive fences `python tab`, `java tab` | one block with a tab for each language |
//! | a fence `poll` | a question with two answers, each with its reply |
//!
//! After the expansion, each lesson is split into steps and pages, and its questions are placed among them.
//!
//! A failed `->` assertion or an invalid directive fails the build, and the error gives the file and line.

mod cards;
mod challenges;
mod directive;
mod exercises;
mod expand;
mod figures;
mod headings;
mod interactive_figure;
mod lab;
mod lesson_files;
mod lesson_pages;
mod measured;
mod moved_links;
mod old_addresses;
mod place;
mod poll;
mod question_places;
mod quiz;
mod source;
mod tabs;
mod titles;
mod units;
mod worked;

pub use directive::{Arguments, Directive, directive_on};
pub(crate) use expand::Tally;
pub(crate) use old_addresses::redirect_pages;
pub use source::source_lines;

use std::cell::RefCell;
use std::io::{Read, Write};
use std::path::PathBuf;
use std::rc::Rc;

use mdbook_preprocessor::book::{Book, Chapter};
use mdbook_preprocessor::errors::Result as MdResult;
use mdbook_preprocessor::{Preprocessor, PreprocessorContext};

use crate::BookError;
use crate::progress::{BuildStep, Progress};
use expand::Expansion;

/// Ends each page. The builder of a static site replaces it with the page's questions, and the server replaces it with
/// its own marker. A site from the standard `mdbook` keeps it, and its pages then know that they have no engine.
pub(crate) const STATIC_MARKER: &str = "<div id=\"kvorum-static\" hidden=\"\"></div>";

/// The `kvorum` preprocessor declared in `book.toml`.
#[derive(Default)]
pub(crate) struct KvorumPreprocessor {
    /// Receives the lab totals.
    pub(crate) tally: Rc<RefCell<Tally>>,
    pub(crate) progress: Progress,
}

impl Preprocessor for KvorumPreprocessor {
    fn name(&self) -> &str {
        "kvorum"
    }

    fn supports_renderer(&self, renderer: &str) -> MdResult<bool> {
        Ok(renderer == "html")
    }

    fn run(&self, context: &PreprocessorContext, mut book: Book) -> MdResult<Book> {
        let lessons: Option<PathBuf> = context.config.get("preprocessor.kvorum.lessons")?;
        let lessons = context
            .root
            .join(lessons.unwrap_or_else(|| "../lessons".into()));
        let mut expansion = Expansion::new(lessons);
        expansion.load_prediction_choices(&context.root.join("predictions.toml"))?;
        let mut outcome = Ok(());
        let (mut done, total) = (0, book.chapters().count());
        book.for_each_chapter_mut(|chapter| {
            if outcome.is_ok() {
                self.progress.report(BuildStep::RunningLabs { done, total });
                done += 1;
                outcome = expand_chapter(chapter, &mut expansion);
            }
        });
        outcome?;
        old_addresses::add_old_anchors(&mut book);
        let bank = quiz::embedded_bank().map_err(|wrong| quiz::BANK_LOCATION.error(wrong))?;
        lesson_pages::split_lessons(&mut book, bank)?;
        self.progress.report(BuildStep::Rendering);
        book.for_each_chapter_mut(|chapter| {
            chapter.content.push_str(&format!("\n\n{STATIC_MARKER}\n"))
        });
        *self.tally.borrow_mut() = Tally {
            pages: book.chapters().count(),
            ..expansion.into_totals()
        };
        Ok(book)
    }
}

fn expand_chapter(chapter: &mut Chapter, expansion: &mut Expansion) -> Result<(), BookError> {
    if let Some(source) = chapter.source_path.as_deref() {
        let file = source.to_string_lossy().replace('\\', "/");
        chapter.content = expansion.expand_directives(&file, &chapter.content)?;
    }
    Ok(())
}

/// Implements mdBook's preprocessor protocol. `args` are the arguments after `mdbook-preprocess`. Returns exit code 0
/// on success or for a supported renderer, and 1 for an unsupported renderer.
///
/// # Errors
/// Returns [`BookError::Page`] if a lab fails, and [`BookError::Protocol`] for input that mdBook would not send.
/// Nothing is written to `stdout` in either case.
pub fn run_as_preprocessor(
    stdin: impl Read,
    mut stdout: impl Write,
    args: &[String],
) -> Result<u8, BookError> {
    let preprocessor = KvorumPreprocessor::default();
    match args {
        [] => {
            let (context, book) = mdbook_preprocessor::parse_input(stdin)
                .map_err(|error| BookError::Protocol(format!("{error:#}")))?;
            let book = preprocessor
                .run(&context, book)
                .map_err(BookError::from_mdbook)?;
            let json = serde_json::to_vec(&book)
                .map_err(|error| BookError::Protocol(error.to_string()))?;
            stdout
                .write_all(&json)
                .map_err(|source| BookError::from_io("standard output", source))?;
            Ok(0)
        }
        [word, renderer] if word == "supports" => Ok(u8::from(renderer != "html")),
        other => Err(BookError::Protocol(format!(
            "expected no arguments, or 'supports RENDERER', not '{}'",
            other.join(" ")
        ))),
    }
}

#[cfg(test)]
mod tests;
