//! Serves the built site from memory.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::{HeaderValue, Method, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};

use crate::preprocess::STATIC_MARKER;

/// Tells a page's scripts that the server handles API calls and stores answers in the progress database.
const LIVE_MARKER: &str = "<div id=\"kvorum-live\" hidden=\"\"></div>";

/// See [`crate::ServeOptions::typed`].
type RewriteCommands = fn(&str) -> Cow<'_, str>;

/// The path of the "not found" page, which mdBook generates.
const NOT_FOUND: &str = "/404.html";

/// The site's files, keyed by URL path.
#[derive(Debug)]
pub(crate) struct Site {
    files: BTreeMap<String, Bytes>,
    rewrite_commands: Option<RewriteCommands>,
}

impl Site {
    pub(crate) fn new(
        files: BTreeMap<String, Vec<u8>>,
        rewrite_commands: Option<RewriteCommands>,
    ) -> Self {
        let files = files
            .into_iter()
            .map(|(path, bytes)| (format!("/{path}"), bytes.into()));
        Self {
            files: files.collect(),
            rewrite_commands,
        }
    }

    /// Adapts a page to this server. Doing that for all pages in advance would delay the start.
    fn body(&self, path: &str, bytes: &Bytes) -> Body {
        if !path.ends_with(".html") {
            return bytes.clone().into();
        }
        let page = String::from_utf8_lossy(bytes).replace(STATIC_MARKER, LIVE_MARKER);
        match self.rewrite_commands {
            Some(rewrite) => rewrite(&page).into_owned().into(),
            None => page.into(),
        }
    }

    /// Looks up the file for a URL path. Path traversal is impossible, because the path is only used as a map key.
    fn find_file(&self, path: &str) -> Option<(&str, &Bytes)> {
        let index = path
            .strip_suffix('/')
            .map(|folder| format!("{folder}/index.html"));
        self.files
            .get_key_value(index.as_deref().unwrap_or(path))
            .map(|(path, bytes)| (path.as_str(), bytes))
    }
}

/// Responds with the requested file, or with the 404 page.
pub(crate) async fn serve_file(
    State(site): State<Arc<Site>>,
    method: Method,
    uri: Uri,
) -> Response {
    if method != Method::GET && method != Method::HEAD {
        return (
            StatusCode::METHOD_NOT_ALLOWED,
            [(header::ALLOW, "GET, HEAD")],
        )
            .into_response();
    }
    let (status, found) = match site.find_file(uri.path()) {
        Some(found) => (StatusCode::OK, Some(found)),
        None => (StatusCode::NOT_FOUND, site.find_file(NOT_FOUND)),
    };
    let Some((path, bytes)) = found else {
        return (status, "no such page").into_response();
    };
    let kind = HeaderValue::from_static(content_type(path));
    (
        status,
        [(header::CONTENT_TYPE, kind)],
        site.body(path, bytes),
    )
        .into_response()
}

fn content_type(path: &str) -> &'static str {
    match path.rsplit_once('.').map(|(_, extension)| extension) {
        Some("html") => "text/html; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("json") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("woff2") => "font/woff2",
        Some("txt") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}
