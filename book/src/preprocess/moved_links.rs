//! Points links at the pages to which a lesson's sections have moved.

use std::collections::BTreeMap;

/// What precedes a link's target in Markdown and in HTML, and the character that ends the target.
const LINK_FORMS: [(&str, char); 3] = [("](", ')'), (" href=\"", '"'), (" data-moved=\"", '"')];

/// The address of every heading of the lessons, by the lesson's file stem and the anchor that the heading has there.
#[derive(Debug, Default)]
pub(super) struct HeadingAddresses(BTreeMap<(String, String), String>);

impl HeadingAddresses {
    pub(super) fn insert(&mut self, lesson: &str, anchor: &str, address: String) {
        self.0
            .insert((lesson.to_owned(), anchor.to_owned()), address);
    }

    /// Returns `text` with its links to headings updated. The text was written for the file with the stem `written_for`,
    /// which is what a link that is only an anchor refers to, and it is now on the page with the stem `page`.
    pub(super) fn rewrite_links(&self, text: &str, written_for: &str, page: &str) -> String {
        let own_page = format!("{page}.html");
        let mut text = text.to_owned();
        for (opening, closing) in LINK_FORMS {
            let mut parts = text.split(opening);
            let mut rewritten = parts.next().unwrap_or_default().to_owned();
            for part in parts {
                let (target, rest) = part.split_at(part.find(closing).unwrap_or(0));
                let address = self
                    .find_address(target, written_for)
                    .map_or(target, |address| {
                        let anchor = address.strip_prefix(&own_page);
                        anchor.filter(|it| !it.is_empty()).unwrap_or(address)
                    });
                rewritten.extend([opening, address, rest]);
            }
            text = rewritten;
        }
        text
    }

    fn find_address(&self, target: &str, written_for: &str) -> Option<&str> {
        let (file, anchor) = target.split_once('#')?;
        let lesson = match file {
            "" => written_for,
            file => file.strip_suffix(".md").or(file.strip_suffix(".html"))?,
        };
        let key = (lesson.to_owned(), anchor.to_owned());
        self.0.get(&key).map(String::as_str)
    }
}
