//! The native side of `kvorum.services`: the cache, the load balancer, the metadata service, the clients' policy and the
//! regions. Each `_*_state` method returns the fields of the matching Python dataclass, in order.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum::Error;
use kvorum::base::time::Mono;
use kvorum::blocking::{
    BalancerSettings, CacheSettings, CacheWritePolicy, ClientSettings, MetadataSettings,
};
use kvorum::node::RegionId;
use pyo3::IntoPyObjectExt;
use pyo3::prelude::*;

use super::Cluster;
use crate::convert::{
    extract_bool, extract_bytes, extract_choice, extract_duration, extract_ttl, extract_unsigned,
    float, node_names, parse_name,
};
use crate::options::{self, Keywords, for_each_keyword, unexpected_keyword_error};
use crate::read::Read;

const POLICIES: [(&str, CacheWritePolicy); 2] = [
    ("aside", CacheWritePolicy::Aside),
    ("through", CacheWritePolicy::Through),
];

pub(super) fn to_seconds(time: Mono) -> f64 {
    Duration::from_nanos(time.0).as_secs_f64()
}

/// Returns a handle of the named class in `kvorum.services`.
fn python_service_handle<'py>(
    cluster: &Bound<'py, Cluster>,
    class: &str,
) -> PyResult<Bound<'py, PyAny>> {
    let module = cluster.py().import("kvorum.services")?;
    module.getattr(class)?.call1((cluster,))
}

#[pymethods]
impl Cluster {
    /// The cache in front of the cluster. Add one with ``cache.create()``, and read through it with ``cache.get()``.
    #[getter]
    fn cache<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        python_service_handle(slf, "CacheHandle")
    }

    /// The load balancer in front of the cluster. Add one with ``balancer.create()``.
    #[getter]
    fn balancer<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        python_service_handle(slf, "BalancerHandle")
    }

    /// The metadata service, which gives clients the partition map. Add one with ``metadata.create()``.
    #[getter]
    fn metadata<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        python_service_handle(slf, "MetadataHandle")
    }

    /// The clients' timeouts, retries and hedged reads. Set them with ``clients.configure()``.
    #[getter]
    fn clients<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        python_service_handle(slf, "ClientsHandle")
    }

    /// The regions of a cluster that was created with ``regions=2`` or more.
    #[getter]
    fn regions<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        python_service_handle(slf, "RegionsHandle")
    }

    fn _create_cache(&self, py: Python<'_>, keywords: Keywords<'_, '_>) -> PyResult<()> {
        let mut settings = CacheSettings::default();
        for_each_keyword(keywords, |name, value| {
            match name {
                "ttl" => settings.ttl = Some(extract_ttl(name, value)?),
                "capacity" => settings.capacity = extract_unsigned(name, value)?,
                "policy" => settings.policy = extract_choice(name, value, &POLICIES)?,
                "invalidate" => settings.invalidate = extract_bool(name, value)?,
                "leases" => settings.leases = extract_bool(name, value)?,
                "coalesce" => settings.coalesce = extract_bool(name, value)?,
                "filldelay" => settings.fill_delay = extract_duration(name, value)?,
                _ => return Err(unexpected_keyword_error("cache.create", name)),
            }
            Ok(())
        })?;
        self.with_cluster(py, |cluster| Ok(cluster.cache().create(&settings)?))
    }

    fn _create_balancer(
        &self,
        py: Python<'_>,
        healthcheck: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<()> {
        let mut settings = BalancerSettings::default();
        if let Some(interval) = healthcheck {
            settings.health_check = extract_duration("healthcheck", interval)?;
        }
        self.with_cluster(py, |cluster| Ok(cluster.balancer().create(&settings)?))
    }

    fn _create_metadata(&self, py: Python<'_>, refresh: Option<&Bound<'_, PyAny>>) -> PyResult<()> {
        let mut settings = MetadataSettings::default();
        if let Some(age) = refresh {
            settings.refresh = extract_duration("refresh", age)?;
        }
        self.with_cluster(py, |cluster| Ok(cluster.metadata().create(&settings)?))
    }

    fn _configure_clients(&self, py: Python<'_>, keywords: Keywords<'_, '_>) -> PyResult<()> {
        let mut settings = ClientSettings::default();
        for_each_keyword(keywords, |name, value| {
            match name {
                "timeout" => settings.timeout = Some(extract_duration(name, value)?),
                "retries" => settings.retries = extract_unsigned(name, value)?,
                "backoff" => settings.backoff = extract_duration(name, value)?,
                "jitter" => settings.jitter = extract_bool(name, value)?,
                "budget" => settings.budget = Some(float(name, value)?),
                "hedge" => settings.hedge = Some(extract_duration(name, value)?),
                "idempotent" => settings.idempotent = extract_bool(name, value)?,
                _ => return Err(unexpected_keyword_error("clients.configure", name)),
            }
            Ok(())
        })?;
        self.with_cluster(py, |cluster| Ok(cluster.clients().configure(&settings)?))
    }

    fn _cached_get(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        options: Keywords<'_, '_>,
    ) -> PyResult<Read> {
        let (key, options) = (
            extract_bytes("key", key)?,
            options::parse_read_options("cache.get", options)?,
        );
        self.with_cluster(py, |cluster| {
            let read = cluster.cache().get(key, &options)?;
            Ok(Read::from_read(read, cluster))
        })
    }

    fn _fail_service(&self, py: Python<'_>, fault: &str) -> PyResult<()> {
        self.with_cluster(py, |cluster| {
            Ok(match fault {
                "cache kill" => cluster.cache().kill(),
                "cache restart" => cluster.cache().restart(),
                "balancer kill" => cluster.balancer().kill(),
                "balancer restart" => cluster.balancer().restart(),
                "metadata kill" => cluster.metadata().kill(),
                "metadata restart" => cluster.metadata().restart(),
                "metadata forget" => cluster.metadata().discard_client_map(),
                _ => Err(Error::invalid(format!("there is no fault '{fault}'"))),
            }?)
        })
    }

    fn _control_region(
        &self,
        py: Python<'_>,
        verb: &str,
        region: &Bound<'_, PyAny>,
    ) -> PyResult<()> {
        let region: RegionId = parse_name("region", region)?;
        self.with_cluster(py, |cluster| {
            let mut regions = cluster.regions();
            Ok(match verb {
                "from" => regions.set_client_region(region),
                "kill" => regions.kill(region),
                "wipe" => regions.wipe(region),
                "isolate" => regions.isolate(region),
                "restart" => regions.restart(region),
                "promote" => regions.promote(region),
                _ => Err(Error::invalid(format!("there is no command '{verb}'"))),
            }?)
        })
    }

    fn _region_nodes(&self, py: Python<'_>, region: &Bound<'_, PyAny>) -> PyResult<Vec<String>> {
        let region = parse_name("region", region)?;
        self.with_cluster(py, |cluster| {
            Ok(node_names(&cluster.regions().nodes(region)?))
        })
    }

    fn _cache_state(&self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        let fields = self.with_cluster(py, |cluster| {
            let (now, handle) = (cluster.now(), cluster.cache());
            let cache = handle.state()?;
            let counters = cache.counters();
            Ok((
                cache.is_up(),
                cache.entry_count(now),
                counters.hits,
                counters.misses,
                counters.coalesced,
                counters.fills,
                counters.rejected_fills,
                counters.invalidations,
                counters.evictions,
            ))
        })?;
        fields.into_py_any(py)
    }

    fn _balancer_state(&self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        let fields = self.with_cluster(py, |cluster| {
            let members = cluster.topology().members.clone();
            let handle = cluster.balancer();
            let balancer = handle.state()?;
            let nodes = members.iter().map(|member| member.node);
            let dropped = nodes.clone().filter(|node| !balancer.is_healthy(*node));
            let requests =
                nodes.map(|node| (node.to_string(), balancer.request_count_for_node(node)));
            Ok((
                balancer.is_up(),
                node_names(&dropped.collect::<Vec<_>>()),
                requests.collect::<BTreeMap<_, _>>(),
            ))
        })?;
        fields.into_py_any(py)
    }

    fn _metadata_state(&self, py: Python<'_>) -> PyResult<(bool, Option<f64>, u64, u64)> {
        self.with_cluster(py, |cluster| {
            let handle = cluster.metadata();
            let service = handle.state()?;
            let counters = service.counters();
            Ok((
                service.is_up(),
                service.fetched_at().map(to_seconds),
                counters.fetches,
                counters.failed_fetches,
            ))
        })
    }

    fn _clients_state(&self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        let (settings, counters) = self.with_cluster(py, |cluster| {
            let handle = cluster.clients();
            let clients = handle.state()?;
            Ok((clients.settings().clone(), clients.counters()))
        })?;
        let settings = (
            settings.timeout.map(|span| span.as_secs_f64()),
            settings.retries,
            settings.backoff.as_secs_f64(),
            settings.jitter,
            settings.budget,
            settings.hedge.map(|span| span.as_secs_f64()),
            settings.idempotent,
        );
        let fields = (
            settings,
            counters.requests,
            counters.timeouts,
            counters.retries,
            counters.hedges,
            counters.throttled,
        );
        fields.into_py_any(py)
    }

    fn _regions_state(&self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        let report = self.with_cluster(py, |cluster| Ok(cluster.regions().report()?))?;
        let regions = report.regions.iter().map(|status| {
            (
                status.region.to_string(),
                node_names(&status.nodes),
                status.running,
                status.is_isolated,
                status.is_standby,
                status.served_by.to_string(),
                status.failed_writes,
                status.recovery.map(|span| span.as_secs_f64()),
            )
        });
        let fields = (
            regions.collect::<Vec<_>>(),
            report.failure.map(|(region, _)| region.to_string()),
            report.failure.map(|(_, at)| to_seconds(at)),
            report.lost_writes,
            &report.not_checked,
            report.to_string(),
        );
        fields.into_py_any(py)
    }
}
