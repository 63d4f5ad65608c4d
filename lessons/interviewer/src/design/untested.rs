//! Decides which claims depend on a part of the design that the simulator can't run.
//!
//! A counterexample always refutes a claim, but finding none says nothing about a claim that a part outside the runs
//! could break. In case of doubt, a claim depends on the part.

use core::ops::RangeInclusive;
use core::time::Duration;

use kvorum_estimator::Catalog;
use kvorum_load_model::{DesignError, SERVICE_SECTIONS, SystemDesign};

use super::data_services::SERVICE_WORKLOAD;
use super::{Claim, Design, setting, system};
use crate::fault;
use crate::scenario::OperationKind;

pub(crate) const CACHE: &str = "the cache";
/// The intervals at which health checks soon notice a dead node, and don't mistake a slow response for one.
const PROMPT_HEALTH_CHECKS: RangeInclusive<Duration> =
    Duration::from_millis(500)..=Duration::from_secs(2);

fn describe_untested_parts(mut parts: Vec<String>) -> Option<String> {
    let last = parts.pop()?;
    let listed = match parts.is_empty() {
        true => last,
        false => format!("{} and {last}", parts.join(", ")),
    };
    Some(format!(
        "This claim depends on {listed}, which the search doesn't fully test."
    ))
}

impl Design {
    /// Returns why the simulator can't confirm `claim` for this design, or `None` if it can.
    pub(crate) fn untested_reason(&self, claim: &Claim) -> Option<String> {
        describe_untested_parts(self.unsimulated_parts(claim))
    }

    /// Like `untested_reason`, for a claim that the cache is known to preserve.
    pub(crate) fn untested_reason_besides_cache(&self, claim: &Claim) -> Option<String> {
        let mut parts = self.unsimulated_parts(claim);
        parts.retain(|part| part != CACHE);
        describe_untested_parts(parts)
    }

    /// Returns why no run can confirm anything about the whole design, if a free-form box is on a request's path.
    pub(crate) fn free_form_untested_reason(&self) -> Option<String> {
        describe_untested_parts(self.free_form.clone())
    }

    /// Returns why a load run can't confirm that the busiest node keeps up, if the design spreads its keys much less evenly
    /// than the model does.
    pub(crate) fn uneven_placement_untested_reason(&self) -> Option<String> {
        let tokens = setting::find("tokens")?;
        let is_uneven = self.uses_setting(tokens)
            && self.setting("placement") == "ring"
            && self.number("tokens") < tokens.usual.parse().ok()?
            && self.number("nodes") > self.number("replication");
        is_uneven.then(|| {
            format!(
                "The load model spreads the keys evenly, but with fewer than {} random virtual nodes each, some nodes get \
                 far more than the average.",
                tokens.usual
            )
        })
    }

    /// Translates the design for the load model, with its scenario's workload in place of any that the file describes.
    pub(crate) fn system_at_scenario_load(
        &self,
        catalog: &Catalog,
    ) -> Result<SystemDesign, DesignError> {
        let mut design = self.clone();
        design.sections.remove("workload");
        for (section, key) in SERVICE_WORKLOAD.iter().filter_map(|it| it.split_once('.')) {
            if let Some(toml::Value::Table(table)) = design.sections.get_mut(section) {
                table.remove(key);
            }
        }
        design.load = super::scenario_workload(self.scenario);
        Ok(system::to_system_design(&design, catalog)?.0)
    }

    /// Returns the settings of the system around the store.
    pub(crate) fn surrounding_system_settings(&self) -> SystemDesign {
        let mut system = SystemDesign::default();
        system::apply_settings(&self.sections, &mut system)
            .expect("the reader has checked the sections");
        system
    }

    /// Returns whether the design has any part that the simulator can't run.
    pub(crate) fn has_unsimulated_parts(&self) -> bool {
        // Latency depends on every part.
        let latency = Claim::Fast(String::new(), Duration::ZERO);
        !self.unsimulated_parts(&latency).is_empty()
    }

    fn unsimulated_parts(&self, claim: &Claim) -> Vec<String> {
        let (system, defaults) = (self.surrounding_system_settings(), SystemDesign::default());
        let has = |section: &str| system.has_section(section);
        let changes = |name: &str| system.get(name) != defaults.get(name);

        let is_latency = matches!(claim, Claim::Fast(..));
        let is_service =
            is_latency || matches!(claim, Claim::Answered(_) | Claim::MajorityServed(_));
        let uses_reads = match claim {
            Claim::Kept(_) | Claim::MinorityRefuses(_) | Claim::CountsOnce(_) => false,
            Claim::Answered(name) | Claim::MajorityServed(name) => self
                .scenario
                .operation(name)
                .is_some_and(|it| it.kind == OperationKind::Read),
            _ => true,
        };
        // These claims depend on how many requests reach each node, which the runs decide for themselves.
        let is_load = !claim.is_tested_across_regions();
        let uses_routing = is_load || self.differs_from_default("writers");
        let health_check = system
            .get("balancer.healthcheck")
            .and_then(fault::parse_duration);
        let has_prompt_checks = health_check.is_some_and(|it| PROMPT_HEALTH_CHECKS.contains(&it));
        let parts = [
            (
                CACHE,
                has("cache") && (uses_reads || is_service && changes("cache.policy")),
            ),
            // The load runs already spread their requests over the running nodes, as prompt health checks do.
            (
                "the load balancer",
                has("balancer")
                    && (is_latency
                        || self.differs_from_default("writers")
                        || !has_prompt_checks && uses_routing),
            ),
            ("the metadata service", has("metadata") && uses_routing),
            (
                "the separate coordinators",
                changes("coordinator.nodes") && (uses_routing || is_service),
            ),
            // An abandoned attempt that arrives late also starts a new TTL.
            (
                "the clients' retry policy",
                changes("client.retries") && matches!(claim, Claim::Ends(_))
                    || system::section_has_values(self, "client") && uses_routing,
            ),
            (
                "replication between regions",
                changes("regions.count") && uses_routing,
            ),
            ("the changed election timeout", changes("election")),
            ("the split hot key", changes("store.hotsplit")),
            (
                "the nodes' queue limit",
                changes("store.queue") && is_service,
            ),
            ("the nodes' pauses", changes("store.paused") && is_service),
            (
                "the hardware profile",
                changes("store.hardware") && is_latency,
            ),
            (
                "the data services' work",
                SERVICE_SECTIONS.into_iter().any(has) && is_load,
            ),
            (
                "the locks of a crashed transaction coordinator",
                changes("transactions.recovery") && is_service && !uses_reads,
            ),
            (
                "the migration's dual writes",
                changes("migration.method") && !is_service,
            ),
            ("the full workload", has("workload") && is_latency),
        ];
        let parts = parts.into_iter().filter(|(_, matters)| *matters);
        parts
            .map(|(part, _)| part.to_owned())
            .chain(self.free_form.iter().cloned())
            .collect()
    }
}
