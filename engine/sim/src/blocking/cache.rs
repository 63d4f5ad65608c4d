//! The client API of the cache in front of a cluster.

use core::time::Duration;

use kvorum_services::{Cache, CacheSettings};

use super::cluster::Cluster;
use super::load::{LoadPlan, LoadReport};
use super::options::{GetOptions, Read, Ticket};
use crate::node::RequestKind;
use crate::trace::internal::GatewayEvent;
use crate::{Error, Result};

/// Controls the cache in front of a cluster, and reads through it. [`Cluster::cache`] returns it.
#[derive(Debug)]
pub struct CacheHandle<'a>(pub(super) &'a mut Cluster);

impl CacheHandle<'_> {
    /// Puts an empty cache in front of the cluster, in place of any earlier one. Every later write passes through it.
    /// Each region gets its own cache, which sees only that region's writes. The other methods use the clients' region.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the settings are invalid or a request is in flight.
    pub fn create(&mut self, settings: &CacheSettings) -> Result<()> {
        let world = &mut self.0.world;
        if world.has_open_requests() {
            return Err(Error::invalid(
                "a new cache would miss the requests in flight; wait for them, or use 'settle' first",
            ));
        }
        // Invalid settings must not leave a cache behind.
        Cache::default().reset(settings.clone())?;
        for region in self.0.config.leaders.regions.all_regions() {
            let cache = world.services.caches.entry(region).or_default();
            cache.reset(settings.clone())?;
        }
        self.0.journal.record_line(|| format!("cache {settings}"));
        Ok(())
    }

    /// Returns the cache for inspection.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if no cache was created.
    pub fn state(&self) -> Result<&Cache> {
        let services = &self.0.world.services;
        services
            .caches
            .get(&services.client_region)
            .ok_or_else(no_cache_error)
    }

    /// Crashes the cache. Cached reads go to the store until it restarts.
    ///
    /// # Errors
    /// Same as [`CacheHandle::state`].
    pub fn kill(&mut self) -> Result<()> {
        self.inject_fault(Cache::kill, "cache kill", &GatewayEvent::CacheCrashed)
    }

    /// Restarts the cache, which empties it.
    ///
    /// # Errors
    /// Same as [`CacheHandle::state`].
    pub fn restart(&mut self) -> Result<()> {
        self.inject_fault(
            Cache::restart,
            "cache restart",
            &GatewayEvent::CacheRestarted,
        )
    }

    fn inject_fault(
        &mut self,
        fault: fn(&mut Cache),
        line: &str,
        event: &GatewayEvent,
    ) -> Result<()> {
        let services = &mut self.0.world.services;
        fault(
            services
                .caches
                .get_mut(&services.client_region)
                .ok_or_else(no_cache_error)?,
        );
        self.0.world.report(event);
        self.0.journal.record_line(|| line.to_owned());
        Ok(())
    }

    /// Reads a key from the cache. A miss reads from the store with `options`, and fills the cache.
    ///
    /// # Errors
    /// Same as [`Cluster::get`] and [`CacheHandle::start_get`].
    pub fn get(&mut self, key: &[u8], options: &GetOptions) -> Result<Read> {
        let ticket = self.start_get(key, options)?;
        self.0.wait(ticket)
    }

    /// Like [`Cluster::load`], but reads through the cache.
    ///
    /// # Errors
    /// Same as [`Cluster::load`] and [`CacheHandle::state`].
    pub fn load(&mut self, plan: &LoadPlan) -> Result<LoadReport> {
        self.state()?;
        self.0.record_as_line(
            || format!("{plan} cached=yes"),
            |cluster| plan.run(cluster, true),
        )
    }

    /// Like [`Cluster::traffic`], but reads through the cache.
    ///
    /// # Errors
    /// Same as [`Cluster::traffic`] and [`CacheHandle::state`].
    pub fn traffic(&mut self, span: Duration) -> Result<()> {
        self.state()?;
        super::traffic::run_traffic(self.0, span, true)
    }

    /// Starts a cached read and returns immediately.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if no cache was created, or if the options are invalid or name a session.
    pub fn start_get(&mut self, key: &[u8], options: &GetOptions) -> Result<Ticket> {
        self.state()?;
        if options.session.is_some() {
            return Err(Error::invalid(
                "a cache doesn't give session guarantees; remove session= or cached=yes",
            ));
        }
        let cluster = &mut *self.0;
        let mut terms = cluster.read_request_parameters(&RequestKind::Get, options)?;
        terms.is_cached = true;
        let noted = cluster
            .journal
            .copy_if_recording(&RequestKind::Get, || options.to_put_options());
        let ticket = cluster.start_request(key, RequestKind::Get, terms, None, None)?;
        cluster.journal.record_request(ticket, key, noted);
        cluster.journal.mark_cached_read(ticket);
        Ok(ticket)
    }
}

fn no_cache_error() -> Error {
    Error::invalid(
        "nothing is cached, because there is no cache; add one first, like: cache ttl=60s",
    )
}
