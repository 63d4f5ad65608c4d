//! The claims and settings of the data services: transactions, the change stream, an index, large values and a migration.

use kvorum_design::{CLAIM_WORDINGS, ServiceClaim, SystemClaim, SystemGuarantee};
use kvorum_design_check::format_seconds;

/// The settings that describe the demand on a service. Requirements are checked with their defaults, so that a design
/// can't pass by describing a lighter load.
pub const SERVICE_WORKLOAD: [&str; 8] = [
    "transactions.fraction",
    "transactions.keys",
    "index.queries",
    "blobs.size",
    "blobs.count",
    "blobs.uploads",
    "blobs.downloads",
    "migration.rate",
];
/// The choice that decides whether each service works. A stream's retention isn't one, because no value suits every claim.
pub const DECIDING_SETTINGS: [&str; 4] = [
    "transactions.recovery",
    "index.scope",
    "blobs.manifest",
    "migration.method",
];

pub fn service_claim(service: ServiceClaim) -> SystemClaim {
    let guarantee = SystemGuarantee::Service(service);
    let mut text = guarantee.wording().sentences[0].to_owned();
    if let ServiceClaim::Delivered(outage) = service {
        text = text.replace("TIME", &format_seconds(outage));
    }
    SystemClaim::new(&text, guarantee)
}

/// Returns one claim of each kind, after its service. A service's first claim is its usual one.
pub fn service_examples() -> impl Iterator<Item = (&'static str, SystemClaim)> {
    CLAIM_WORDINGS.iter().filter_map(|it| match it.guarantee {
        SystemGuarantee::Service(service) => {
            Some((service.service_section(), service_claim(service)))
        }
        _ => None,
    })
}
