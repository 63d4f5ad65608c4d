//! Hardware profiles, network latencies and prices. `catalog.toml` has the built-in values and their sources.

use std::sync::LazyLock;

use kvorum_base::internal::toml_advice::syntax_advice;
use kvorum_base::internal::units;
use serde::Deserialize;

use crate::catalog_field as field;

/// The machines and prices that estimates are based on.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Catalog {
    /// The day on which the values were collected, as YYYY-MM-DD.
    #[serde(deserialize_with = "field::date")]
    pub date: String,
    /// The provider and region that the prices apply to.
    pub region: String,
    /// The machine profiles. [`Catalog::parse`] requires at least one for each role.
    pub hardware: Vec<Hardware>,
    /// The network's round-trip times.
    pub round_trip: RoundTripTimes,
    /// The prices of network traffic.
    pub traffic: TrafficPrices,
    /// The prices of a network load balancer.
    pub load_balancer: LoadBalancerPrices,
    /// The prices of DynamoDB's standard table class.
    pub dynamodb: DynamoDbPrices,
    /// The limits and prices of a network disk. A catalog without them uses the built-in ones.
    #[serde(default = "built_in_network_disk")]
    pub network_disk: NetworkDiskPrices,
    /// The prices of an object store. A catalog without them uses the built-in ones.
    #[serde(default = "built_in_object_store")]
    pub object_store: ObjectStorePrices,
}

/// What a machine is used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum HardwareRole {
    /// A node that keeps its data on disk.
    Store,
    /// A node that keeps its data in memory.
    Cache,
    /// A stateless application server.
    App,
}

/// The capacity and price of one kind of machine.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Hardware {
    /// The name that selects this profile, such as `nvme`.
    pub name: String,
    /// What the machine is used for.
    #[serde(deserialize_with = "field::role")]
    pub role: HardwareRole,
    /// A short description of the machine.
    pub description: String,
    /// The number of virtual CPUs.
    #[serde(deserialize_with = "field::count")]
    pub cores: f64,
    /// The size of the memory.
    #[serde(deserialize_with = "field::size")]
    pub memory_bytes: f64,
    /// The size of the disk.
    #[serde(deserialize_with = "field::size")]
    pub disk_bytes: f64,
    /// The sustained disk throughput, for reads and writes combined.
    #[serde(deserialize_with = "field::data_rate")]
    pub disk_bytes_per_second: f64,
    /// The number of random disk reads per second.
    #[serde(deserialize_with = "field::rate")]
    pub disk_iops: f64,
    /// The time for one random read from disk, or from memory on a cache node.
    #[serde(deserialize_with = "field::milliseconds")]
    pub read_latency_ms: f64,
    /// The time for one durable write.
    #[serde(deserialize_with = "field::milliseconds")]
    pub fsync_latency_ms: f64,
    /// The planned network throughput.
    #[serde(deserialize_with = "field::data_rate")]
    pub network_bytes_per_second: f64,
    /// The request rate that the processors sustain. A request counts once on every replica that handles it.
    #[serde(deserialize_with = "field::rate")]
    pub requests_per_second: f64,
    /// The price of the machine.
    #[serde(deserialize_with = "field::price")]
    pub machine_usd_per_month: f64,
    /// The price of the disk, or zero if the machine's price includes it.
    #[serde(deserialize_with = "field::price")]
    pub disk_usd_per_month: f64,
}

/// The time for a message and its reply.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct RoundTripTimes {
    /// The time within an availability zone.
    #[serde(deserialize_with = "field::milliseconds")]
    pub same_zone_ms: f64,
    /// The time between two zones of one region.
    #[serde(deserialize_with = "field::milliseconds")]
    pub cross_zone_ms: f64,
    /// The time between two regions.
    #[serde(deserialize_with = "field::milliseconds")]
    pub cross_region_ms: f64,
}

/// The price of sending data, including both the sender's and the receiver's charges.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct TrafficPrices {
    /// The price between two zones of one region.
    #[serde(deserialize_with = "field::price")]
    pub cross_zone_usd_per_gb: f64,
    /// The price between two regions.
    #[serde(deserialize_with = "field::price")]
    pub cross_region_usd_per_gb: f64,
}

/// The prices of a network load balancer.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct LoadBalancerPrices {
    /// The fixed price of one load balancer.
    #[serde(deserialize_with = "field::price")]
    pub usd_per_month: f64,
    /// The price of the data that passes through it.
    #[serde(deserialize_with = "field::price")]
    pub usd_per_gb: f64,
}

/// DynamoDB's billing units and prices.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct DynamoDbPrices {
    /// The item size that one read unit covers. An eventually consistent read uses half as many units.
    #[serde(deserialize_with = "field::size")]
    pub read_unit_bytes: f64,
    /// The item size that one write unit covers.
    #[serde(deserialize_with = "field::size")]
    pub write_unit_bytes: f64,
    /// The price of a million read request units.
    #[serde(deserialize_with = "field::price")]
    pub on_demand_usd_per_million_reads: f64,
    /// The price of a million write request units.
    #[serde(deserialize_with = "field::price")]
    pub on_demand_usd_per_million_writes: f64,
    /// The hourly price of one read capacity unit, which allows one read per second.
    #[serde(deserialize_with = "field::price")]
    pub provisioned_usd_per_read_unit_hour: f64,
    /// The hourly price of one write capacity unit, which allows one write per second.
    #[serde(deserialize_with = "field::price")]
    pub provisioned_usd_per_write_unit_hour: f64,
    /// The price of stored data, measured before replication.
    #[serde(deserialize_with = "field::price")]
    pub storage_usd_per_gb_month: f64,
}

/// The limits and monthly prices of a disk whose size and speed are provisioned separately.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct NetworkDiskPrices {
    /// The largest size.
    #[serde(deserialize_with = "field::size")]
    pub bytes_max: f64,
    /// The highest throughput.
    #[serde(deserialize_with = "field::data_rate")]
    pub bytes_per_second_max: f64,
    /// The most random reads per second.
    #[serde(deserialize_with = "field::rate")]
    pub iops_max: f64,
    /// The throughput that costs nothing extra.
    #[serde(deserialize_with = "field::data_rate")]
    pub included_bytes_per_second: f64,
    /// The IOPS that cost nothing extra.
    #[serde(deserialize_with = "field::rate")]
    pub included_iops: f64,
    /// The price of space.
    #[serde(deserialize_with = "field::price")]
    pub usd_per_gb_month: f64,
    /// The price of further throughput.
    #[serde(deserialize_with = "field::price")]
    pub usd_per_mb_per_second_month: f64,
    /// The price of further IOPS.
    #[serde(deserialize_with = "field::price")]
    pub usd_per_iops_month: f64,
}

/// The prices of an object store.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ObjectStorePrices {
    /// The price of a million GET requests.
    #[serde(deserialize_with = "field::price")]
    pub usd_per_million_reads: f64,
    /// The price of a million PUT requests.
    #[serde(deserialize_with = "field::price")]
    pub usd_per_million_writes: f64,
    /// The price of stored data, measured before replication.
    #[serde(deserialize_with = "field::price")]
    pub storage_usd_per_gb_month: f64,
}

fn built_in_network_disk() -> NetworkDiskPrices {
    Catalog::built_in().network_disk.clone()
}

fn built_in_object_store() -> ObjectStorePrices {
    Catalog::built_in().object_store.clone()
}

impl NetworkDiskPrices {
    /// Returns the price of a disk with a machine's size, throughput and IOPS.
    #[must_use]
    pub fn usd_per_month(&self, hardware: &Hardware) -> f64 {
        let throughput = (hardware.disk_bytes_per_second - self.included_bytes_per_second).max(0.0);
        let iops = (hardware.disk_iops - self.included_iops).max(0.0);
        hardware.disk_bytes / 1e9 * self.usd_per_gb_month
            + throughput / 1e6 * self.usd_per_mb_per_second_month
            + iops * self.usd_per_iops_month
    }
}

impl Catalog {
    /// The number of hours in a billing month.
    pub const HOURS_PER_MONTH: f64 = 730.0;

    /// Returns the text of the built-in catalog, including its sources.
    #[must_use]
    pub fn built_in_toml() -> &'static str {
        kvorum_data_files::text("designs/estimator/catalog.toml")
    }

    /// Returns the catalog that the course uses.
    #[must_use]
    pub fn built_in() -> &'static Self {
        static CATALOG: LazyLock<Catalog> = LazyLock::new(|| {
            Catalog::parse(Catalog::built_in_toml()).expect("the built-in catalog is valid")
        });
        &CATALOG
    }

    /// Parses a catalog from TOML.
    ///
    /// # Errors
    /// Returns a message if a field is missing, unknown or out of range, if two profiles have the same name, or if a
    /// role has no profile.
    pub fn parse(text: &str) -> Result<Self, String> {
        let catalog: Self = toml::from_str(text).map_err(|error| {
            let is_syntax_error = text.parse::<toml::Table>().is_err();
            let advice = error
                .span()
                .filter(|_| is_syntax_error)
                .and_then(|span| syntax_advice(text, span.start));
            let report = error.to_string();
            match advice {
                Some(advice) => report.trim_end().replace(error.message(), &advice),
                None => report.trim_end().to_owned(),
            }
        })?;
        let profiles = &catalog.hardware;
        for (index, Hardware { name, .. }) in profiles.iter().enumerate() {
            if profiles[..index].iter().any(|other| other.name == *name) {
                return Err(format!(
                    "two hardware profiles are named '{name}'; rename one of them"
                ));
            }
        }
        for (role, name) in [
            (HardwareRole::Store, "store"),
            (HardwareRole::Cache, "cache"),
            (HardwareRole::App, "app"),
        ] {
            if !profiles.iter().any(|profile| profile.role == role) {
                return Err(format!(
                    "no hardware profile has role = \"{name}\"; add one"
                ));
            }
        }
        Ok(catalog)
    }

    /// Finds a hardware profile by name, in any letter case.
    ///
    /// # Errors
    /// Returns a message that lists the profiles if none has this name.
    pub fn find_hardware(&self, name: &str) -> Result<&Hardware, String> {
        let names: Vec<&str> = self.hardware.iter().map(|it| it.name.as_str()).collect();
        let found = units::parse_choice(name, &names).map(|index| &self.hardware[index]);
        found.ok_or_else(|| {
            format!(
                "there is no hardware profile '{name}'; use one of: {}",
                names.join(", ")
            )
        })
    }

    /// Returns the first profile with the given role.
    ///
    /// # Panics
    /// Panics if there is none, which [`Catalog::parse`] rules out.
    #[must_use]
    pub fn default_hardware(&self, role: HardwareRole) -> &Hardware {
        let found = self.hardware.iter().find(|profile| profile.role == role);
        found.expect("a parsed catalog has a profile for every role")
    }
}

impl Hardware {
    /// Returns the monthly price of one machine with its disk.
    #[must_use]
    pub fn usd_per_month(&self) -> f64 {
        self.machine_usd_per_month + self.disk_usd_per_month
    }
}

#[cfg(test)]
mod tests {
    use super::{Catalog, HardwareRole};

    #[test]
    fn profiles_are_found_by_name_and_by_role() {
        let catalog = Catalog::built_in();
        assert_eq!(catalog.default_hardware(HardwareRole::Store).name, "ssd");
        assert_eq!(catalog.find_hardware("nvme").unwrap().disk_bytes, 3.75e12);
        let error = catalog.find_hardware("tape").unwrap_err();
        assert!(error.contains("ssd, nvme"), "{error}");
    }

    #[test]
    fn an_older_catalog_gets_the_built_in_disk_and_object_prices() {
        let (older, _) = Catalog::built_in_toml()
            .split_once("[network_disk]")
            .unwrap();
        assert_eq!(Catalog::parse(older).as_ref(), Ok(Catalog::built_in()));
    }

    #[test]
    fn a_value_may_have_a_unit() {
        let date = &Catalog::built_in().date;
        for (from, to) in [
            ("= 64e9", "= '64 GB'"),
            ("= 600e6", "= '4.8Gbps'"),
            ("= 16_000", "= '16k IOPS'"),
            ("_ms = 0.5 ", "_ms = '500us' "),
            ("= 1002.29", "= '$1,002.29'"),
            ("\"store\"", "'Store'"),
            (&format!("\"{date}\""), date),
        ] {
            assert!(Catalog::built_in_toml().contains(from), "{from}");
            let parsed = Catalog::parse(&Catalog::built_in_toml().replace(from, to));
            assert_eq!(parsed.as_ref(), Ok(Catalog::built_in()), "{to}");
        }
    }

    #[test]
    fn an_invalid_catalog_is_rejected_with_the_reason() {
        for (from, to, part) in [
            ("cores = 8", "cores = 0", "more than 0"),
            ("cores = 8", "cores = inf", "cores = inf"),
            ("cores = 8", "cpus = 8", "unknown field `cpus`"),
            ("cores = 8", "", "missing field `cores`"),
            ("= 64e9", "= 64GB", "write memory_bytes = \"64GB\""),
            ("= 600e6", "= '600mb/s'", "bytes or bits"),
            ("= 16.43", "= -1", "0 or more"),
            ("name = \"nvme\"", "name = \"ssd\"", "named 'ssd'"),
            ("role = \"app\"", "role = \"store\"", "role = \"app\""),
        ] {
            let error = Catalog::parse(&Catalog::built_in_toml().replace(from, to)).unwrap_err();
            assert!(error.contains(part), "{error}");
        }
    }
}
