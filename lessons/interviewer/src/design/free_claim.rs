//! The claims of a design that has no scenario, which are judged on its graph alone.

use core::time::Duration;

use kvorum_design::internal::{BehaviorKind, DesignDrawing, DesignGraph};
use kvorum_design_search::internal::SystemClaim;
use kvorum_estimator::Catalog;

use super::claim::{match_template, parse_duration};
use super::graph::{describe_free_form, free_form_boxes};
use super::graph_file::services_of;
use super::{Design, DesignClaim, ServiceClaim};
use crate::requirements::{refute_under_load, test_own_latency};
use crate::trial::{
    ClaimFinding, ClaimStatus, SearchProgress, find_graph_cure, search_any_claim, search_graph,
};

#[derive(Clone, Debug)]
pub(super) struct FreeClaim {
    pub(super) text: String,
    test: FreeTest,
}

#[derive(Clone, Debug)]
enum FreeTest {
    Search(SystemClaim),
    /// The p99 of each of these operations is below the limit in the load run.
    Latency(Vec<usize>, Duration),
    /// One design for each store that has the claim's service, with that store alone.
    Service(ServiceClaim, Vec<Design>),
}

/// Describes each store that has a claim's service as a design for the plain key-value scenario, whose data the runs use.
fn stores_with_service(graph: &DesignGraph, claim: ServiceClaim) -> Result<Vec<Design>, String> {
    let (service, mut designs) = (claim.service_section(), Vec::new());
    for index in graph.boxes_of_kind(BehaviorKind::Store) {
        let store = &graph.drawing.boxes[index];
        if !graph.boxes[index]
            .as_store()
            .is_some_and(|it| services_of(it).contains(&service))
        {
            continue;
        }
        let mut alone = DesignDrawing {
            scenario: Some("kv".to_owned()),
            boxes: vec![store.clone()],
            regions: graph.drawing.regions.clone(),
            ..DesignDrawing::default()
        };
        alone.boxes[0]
            .settings
            .retain(|name, _| name != "operations" && !name.starts_with("levels."));
        let client = format!("{}-client", store.id);
        alone.add_box(&client, "client", &[]);
        alone.add_arrow(&client, &store.id, &[]);
        let design = Design::read(&alone.to_toml());
        designs.push(design.map_err(|problems| {
            Vec::from_iter(problems.into_iter().map(|it| it.message)).join("; ")
        })?);
    }
    if designs.is_empty() {
        return Err(format!(
            "\"{claim}\" is about a service that no store has; set {service} = true on a Raft store"
        ));
    }
    Ok(designs)
}

impl FreeClaim {
    pub(super) fn parse(text: &str, graph: &DesignGraph) -> Result<Self, String> {
        let words = Vec::from_iter(text.split_whitespace());
        let latency = match_template("p99 {operation} under {time}", &words)
            .or_else(|| match_template("p99 under {time}", &words));
        let test = match latency.as_deref() {
            Some([named @ .., (_, time)]) => {
                let selected = graph.select_operations(named.first().map_or("all", |it| &it.1))?;
                let sent = Vec::from_iter(
                    (0..selected.len())
                        .filter(|&it| selected[it] && !graph.operations[it].clients.is_empty()),
                );
                if sent.is_empty() {
                    return Err(format!(
                        "no client sends the operation in {text:?}; draw an arrow for it"
                    ));
                }
                FreeTest::Latency(sent, parse_duration(time)?)
            }
            _ => match ServiceClaim::parse(text).transpose()? {
                Some(claim) => FreeTest::Service(claim, stores_with_service(graph, claim)?),
                None => FreeTest::Search(SystemClaim::parse(text, graph)?),
            },
        };
        Ok(Self {
            text: words.join(" "),
            test,
        })
    }

    fn judge(
        &self,
        graph: &DesignGraph,
        catalog: &Catalog,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> ClaimFinding {
        match &self.test {
            FreeTest::Search(claim) => {
                let finding = search_graph(graph, claim, &self.text, progress);
                let loaded = (finding.status == ClaimStatus::Held)
                    .then(|| refute_under_load(graph, catalog, claim));
                loaded.flatten().unwrap_or(finding).named(&self.text)
            }
            FreeTest::Service(claim, stores) => {
                let mut finding = None;
                for store in stores {
                    ClaimFinding::add_part(&mut finding, &mut || {
                        Some(search_any_claim(
                            store,
                            &DesignClaim::Service(*claim),
                            progress,
                        ))
                    });
                }
                finding
                    .expect("a parsed claim has a store")
                    .named(&self.text)
            }
            FreeTest::Latency(operations, limit) => {
                test_own_latency(graph, catalog, operations, *limit)
                    .unless_unknown(describe_free_form(&free_form_boxes(graph, operations)))
                    .named(&self.text)
            }
        }
    }

    /// Tests the claim. A cure names the first of the design's claims, `all`, that it breaks.
    pub(super) fn test(
        &self,
        all: &[Self],
        graph: &DesignGraph,
        catalog: &Catalog,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> ClaimFinding {
        let mut finding = self.judge(graph, catalog, progress);
        if let (FreeTest::Search(claim), ClaimStatus::Fell) = (&self.test, finding.status)
            && let Some((mut cure, cured)) =
                find_graph_cure(graph, claim, &self.text, &mut |_| true, progress)
        {
            let mut holds = |claim: &Self, graph| {
                claim.judge(graph, catalog, progress).status == ClaimStatus::Held
            };
            if let Some(broken) = all
                .iter()
                .find(|it| it.text != self.text && !holds(it, &cured) && holds(it, graph))
            {
                cure.add_broken_claim(&broken.text);
            }
            finding.cure = Some(cure);
        }
        finding
    }
}
