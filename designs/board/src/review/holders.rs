//! Asks which boxes store the values, and takes the other stores off the requests' paths.

use kvorum_design::BehaviorKind::{Client, Store};
use kvorum_design::StorePart::{Detail, Leader, Node, Shard};
use kvorum_design::{
    BoxPreset, DataRole, DesignDrawing, DrawnGroup, HOLDS_SETTING, SettingsByName, StorePart,
    find_preset,
};

use super::draft::ReviewDraft;
use super::paths::find_drawn_box;
use super::records::{AnswerChoice, AnswerField};

pub(super) const VALUES: &str = "values";
/// What a store holds if it has none of the values.
pub(super) const OTHER_DATA: &str = "other";
/// The most boxes that the label of a choice names.
const NAMED_BOXES_MAX: usize = 4;

/// A store, a cache or a group of nodes.
struct ValueHolder<'a> {
    ids: Vec<String>,
    group: Option<&'a DrawnGroup>,
}

fn preset_of(drawing: &DesignDrawing, id: &str) -> Option<&'static BoxPreset> {
    find_preset(&drawing.boxes[drawing.box_index(id)?].kind)
}

fn part_of(drawing: &DesignDrawing, id: &str) -> Option<StorePart> {
    preset_of(drawing, id)?.part
}

fn is_whole_store(drawing: &DesignDrawing, id: &str) -> bool {
    preset_of(drawing, id).is_some_and(|it| it.behavior == Store && it.part.is_none())
}

/// Lists the choices. A run merges all connected nodes into one store, so this splits them again by their drawn groups.
fn list_holders<'a>(drawing: &DesignDrawing, groups: &'a [DrawnGroup]) -> Vec<ValueHolder<'a>> {
    let mut holders = Vec::new();
    for members in drawing.merged_boxes() {
        let mut machines = members.clone();
        machines.retain(|it| preset_of(drawing, it).is_some_and(|it| it.behavior.holds_values()));
        if machines
            .iter()
            .any(|it| part_of(drawing, it) != Some(Detail))
        {
            machines.retain(|it| part_of(drawing, it) != Some(Detail));
        }
        // If the nodes get requests themselves, a store that is connected to them can be something else, such as their map.
        let has_called_nodes = drawing.arrows.iter().any(|it| {
            !members.contains(&it.from)
                && members.contains(&it.to)
                && matches!(part_of(drawing, &it.to), Some(Node | Leader | Shard))
        });
        let place = |id: &String| {
            let around = groups.iter().filter(|it| it.boxes.contains(id));
            let is_apart = has_called_nodes && is_whole_store(drawing, id);
            (around.min_by_key(|it| it.boxes.len()), is_apart)
        };
        while let Some(first) = machines.first().map(place) {
            holders.push(ValueHolder {
                ids: machines.extract_if(.., |it| place(it) == first).collect(),
                group: first.0,
            });
        }
    }
    holders
}

impl ValueHolder<'_> {
    fn to_choice(&self, drawing: &DesignDrawing) -> AnswerChoice {
        let boxes = drawing.boxes.iter().filter(|it| self.ids.contains(&it.id));
        let mut label = Vec::from_iter(boxes.take(NAMED_BOXES_MAX).map(|it| it.name())).join(", ");
        if self.ids.len() > NAMED_BOXES_MAX {
            label += &format!(" and {} more", self.ids.len() - NAMED_BOXES_MAX);
        }
        if let Some(group) = self.group.filter(|it| !it.title.is_empty()) {
            label = format!("{}: {label}", group.title);
        }
        AnswerChoice::new(&self.ids[0], &label)
    }

    fn is_only_nodes(&self, drawing: &DesignDrawing) -> bool {
        self.ids.iter().all(|it| part_of(drawing, it).is_some())
    }
}

/// Removes the arrows that would merge some stores with the nodes outside them.
fn detach_stores(drawing: &mut DesignDrawing, ids: &[String]) {
    let drawn = drawing.clone();
    let merges = |own: &String, other: &String| {
        ids.contains(own)
            && !ids.contains(other)
            && part_of(&drawn, other).is_some_and(|it| it != Detail)
    };
    (drawing.arrows).retain(|it| !merges(&it.from, &it.to) && !merges(&it.to, &it.from));
}

/// Returns the boxes that go with some nodes: their details, and the servers that call nothing else.
fn with_dependents(drawing: &DesignDrawing, mut gone: Vec<String>) -> Vec<String> {
    loop {
        let are_gone =
            |ends: Vec<&String>| !ends.is_empty() && ends.iter().all(|it| gone.contains(it));
        let found = drawing.boxes.iter().find(|each| {
            let arrows = || drawing.arrows.iter();
            let targets = arrows().filter(|it| it.from == each.id).map(|it| &it.to);
            let callers = arrows().filter(|it| it.to == each.id).map(|it| &it.from);
            let is_detail = part_of(drawing, &each.id) == Some(Detail);
            let is_server = find_preset(&each.kind)
                .is_some_and(|it| it.behavior != Client && !it.behavior.holds_values());
            !gone.contains(&each.id)
                && ((is_detail || is_server) && are_gone(targets.collect())
                    || is_detail && are_gone(callers.collect()))
        });
        match found {
            Some(each) => gone.push(each.id.clone()),
            None => return gone,
        }
    }
}

/// Overrules the guess that a chosen store has other data, such as statistics.
fn give_values(drawing: &mut DesignDrawing, ids: &[String]) {
    for drawn in drawing.boxes.iter_mut().filter(|it| ids.contains(&it.id)) {
        (drawn.settings).retain(|name, value| name != HOLDS_SETTING || value != OTHER_DATA);
    }
    let Ok(graph) = drawing.read() else { return };
    for drawn in drawing.boxes.iter_mut().filter(|it| ids.contains(&it.id)) {
        let is_passed_over = graph.find_box(&drawn.id).is_some_and(|index| {
            let mut roles = graph.writes().map(|it| graph.operations[it].roles[index]);
            graph.boxes[index].kind() == Store && roles.all(|it| it != DataRole::Home)
        });
        if is_passed_over {
            drawn.settings.set(HOLDS_SETTING, "all");
        }
    }
}

impl ReviewDraft<'_> {
    pub(super) fn ask_values(&mut self) -> Result<Vec<AnswerField>, String> {
        let (drawing, groups) = (self.document.drawing.clone(), self.groups().to_vec());
        let holders = list_holders(&drawing, &groups);
        if !self.is_open(VALUES) || holders.is_empty() {
            return Ok(Vec::new());
        }
        let choices = Vec::from_iter(holders.iter().map(|it| it.to_choice(&drawing)));
        let mut field = AnswerField::required(VALUES, "Stored in", None, choices);
        let Some(answer) = self.answers.remove(VALUES) else {
            // Until then, the suggested paths must not end at a box that nothing calls, such as an operator's tool.
            for holder in &holders {
                if let [id] = &holder.ids[..]
                    && is_whole_store(&drawing, id)
                    && drawing.arrows.iter().all(|it| it.to != *id)
                {
                    detach_stores(&mut self.document.drawing, &holder.ids);
                }
            }
            return Ok(vec![field]);
        };
        let mut is_chosen = vec![false; holders.len()];
        for name in answer.split(',').map(str::trim) {
            let id = find_drawn_box(&drawing, name).map(|it| &drawing.boxes[it].id);
            let position = (holders.iter())
                .position(|it| id.as_ref().is_ok_and(|id| it.ids.contains(id)))
                .ok_or_else(|| {
                    let ids = Vec::from_iter(field.choices.iter().map(|it| it.value.as_str()));
                    format!(
                        "{VALUES}: {name:?} is no store, cache or node; use one or more of: {}",
                        ids.join(", ")
                    )
                })?;
            is_chosen[position] = true;
        }
        let picked = (field.choices.iter().zip(&is_chosen)).filter(|it| *it.1);
        let (values, labels): (Vec<_>, Vec<_>) = picked
            .map(|(it, _)| (it.value.as_str(), it.label.as_str()))
            .unzip();
        (field.value, field.text, field.is_stated) = (values.join(","), labels.join("; "), true);
        let (mut chosen, mut nodes) = (Vec::new(), Vec::new());
        for (holder, is_chosen) in holders.into_iter().zip(is_chosen) {
            if is_chosen {
                chosen.extend(holder.ids);
            } else if holder.is_only_nodes(&drawing) {
                nodes.extend(holder.ids);
            } else if let Some(store) = holder.ids.iter().find(|it| is_whole_store(&drawing, it)) {
                let own = &mut self.document.drawing;
                detach_stores(own, &holder.ids);
                for drawn in own.boxes.iter_mut().filter(|it| it.id == *store) {
                    drawn.settings.set(HOLDS_SETTING, OTHER_DATA);
                }
            }
        }
        self.leave_out(&with_dependents(&drawing, nodes));
        give_values(&mut self.document.drawing, &chosen);
        Ok(vec![field])
    }

    fn leave_out(&mut self, ids: &[String]) {
        for id in ids {
            self.document.drawing.remove_box(id);
            self.document.layout.remove(id);
        }
        if let Some(imported) = self.imported.as_mut().filter(|_| !ids.is_empty()) {
            imported.guesses.retain(|it| !ids.contains(&it.id));
            imported.remarks.push(format!(
                "These boxes belong to nodes that don't store the values, so they were left out: {}.",
                ids.join(", ")
            ));
        }
    }
}
