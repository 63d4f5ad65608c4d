//! Keeps the addresses of renamed and merged sections working. `lessons/moved.toml` lists them.

use kvorum_course::moved_sections;
use mdbook_preprocessor::book::Book;

/// The old anchors follow this heading, so a reader without JavaScript arrives at the list of deep dives.
const DEEP_DIVES_HEADING: &str = "\n## Deep dives\n";

/// Adds each lesson's old anchors to its text. The page's script follows their `data-moved` addresses.
pub(super) fn add_old_anchors(book: &mut Book) {
    book.for_each_chapter_mut(|chapter| {
        let stem = chapter.path.as_deref().and_then(|path| path.file_stem());
        let prefix = format!("{}#", stem.unwrap_or_default().to_string_lossy());
        let anchors: String = moved_sections()
            .iter()
            .filter(|moved| moved.from != moved.to)
            .filter_map(|moved| {
                Some(format!(
                    "<span id=\"{}\" data-moved=\"{}\"></span>",
                    moved.from.strip_prefix(&prefix)?,
                    lesson_address(&moved.to)
                ))
            })
            .collect();
        if !anchors.is_empty() {
            let marked = format!("{DEEP_DIVES_HEADING}\n<div>{anchors}</div>\n");
            chapter.content = chapter.content.replacen(DEEP_DIVES_HEADING, &marked, 1);
        }
    });
}

/// Returns the file name and HTML of a redirect for each former deep dive whose lesson `has_page` finds.
pub(crate) fn redirect_pages(has_page: impl Fn(&str) -> bool) -> Vec<(String, String)> {
    let dives = moved_sections().iter().filter(|moved| moved.had_page);
    dives
        .filter_map(|moved| {
            let (folder, heading) = moved.from.split_once('#')?;
            let (number, _) = folder.split_once('-')?;
            let address = lesson_address(&moved.to);
            let html = format!(
                "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>This page has moved</title>\
                 <meta http-equiv=\"refresh\" content=\"0; url={address}\"></head>\
                 <body><p>This deep dive is now part of <a href=\"{address}\">another page</a>.</p></body></html>\n"
            );
            has_page(&format!("{folder}.html"))
                .then(|| (format!("{number}-dive-{heading}.html"), html))
        })
        .collect()
}

/// Converts an anchor to its address on the lesson's page, which leads on to a deep dive's own page.
fn lesson_address(anchor: &str) -> String {
    anchor.replacen('#', ".html#", 1)
}
