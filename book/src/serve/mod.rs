//! The server behind `kvorum learn`. It serves the book on loopback and runs the labs that the reader edits.
//!
//! The whole site is built once and kept in memory, so a request path can't reach the file system. The server binds
//! only to 127.0.0.1. The `guard` module keeps out other websites in the reader's browser, and the `access` module
//! keeps out other accounts on this machine.

mod access;
mod answer;
mod exercise;
mod guard;
mod interview;
mod live;
mod model;
mod peer;
mod routes;
mod site;
mod study;
mod work;

use std::borrow::Cow;
use std::future::Future;
use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::middleware;

use crate::builder::{RenderedBook, render};
use crate::progress::Progress;
use crate::{BookError, BookSource};
use access::Access;
use answer::Answers;
use exercise::Exercises;
use interview::Interviews;
use kvorum_quiz::default_path;
use site::Site;
use work::ServedWork;

/// Routes that the server merges into its router, whose state is the site.
type Routes = Router<Arc<Site>>;

/// The default port of `kvorum learn`.
pub const PORT_DEFAULT: u16 = 4004;

/// The maximum size of a request body in bytes, which fits a lab script and the JSON around it.
const BODY_BYTES_MAX: usize = 1 << 17;

/// How long the server waits for in-flight responses when it shuts down.
const STOP_WAIT: Duration = Duration::from_secs(1);

/// The options for [`serve`].
#[derive(Clone, Debug, Default)]
pub struct ServeOptions {
    /// The port on 127.0.0.1. Defaults to [`PORT_DEFAULT`]. Use 0 to pick any free port.
    pub port: Option<u16>,
    /// The book to show.
    pub source: BookSource,
    /// The path of the progress database. Defaults to the platform's standard location.
    pub record: Option<PathBuf>,
    /// The directory in which to find or create the learner's exercise folder. Defaults to the current directory.
    pub exercises: Option<PathBuf>,
    /// Rewrites the `kvorum` commands in each page to match how the program was launched, such as `java -jar
    /// kvorum.jar`. If `None`, pages are unchanged.
    pub typed: Option<fn(&str) -> Cow<'_, str>>,
}

/// Builds the book and serves it on 127.0.0.1 until Ctrl-C or a termination signal. `ready` is called once the server
/// accepts connections, with the link to print. The link contains this run's access token. On Linux, the learner's own
/// account doesn't need the token, unless the environment variable `KVORUM_REQUIRE_TOKEN` is 1.
///
/// # Errors
/// Returns [`BookError::PortInUse`], any error from [`crate::build`], or [`BookError::Record`] if the progress database
/// can't be opened. The server doesn't start in these cases.
pub fn serve(options: &ServeOptions, ready: impl FnOnce(&str)) -> Result<(), BookError> {
    serve_with_progress(options, &Progress::default(), ready)
}

/// Does the same as [`serve`], and reports the progress of the build.
pub fn serve_with_progress(
    options: &ServeOptions,
    progress: &Progress,
    ready: impl FnOnce(&str),
) -> Result<(), BookError> {
    let require_token = std::env::var_os("KVORUM_REQUIRE_TOKEN")
        .is_some_and(|value| !value.is_empty() && value != "0");
    let server = Server::bind(options, require_token, progress)?;
    ready(&server.url_with_token());
    server.run(wait_for_shutdown_signal())
}

/// A server that has bound its port but is not yet handling requests.
#[derive(Debug)]
pub(crate) struct Server {
    listener: TcpListener,
    port: u16,
    access: Access,
    site: Site,
    api: Routes,
}

impl Server {
    /// Binds the port, then builds the site.
    pub(crate) fn bind(
        options: &ServeOptions,
        require_token: bool,
        progress: &Progress,
    ) -> Result<Self, BookError> {
        let port = options.port.unwrap_or(PORT_DEFAULT);
        let listener =
            TcpListener::bind(SocketAddr::from((Ipv4Addr::LOCALHOST, port))).map_err(|wrong| {
                match wrong.kind() {
                    io::ErrorKind::AddrInUse => BookError::PortInUse { port },
                    _ => BookError::Server(wrong),
                }
            })?;
        listener.set_nonblocking(true).map_err(BookError::Server)?;
        let port = listener.local_addr().map_err(BookError::Server)?.port();
        let RenderedBook { files, tally } = render(&options.source, None, progress)?;
        let record = match &options.record {
            Some(path) => path.clone(),
            None => default_path().map_err(|wrong| BookError::Record(wrong.to_string()))?,
        };
        let answers = Arc::new(Answers::open(&record, tally.asked)?);
        let folder = match &options.exercises {
            Some(folder) => folder.clone(),
            None => std::env::current_dir().map_err(|wrong| BookError::from_io(".", wrong))?,
        };
        let access = Access::new(port, require_token).map_err(BookError::Server)?;
        let work = Arc::new(ServedWork::open(record.clone(), folder.clone())?);
        let exercises = Exercises::new(folder, Arc::clone(&answers));
        let interviews = Interviews::new(&record, Arc::clone(&answers));
        let api = routes::call_routes(&routes::CallHandlers {
            labs: Arc::default(),
            answers,
            work,
            interviews: Arc::new(interviews),
            exercises: Arc::new(exercises),
        });
        Ok(Self {
            listener,
            port,
            access,
            site: Site::new(files, options.typed),
            api,
        })
    }

    /// Returns the link that opens the book and gives the browser the access token.
    pub(crate) fn url_with_token(&self) -> String {
        format!(
            "http://127.0.0.1:{}/?token={}",
            self.port,
            self.access.token()
        )
    }

    /// Serves requests until `stop` completes, then waits briefly for in-flight responses.
    pub(crate) fn run(
        self,
        stop: impl Future<Output = ()> + Send + 'static,
    ) -> Result<(), BookError> {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .map_err(BookError::Server)?;
        let served = runtime.block_on(async move {
            let listener = tokio::net::TcpListener::from_std(self.listener)?;
            let (stopping, mut stopped) = tokio::sync::watch::channel(());
            let router = build_router(self.api, self.site, self.access, self.port);
            let service = router.into_make_service_with_connect_info::<SocketAddr>();
            let serving = axum::serve(listener, service).with_graceful_shutdown(async move {
                stop.await;
                drop(stopping);
            });
            // A browser may keep a connection open for a long time, so limit how long shutdown waits.
            let timeout = async move {
                let _ = stopped.changed().await;
                tokio::time::sleep(STOP_WAIT).await;
            };
            tokio::select! {
                served = serving.into_future() => served,
                () = timeout => Ok(()),
            }
        });
        // Don't wait for labs that are still running, because their connections are closed.
        runtime.shutdown_background();
        served.map_err(BookError::Server)
    }
}

fn build_router(api: Routes, site: Site, access: Access, port: u16) -> Router {
    let learner_only = middleware::from_fn_with_state(Arc::new(access), access::require_learner);
    let own_pages_only = middleware::from_fn_with_state(port, guard::reject_cross_site);
    api.route_layer(learner_only)
        .fallback(site::serve_file)
        .with_state(Arc::new(site))
        .layer(DefaultBodyLimit::max(BODY_BYTES_MAX))
        .layer(own_pages_only)
}

/// Completes on Ctrl-C or SIGTERM.
async fn wait_for_shutdown_signal() {
    let interrupt = tokio::signal::ctrl_c();
    #[cfg(unix)]
    {
        let terminate = tokio::signal::unix::signal(tokio::signal::unix::SignalKind::terminate());
        if let Ok(mut terminate) = terminate {
            tokio::select! {
                _ = interrupt => {}
                _ = terminate.recv() => {}
            }
            return;
        }
    }
    // If the signal handler can't be installed, keep serving. Ctrl-C then has its default effect.
    if interrupt.await.is_err() {
        std::future::pending::<()>().await;
    }
}

#[cfg(test)]
mod tests;
