//! Joins the scripts and style sheets that mdBook links one by one. Each request costs a slow phone several
//! milliseconds, and the browser lays the page out again between blocking scripts.

use kvorum::base::hash::hash64;

use super::Files;

/// A run of adjacent tags that becomes one tag.
struct AssetBundle {
    /// The text before and after the path in each tag.
    tag: [&'static str; 2],
    /// The text after the path in the new tag.
    new_end: &'static str,
    /// Selects the paths that belong to the bundle.
    includes: fn(&str) -> bool,
    /// The new file's path without its hash, and its extension.
    name: [&'static str; 2],
}

const SCRIPT: [&str; 2] = ["<script src=\"", "\"></script>"];
const DEFERRED: &str = "\" defer></script>";
const STYLE: [&str; 2] = ["<link rel=\"stylesheet\" href=\"", "\">"];

/// The names of files that mdBook always writes, although Kvorum's theme doesn't link them.
const UNUSED: [&str; 7] = [
    "ayu-highlight-",
    "book-",
    "clipboard-",
    "mark-",
    "searcher-",
    "toc-",
    "tomorrow-night-",
];

const BUNDLES: [AssetBundle; 3] = [
    AssetBundle {
        tag: SCRIPT,
        new_end: DEFERRED,
        includes: |path| path.starts_with("theme/") || path.starts_with("generated/"),
        name: ["theme/all", "js"],
    },
    AssetBundle {
        tag: STYLE,
        new_end: STYLE[1],
        includes: |path| path.starts_with("css/"),
        name: ["css/all", "css"],
    },
    AssetBundle {
        tag: STYLE,
        new_end: STYLE[1],
        includes: |path| path.starts_with("theme/"),
        name: ["theme/all", "css"],
    },
];

/// Replaces the files that `index.html` links with bundles, in every page that links them in the same way.
pub(super) fn bundle_assets(files: &mut Files) {
    for bundle in &BUNDLES {
        let index = files
            .get("index.html")
            .map(|html| String::from_utf8_lossy(html).into_owned());
        let index = index.unwrap_or_default();
        let [start, end] = bundle.tag;
        let paths: Vec<&str> = index
            .lines()
            .filter_map(|line| line.trim().strip_prefix(start)?.strip_suffix(end))
            .filter(|path| (bundle.includes)(path) && files.contains_key(*path))
            .collect();
        let (Some(first), Some(last)) = (paths.first(), paths.last()) else {
            continue;
        };
        let span = index.find(&format!("{start}{first}{end}"));
        let span = span.zip(index.find(&format!("{last}{end}")));
        let Some((from, to)) = span else { continue };
        let old_tags = &index[from..to + last.len() + end.len()];

        let [stem, extension] = bundle.name;
        let separator: &[u8] = if extension == "js" { b"\n;\n" } else { b"\n" };
        let parts = paths
            .iter()
            .map(|path| match str::from_utf8(&files[*path]) {
                // A generated script is minified already, and its line breaks can be text.
                Ok(source) if !path.starts_with("generated/") => shrink_source(source).into_bytes(),
                _ => files[*path].clone(),
            });
        let joined = Vec::from_iter(parts).join(separator);
        let name = format!("{stem}-{:08x}.{extension}", hash64(&joined) >> 32);
        let new_tag = format!("{start}{name}{}", bundle.new_end);

        let mut unused = paths.clone();
        for (_, page) in html_pages(files) {
            let html = String::from_utf8_lossy(page).replacen(old_tags, &new_tag, 1);
            // A page in a subfolder has other paths in its tags, and keeps the separate files.
            if !html.contains(&new_tag) {
                unused.retain(|path| !html.contains(path));
            }
            *page = html.into();
        }
        files.retain(|path, _| !unused.contains(&path.as_str()));
        files.insert(name, joined);
    }
    // Another theme may link them.
    let index = files.get("index.html").cloned().unwrap_or_default();
    let index = String::from_utf8_lossy(&index);
    files.retain(|path, _| {
        let is_asset = path.ends_with(".js") || path.ends_with(".css");
        !is_asset || index.contains(path) || !UNUSED.iter().any(|name| path.starts_with(name))
    });
}

/// Removes indentation and the lines that hold only a comment from a script or a style sheet, because every lesson
/// downloads them. It stops at the first string that spans lines, where those could be text.
fn shrink_source(source: &str) -> String {
    let (mut lines, mut kept) = (source.split_inclusive('\n'), String::new());
    for line in lines.by_ref() {
        let code = line.trim();
        let is_comment = match code.split_once("*/") {
            Some((start, rest)) => {
                (start.starts_with("/** ") || start.starts_with("/* ")) && rest.is_empty()
            }
            None => code.starts_with("// "),
        };
        if !is_comment {
            kept += line.trim_start();
            if code.matches('`').count() % 2 == 1 || code.ends_with('\\') {
                break;
            }
        }
    }
    kept.extend(lines);
    kept
}

/// Returns the site's HTML files.
pub(super) fn html_pages(files: &mut Files) -> impl Iterator<Item = (&String, &mut Vec<u8>)> {
    files.iter_mut().filter(|(path, _)| path.ends_with(".html"))
}

#[cfg(test)]
mod tests {
    use super::shrink_source;

    #[test]
    fn shrinking_keeps_code_strings_and_licenses() {
        let code = "/*! License */\n/** @type {A} */ (a).b(); /* c */\nd(`\n  // text\n`);\n";
        let script = format!("// A ` mark.\n  /** A type. */\n  {code}");
        assert_eq!(shrink_source(&script), code);
    }
}
