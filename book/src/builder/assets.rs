//! Removes the scripts and style sheets that mdBook writes, but that the pages don't link.

use super::Files;

/// The starts of their names. `npm run build` joins the theme's style sheets into `generated/theme.css`.
const UNUSED: [&str; 9] = [
    "ayu-highlight-",
    "book-",
    "clipboard-",
    "css/",
    "highlight-",
    "mark-",
    "searcher-",
    "toc-",
    "tomorrow-night-",
];

pub(super) fn remove_unused(files: &mut Files) {
    // Another theme may link them.
    let index = files.get("index.html").cloned().unwrap_or_default();
    let index = String::from_utf8_lossy(&index);
    files.retain(|path, _| {
        let is_asset = path.ends_with(".js") || path.ends_with(".css");
        !is_asset || index.contains(path) || !UNUSED.iter().any(|name| path.starts_with(name))
    });
}

/// Returns the site's HTML files.
pub(super) fn html_pages(files: &mut Files) -> impl Iterator<Item = (&String, &mut Vec<u8>)> {
    files.iter_mut().filter(|(path, _)| path.ends_with(".html"))
}
