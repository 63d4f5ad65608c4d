//! Converts the boxes and arrows of a `[board]` section into those of the graph that runs.
//!
//! The file's sections supply the settings. Partitions, replicas, further regions and data services are all parts of the
//! one store. An arrow's label is only a caption here, because it could be any text.

use kvorum_design::{
    DesignDrawing, DrawnArrow, DrawnBox, SettingsByName, WorkloadOptions, WrittenSettings,
};
use kvorum_estimator::{Catalog, HardwareRole};

use super::board::{BoardBox, BoardGraph, BoxKind};

const STORE: &str = "store";
/// The boxes that a file's sections can describe. Each ID is also the box's kind.
const SECTION_BOXES: [&str; 6] = [
    "client",
    "balancer",
    "metadata",
    "coordinator",
    "cache",
    STORE,
];
/// The utilization for which a tier of servers is sized, if nobody has chosen its size.
const NEW_TIER_UTILIZATION: f64 = 0.5;
/// The most servers that such a tier gets.
const NEW_TIER_NODES_MAX: f64 = 10_000.0;

/// Returns a number of servers that can carry `rate` requests per second.
fn servers_for_rate(rate: f64) -> String {
    let server = Catalog::built_in().default_hardware(HardwareRole::App);
    let count = rate / server.requests_per_second / NEW_TIER_UTILIZATION;
    count.ceil().clamp(2.0, NEW_TIER_NODES_MAX).to_string()
}

impl BoardGraph {
    /// Returns the ID of the graph's box that a drawn box is, or is part of.
    pub(super) fn graph_id(&self, each: &BoardBox) -> Option<String> {
        let is_first = self.boxes_of_kind(each.kind).next() == Some(each);
        Some(match each.kind {
            BoxKind::Zone | BoxKind::Note => return None,
            kind if kind.is_part_of_store() => STORE.to_owned(),
            kind if kind != BoxKind::Box && is_first => kind.id_and_title().0.to_owned(),
            // No drawn ID has a dot, so this one is free.
            _ if SECTION_BOXES.contains(&each.id.as_str()) => format!("{}.2", each.id),
            _ => each.id.clone(),
        })
    }

    /// Replaces the boxes and arrows of `drawing` with the drawn ones. Those that it already has keep their order.
    pub(super) fn rewire(&self, drawing: &mut DesignDrawing) {
        let mut boxes: Vec<DrawnBox> = Vec::new();
        for each in self
            .boxes
            .iter()
            .filter_map(|it| self.to_graph_box(it, drawing))
        {
            if boxes.iter().all(|it| it.id != each.id) {
                boxes.push(each);
            }
        }
        boxes.sort_by_key(|it| drawing.box_index(&it.id).unwrap_or(usize::MAX));
        drawing.boxes = boxes;

        let mut requests = self.request_arrows();
        if drawing.box_index("coordinator").is_none() {
            for coordinator in self.boxes_of_kind(BoxKind::Coordinator) {
                requests.bypass(coordinator);
            }
        }
        let id = |drawn: &str| self.graph_id(self.find_box(drawn)?);
        let mut links: Vec<(String, String)> = requests
            .arrows
            .iter()
            .filter_map(|it| id(&it.from).zip(id(&it.to)))
            .collect();
        links.retain(|(from, to)| {
            from != to && drawing.box_index(from).and(drawing.box_index(to)).is_some()
        });
        // An arrow out of the store stands for the setting `stream.invalidate`.
        drawing
            .arrows
            .retain(|it| it.from == STORE || links.contains(&(it.from.clone(), it.to.clone())));
        for (from, to) in links {
            if !drawing
                .arrows
                .iter()
                .any(|it| it.from == from && it.to == to)
            {
                drawing.arrows.push(DrawnArrow {
                    from,
                    to,
                    settings: WrittenSettings::new(),
                });
            }
        }
    }

    fn to_graph_box(&self, each: &BoardBox, drawing: &DesignDrawing) -> Option<DrawnBox> {
        let (id, kind) = (self.graph_id(each)?, each.kind.id_and_title().0);
        let section = |id| drawing.box_index(id).map(|it| drawing.boxes[it].clone());
        if id == STORE {
            return section(STORE);
        }
        let mut made = match each.kind {
            BoxKind::Box => {
                self.arrows
                    .iter()
                    .find(|it| it.from == each.id || it.to == each.id)?;
                let rate = WorkloadOptions::parse(&drawing.workload).map_or(0.0, |it| it.rate);
                let mut settings = section("client").map(|it| it.settings).unwrap_or_default();
                settings.retain(|name, _| name == "zones" || name == "timeout");
                settings.set("nodes", servers_for_rate(rate));
                DrawnBox {
                    id,
                    kind: kind.to_owned(),
                    settings,
                }
            }
            _ => DrawnBox {
                id,
                ..section(kind)?
            },
        };
        if each.label.is_some() || each.kind == BoxKind::Box {
            made.settings.set("label", each.name());
        }
        Some(made)
    }

    /// Returns the drawing without the arrows that would read as further requests once the store's parts are one box.
    fn request_arrows(&self) -> Self {
        let is_request = |from: &BoardBox, to: &BoardBox| match (from.kind, to.kind) {
            (_, BoxKind::Client | BoxKind::Note) | (BoxKind::Note, _) => false,
            (BoxKind::Stream, _) => true,
            // Only the change stream updates a cache. Any other arrow out of the store brings a result back.
            (source, target) if source.is_part_of_store() => target == BoxKind::Box,
            // A data service is another kind of request, and not another route for reads and writes.
            (_, target) if target.is_part_of_store() && !target.holds_data() => {
                let passes =
                    |it: BoxKind| it.holds_data() || !it.is_part_of_store() && it.passes_requests();
                !self
                    .reachable_boxes(&from.id, passes)
                    .iter()
                    .any(|it| it.kind.holds_data())
            }
            _ if self.has_arrow(to, from) && self.is_only_way_to(to, from) => false,
            // A miss continues along the path of the cache's caller.
            (BoxKind::Cache, _) => self.boxes.iter().any(|it| {
                !it.kind.is_part_of_store()
                    && it != to
                    && self.has_arrow(it, from)
                    && !self.has_arrow(it, to)
            }),
            _ => true,
        };
        let mut requests = self.clone();
        requests.arrows.retain(|arrow| {
            let ends = self.find_box(&arrow.from).zip(self.find_box(&arrow.to));
            let is_reply = arrow
                .label
                .as_ref()
                .is_some_and(|it| it.eq_ignore_ascii_case("reply"));
            !is_reply && ends.is_some_and(|(from, to)| is_request(from, to))
        });
        requests
    }

    /// Returns whether every request that reaches `target` has passed through `gate`.
    fn is_only_way_to(&self, gate: &BoardBox, target: &BoardBox) -> bool {
        let mut without = self.clone();
        without.remove_box(&gate.id);
        target.kind != BoxKind::Client && !without.served_boxes().contains(&target)
    }

    /// Removes a coordinator that has no machines. Its callers go straight on, and its clients make its side calls.
    fn bypass(&mut self, coordinator: &BoardBox) {
        let before = self.clone();
        self.remove_box(&coordinator.id);
        for to in before
            .boxes
            .iter()
            .filter(|it| before.has_arrow(coordinator, it))
        {
            let is_beside = to.kind == BoxKind::Metadata
                || to.kind == BoxKind::Cache && before.arrows.iter().all(|it| it.from != to.id);
            let is_caller = |it: &&BoardBox| match is_beside {
                true => {
                    it.kind == BoxKind::Client
                        && before
                            .reachable_boxes(&it.id, BoxKind::passes_requests)
                            .contains(&coordinator)
                }
                false => before.has_arrow(it, coordinator),
            };
            for from in before.boxes.iter().filter(is_caller) {
                self.add_arrow(&from.id, &to.id);
            }
        }
    }
}
