//! Keeps a challenge's store free of parts that have nothing to do.

use kvorum_design::{PartSpec, StoreEdit, find_parts};
use kvorum_quiz::challenges::branch_of;

use super::course::{build_model, course_stages};
use super::design::StoreDesign;

impl StoreDesign {
    /// Makes the edits of an answer to a challenge, and returns the notes on them.
    ///
    /// The store's idle parts leave. A part of the course so far returns if the edits give it work again, so that a learner
    /// can take back a wrong answer.
    pub(super) fn apply_in_challenge(&mut self, edits: &[StoreEdit], id: &str) -> Vec<String> {
        let before = self.clone();
        let mut notes = self.apply(edits);
        if self.changes_since(&before).is_empty() {
            return notes;
        }
        let returning = self.find_returning_parts(&before, edits, id);
        if !returning.is_empty() {
            let additions = returning.iter().map(|it| StoreEdit::Add(it.name.clone()));
            *self = before.clone();
            notes = self.apply(&[edits.to_vec(), additions.collect()].concat());
            let back = returning.iter().filter(|it| self.has(&it.name));
            notes.extend(back.map(|it| format!("The store needs {} again.", it.name)));
        }
        for listed in self.graph.store_parts(self.index) {
            // A part that the answer adds stays for now, and its note says why it doesn't help.
            if let Some(why) = listed.idle.filter(|_| before.has(&listed.part.name))
                && let Some(without) = self.without_idle_part(listed.part)
            {
                *self = without;
                notes.retain(|it| !it.ends_with(&why));
                notes.push(format!(
                    "The store no longer needs {}. {why}",
                    listed.part.name
                ));
            }
        }
        notes
    }

    /// Returns `None` if the store would run differently, as Raft without replicas would.
    fn without_idle_part(&self, part: &PartSpec) -> Option<Self> {
        let mut drawing = self.drawing.clone();
        drawing.remove_part(self.id(), &part.name).ok()?;
        let without = Self::new(drawing).ok()?;
        let [old, new] = [self, &without].map(|it| &it.graph.boxes[it.index].behavior);
        (!part.is_built_in && old == new).then_some(without)
    }

    /// Returns `None` if the store rejects the part, or if the part would be idle.
    fn with_working_part(&self, part: &PartSpec) -> Option<Self> {
        let mut drawing = self.drawing.clone();
        drawing.add_part(self.id(), &part.name).ok()?;
        let with = Self::new(drawing).ok()?;
        let listed = with.graph.store_parts(with.index);
        let works = listed.iter().any(|it| it.part == part && it.idle.is_none());
        works.then_some(with)
    }

    /// Returns the parts of the course's own store that had no work `before` the edits, and would have some now.
    fn find_returning_parts(
        &self,
        before: &Self,
        edits: &[StoreEdit],
        id: &str,
    ) -> Vec<&'static PartSpec> {
        let mut earlier = branch_of(id).map_or(Vec::new(), |it| course_stages(it, id));
        earlier.pop();
        let is_unwanted = |part: &&'static PartSpec| {
            edits.iter().any(|edit| match edit {
                StoreEdit::Remove(wording) => {
                    find_parts(wording).is_some_and(|named| named.contains(part))
                }
                _ => false,
            })
        };
        let mut missing = build_model(&earlier).parts_beyond(before);
        missing.retain(|it| !is_unwanted(it) && before.with_working_part(it).is_none());
        // One part can give another its work, as hinted handoff does for sloppy quorums.
        let mut restored = self.clone();
        while let Some(more) = missing
            .iter()
            .filter(|it| !restored.has(&it.name))
            .filter_map(|it| restored.with_working_part(it))
            .find(|it| restored.parts_beyond(it).is_empty())
        {
            restored = more;
        }
        restored.parts_beyond(self)
    }
}
