//! A cache box in one region: the traffic that it gets, and the hit ratio that results.

use std::collections::BTreeMap;

use kvorum_design::{BehaviorKind, BoxIndex};
use kvorum_estimator::CACHE_MEMORY_FRACTION;
use kvorum_estimator::HardwareRole;

use crate::cache::{BucketTraffic, CacheContents, CacheLookups, FillQuality};
use crate::pool::TrafficShares;
use crate::system::{LoadSystem, MovingAverage};

/// The fraction of a server's memory that its in-process cache may use.
const LOCAL_MEMORY_FRACTION: f64 = 0.25;
/// The assumed number of processes that a client box stands for, each with its own in-process cache.
const CLIENT_PROCESSES: f64 = 1000.0;
/// The reads per second that an idle box is given, so that its ratios are defined.
const IDLE_READS_PER_SECOND: f64 = 1e-30;

/// Reads of the ordinary keys and of the hottest key, by the site of the last cache that they missed.
pub(crate) type ReadMix = BTreeMap<Option<usize>, [f64; 2]>;

/// An array of two has one entry for the ordinary keys and one for the hottest.
#[derive(Debug, Default)]
pub(crate) struct CacheSite {
    /// The pools that own the keys. A dead pool keeps its share, and its lookups miss.
    pub(crate) shares: [TrafficShares; 2],
    /// The fraction of lookups that a node accepts, and the fraction that hit.
    pub(crate) reachable: [f64; 2],
    pub(crate) hit_ratio: [f64; 2],
    /// The fraction of misses that don't wait for another request's fill.
    pub(crate) fetch_ratio: [f64; 2],
    pub(crate) fill_success: [MovingAverage; 2],
    pub(crate) fill_latency: [MovingAverage; 2],
    /// This step's reads.
    pub(crate) reads: ReadMix,
    /// This step's writes, by whether they store the value, whether they come from a queue or stream, and key.
    pub(crate) writes: [[[f64; 2]; 2]; 2],
    /// The number of separate caches, which is more than one if they are in their callers' processes.
    instances: f64,
    traffic: Vec<BucketTraffic>,
    /// The fraction of the misses for ordinary keys that each key of a bucket gets. The next layer sees this popularity.
    miss_shares: Vec<f64>,
    contents: Vec<CacheContents>,
}

impl CacheSite {
    pub(crate) fn new(system: &LoadSystem<'_>, pools: &[usize]) -> Self {
        let shares = [false, true].map(|is_hot| {
            let owners = pools
                .iter()
                .filter(|&&it| !is_hot || system.pools[it].has_hot_key);
            TrafficShares::new(owners.map(|&it| (it, system.pools[it].machines)))
        });
        Self {
            shares,
            reachable: [1.0; 2],
            fetch_ratio: [1.0; 2],
            fill_success: [MovingAverage::new(1.0); 2],
            instances: 1.0,
            ..Self::default()
        }
    }
}

impl LoadSystem<'_> {
    /// Returns a cache's hit ratio and fetch ratio. `has_arrived` is whether a node has already accepted the lookup.
    pub(crate) fn lookup_ratios(&self, site: usize, class: usize, has_arrived: bool) -> [f64; 2] {
        self.sites[site].cache.as_ref().map_or([0.0, 1.0], |it| {
            let reachable = if has_arrived {
                it.reachable[class].max(f64::EPSILON)
            } else {
                1.0
            };
            [
                (it.hit_ratio[class] / reachable).min(1.0 - f64::EPSILON),
                it.fetch_ratio[class],
            ]
        })
    }

    /// Returns whether a write fails because a pool of cache nodes is unreachable, but may still have the old value.
    pub(crate) fn blocks_cache_update(&self, pool: usize) -> bool {
        let pool = &self.pools[pool];
        !pool.is_up()
            && !pool.has_crashed
            && self.graph.boxes[pool.owner]
                .as_cache()
                .is_some_and(|it| !it.fails_open && !it.is_local)
    }

    /// Returns the reads of each key in each bucket.
    pub(crate) fn reads_per_key(&self, mix: &ReadMix) -> Vec<f64> {
        let mut reads: Vec<f64> = self
            .buckets
            .iter()
            .map(|it| it.popularity * IDLE_READS_PER_SECOND)
            .collect();
        let scale = 1.0 / (1.0 - self.buckets[0].popularity);
        for (missed, [ordinary, hot]) in mix {
            let shares = missed
                .and_then(|it| self.sites[it].cache.as_ref())
                .map_or(&[][..], |it| &it.miss_shares);
            reads[0] += hot;
            for (rank, reads) in reads.iter_mut().enumerate().skip(1) {
                *reads += ordinary
                    * shares
                        .get(rank)
                        .copied()
                        .unwrap_or(self.buckets[rank].popularity * scale);
            }
        }
        reads
    }

    /// Turns the reads and writes that the caches got during `seconds` into rates.
    pub(crate) fn measure_cache_traffic(&mut self, seconds: f64) {
        for site in 0..self.sites.len() {
            let Some(cache) = &self.sites[site].cache else {
                continue;
            };
            let (reads, scale) = (
                self.reads_per_key(&cache.reads),
                1.0 / seconds / cache.instances,
            );
            let Some(cache) = &mut self.sites[site].cache else {
                continue;
            };
            // A message reaches every instance, and it repeats any update that the writer has made itself.
            let [invalidations, updates] =
                core::mem::take(&mut cache.writes).map(|[direct, delivered]| {
                    let rate =
                        |class: usize| (direct[class] * scale).max(delivered[class] / seconds);
                    [
                        rate(0) / (1.0 - self.buckets[0].popularity),
                        rate(1) / self.buckets[0].popularity,
                    ]
                });
            cache.reads.values_mut().for_each(|it| *it = [0.0; 2]);
            cache.traffic.clear();
            cache
                .traffic
                .extend(self.buckets.iter().zip(reads).enumerate().map(
                    |(rank, (bucket, reads))| BucketTraffic {
                        keys: bucket.keys,
                        reads: reads * scale,
                        updates: updates[usize::from(rank == 0)] * bucket.popularity,
                        invalidations: invalidations[usize::from(rank == 0)] * bucket.popularity,
                    },
                ));
        }
    }

    /// Returns the boxes in whose processes a local cache lives.
    fn cache_hosts(&self, index: BoxIndex) -> impl Iterator<Item = BoxIndex> {
        let is_host = |&it: &BoxIndex| {
            matches!(
                self.graph.boxes[it].kind(),
                BehaviorKind::Client | BehaviorKind::Service | BehaviorKind::Limiter
            )
        };
        self.graph
            .arrows
            .iter()
            .filter(move |it| it.to == index)
            .map(|it| it.from)
            .filter(is_host)
    }

    /// Makes every cache as warm as one second's traffic, repeated forever, would make it.
    pub(crate) fn warm_caches(&mut self) {
        let graph = self.graph;
        let caches = || {
            graph
                .boxes
                .iter()
                .enumerate()
                .filter_map(|(index, it)| Some((index, it.as_cache()?)))
        };
        let sites_of =
            |index: BoxIndex| index * graph.regions.count..(index + 1) * graph.regions.count;
        for (index, _) in caches().filter(|it| it.1.is_local) {
            let count = |it: BoxIndex| {
                self.boxes[it]
                    .hardware
                    .as_ref()
                    .map_or(CLIENT_PROCESSES, |_| graph.boxes[it].machines.nodes as f64)
            };
            let instances = self.cache_hosts(index).map(count).sum::<f64>().max(1.0);
            self.sites[sites_of(index)]
                .iter_mut()
                .flat_map(|it| &mut it.cache)
                .for_each(|it| it.instances = instances);
        }
        self.measure_cache_traffic(1.0);
        for (index, options) in caches() {
            let memory = match &self.boxes[index].hardware {
                Some(it) => {
                    it.memory_bytes
                        * CACHE_MEMORY_FRACTION
                        * graph.boxes[index].machines.nodes as f64
                }
                None if !options.is_local => f64::MAX,
                None => {
                    let host = self
                        .cache_hosts(index)
                        .find_map(|it| self.boxes[it].hardware.as_ref());
                    host.unwrap_or(self.catalog.default_hardware(HardwareRole::App))
                        .memory_bytes
                        * LOCAL_MEMORY_FRACTION
                }
            };
            let capacity = options.capacity.min(memory / self.boxes[index].value_bytes);
            let mut previous: Option<CacheContents> = None;
            for site in self.sites[sites_of(index)]
                .iter_mut()
                .filter(|it| !it.pools.is_empty())
            {
                let Some(cache) = &mut site.cache else {
                    continue;
                };
                let contents = match previous.take().filter(|_| cache.reads.is_empty()) {
                    // A standby's cache is empty, and will get the active region's traffic.
                    Some(mut active) => {
                        active.clear();
                        active
                    }
                    None => CacheContents::steady_state(options, &cache.traffic, capacity),
                };
                cache.contents = vec![contents.clone(); site.pools.len()];
                previous = Some(contents);
            }
        }
        self.advance_caches(0.0);
    }

    /// Updates the caches' contents and hit ratios.
    pub(crate) fn advance_caches(&mut self, step: f64) {
        for site in 0..self.sites.len() {
            if self.sites[site].cache.is_none() {
                continue;
            }
            let (index, region) = (
                site / self.graph.regions.count,
                site % self.graph.regions.count,
            );
            let have_hosts_crashed = self.graph.boxes[index]
                .as_cache()
                .is_some_and(|it| it.is_local)
                && {
                    let mut hosts = self
                        .cache_hosts(index)
                        .flat_map(|it| &self.site(it, region).pools)
                        .peekable();
                    hosts.peek().is_some() && hosts.all(|&it| self.pools[it].has_crashed)
                };
            let site = &mut self.sites[site];
            let Some(cache) = &mut site.cache else {
                continue;
            };
            cache
                .fill_success
                .iter_mut()
                .chain(&mut cache.fill_latency)
                .for_each(MovingAverage::finish_step);
            let fills = [0, 1].map(|it| FillQuality {
                success: cache.fill_success[it].value.min(1.0),
                latency: cache.fill_latency[it].value,
            });
            let mut lookups = vec![CacheLookups::default(); self.buckets.len()];
            cache.reachable = [0.0; 2];
            for (&pool, contents) in site.pools.iter().zip(&mut cache.contents) {
                let accepted = self.pools[pool].accepted_fraction();
                if self.pools[pool].has_crashed || have_hosts_crashed {
                    contents.clear();
                }
                let shares = [0, 1].map(|it| cache.shares[it].share_of(pool) * accepted);
                cache.reachable = [0, 1].map(|it| cache.reachable[it] + shares[it]);
                contents.count_lookups(&cache.traffic, fills, shares, &mut lookups);
                contents.simulate_time_step(step, &cache.traffic, accepted, fills);
            }
            let [mut reads, mut hits, mut fetches] = [[0.0; 2]; 3];
            cache.miss_shares.clear();
            for (rank, (traffic, lookups)) in cache.traffic.iter().zip(lookups).enumerate() {
                let (class, fetched) = (
                    usize::from(rank == 0),
                    traffic.reads * (1.0 - lookups.hits - lookups.coalesced).max(f64::EPSILON),
                );
                reads[class] += traffic.keys * traffic.reads;
                hits[class] += traffic.keys * traffic.reads * lookups.hits;
                fetches[class] += traffic.keys * fetched;
                cache.miss_shares.push(fetched);
            }
            cache
                .miss_shares
                .iter_mut()
                .for_each(|it| *it /= fetches[0]);
            cache.hit_ratio = [0, 1].map(|it| (hits[it] / reads[it]).min(1.0 - f64::EPSILON));
            cache.fetch_ratio =
                [0, 1].map(|it| (fetches[it] / reads[it] / (1.0 - cache.hit_ratio[it])).min(1.0));
        }
    }
}
