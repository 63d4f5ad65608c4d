//! The client API of the load balancer, the metadata service and the clients' retry policy.

use kvorum_services::{
    BalancerSettings, ClientSettings, LoadBalancer, MetadataService, MetadataSettings,
    RetryingClient,
};

use super::cluster::Cluster;
use crate::base::hash::hash64_with;
use crate::base::time::ExactMicros;
use crate::sim::install_balancer;
use crate::trace::internal::GatewayEvent;
use crate::{Error, Result};

/// Controls the load balancer in front of a cluster. [`Cluster::balancer`] returns it.
#[derive(Debug)]
pub struct BalancerHandle<'a>(pub(super) &'a mut Cluster);

impl BalancerHandle<'_> {
    /// Adds a load balancer, in place of any earlier one. It gets every later request that doesn't choose its node.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the settings are invalid.
    pub fn create(&mut self, settings: &BalancerSettings) -> Result<()> {
        install_balancer(&mut self.0.world, LoadBalancer::new(settings.clone())?);
        let line = || {
            format!(
                "balancer healthcheck={}",
                ExactMicros(settings.health_check)
            )
        };
        self.0.journal.record_line(line);
        Ok(())
    }

    /// Returns the load balancer for inspection.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if no load balancer was created.
    pub fn state(&self) -> Result<&LoadBalancer> {
        let balancer = self.0.world.services.router().balancer.as_ref();
        balancer.ok_or_else(no_balancer_error)
    }

    /// Crashes the load balancer. Requests that don't choose their node fail until it restarts.
    ///
    /// # Errors
    /// Same as [`BalancerHandle::state`].
    pub fn kill(&mut self) -> Result<()> {
        self.set_running(false)
    }

    /// Restarts the load balancer, which then assumes that every node is healthy.
    ///
    /// # Errors
    /// Same as [`BalancerHandle::state`].
    pub fn restart(&mut self) -> Result<()> {
        self.set_running(true)
    }

    fn set_running(&mut self, is_up: bool) -> Result<()> {
        let balancer = self.0.world.services.router_mut().balancer.as_mut();
        balancer.ok_or_else(no_balancer_error)?.set_running(is_up);
        record_kill_or_restart(
            self.0,
            "balancer",
            &GatewayEvent::BalancerChanged { is_up },
            is_up,
        );
        Ok(())
    }
}

/// Controls the metadata service of a cluster. [`Cluster::metadata`] returns it.
#[derive(Debug)]
pub struct MetadataHandle<'a>(pub(super) &'a mut Cluster);

impl MetadataHandle<'_> {
    /// Adds a metadata service, in place of any earlier one. A later request that doesn't choose its node goes to the key's
    /// leader or first replica, according to the clients' copy of the partition map.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the settings are invalid.
    pub fn create(&mut self, settings: &MetadataSettings) -> Result<()> {
        self.0.world.services.router_mut().metadata = Some(MetadataService::new(settings.clone())?);
        let line = || format!("metadata refresh={}", ExactMicros(settings.refresh));
        self.0.journal.record_line(line);
        Ok(())
    }

    /// Returns the metadata service for inspection.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if no metadata service was created.
    pub fn state(&self) -> Result<&MetadataService> {
        let metadata = self.0.world.services.router().metadata.as_ref();
        metadata.ok_or_else(no_metadata_error)
    }

    /// Crashes the metadata service. The clients keep using their map, however stale it gets.
    ///
    /// # Errors
    /// Same as [`MetadataHandle::state`].
    pub fn kill(&mut self) -> Result<()> {
        self.set_running(false)
    }

    /// Restarts the metadata service.
    ///
    /// # Errors
    /// Same as [`MetadataHandle::state`].
    pub fn restart(&mut self) -> Result<()> {
        self.set_running(true)
    }

    /// Discards the clients' partition map, as a restart of the clients would.
    ///
    /// # Errors
    /// Same as [`MetadataHandle::state`].
    pub fn discard_client_map(&mut self) -> Result<()> {
        self.service_mut()?.forget_map();
        self.0.world.report(&GatewayEvent::PartitionMapLost);
        self.0.journal.record_line(|| "metadata forget".to_owned());
        Ok(())
    }

    fn set_running(&mut self, is_up: bool) -> Result<()> {
        self.service_mut()?.set_running(is_up);
        record_kill_or_restart(
            self.0,
            "metadata",
            &GatewayEvent::MetadataChanged { is_up },
            is_up,
        );
        Ok(())
    }

    fn service_mut(&mut self) -> Result<&mut MetadataService> {
        let metadata = self.0.world.services.router_mut().metadata.as_mut();
        metadata.ok_or_else(no_metadata_error)
    }
}

/// Controls the clients' timeouts, retries and hedged reads. [`Cluster::clients`] returns it.
#[derive(Debug)]
pub struct ClientsHandle<'a>(pub(super) &'a mut Cluster);

impl ClientsHandle<'_> {
    /// Sets the policy of every later request. The history records each request once, however many attempts it takes.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a setting is out of range or would have no effect.
    pub fn configure(&mut self, settings: &ClientSettings) -> Result<()> {
        match &mut self.0.world.services.client {
            Some(client) => client.configure(settings.clone())?,
            unset @ None => {
                let mut client = RetryingClient::new(hash64_with(self.0.config.seed, b"clients"));
                client.configure(settings.clone())?;
                *unset = Some(client);
            }
        }
        self.0.journal.record_line(|| format!("clients {settings}"));
        Ok(())
    }

    /// Returns the clients' policy and counters.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if no policy was set.
    pub fn state(&self) -> Result<&RetryingClient> {
        self.0.world.services.client.as_ref().ok_or_else(|| {
            Error::invalid(
                "the clients have no policy; set one first, like: clients retries=2 backoff=50ms",
            )
        })
    }
}

fn record_kill_or_restart(cluster: &mut Cluster, verb: &str, event: &GatewayEvent, is_up: bool) {
    let fault = if is_up { "restart" } else { "kill" };
    cluster.world.report(event);
    cluster.journal.record_line(|| format!("{verb} {fault}"));
}

fn no_balancer_error() -> Error {
    Error::invalid("there is no load balancer; add one first, like: balancer healthcheck=2s")
}

fn no_metadata_error() -> Error {
    Error::invalid("there is no metadata service; add one first, like: metadata refresh=5s")
}
