//! The probe order: round-robin, reshuffled for each pass (SWIM 2002, section 4.3). With purely random targets, a
//! member could go unprobed indefinitely. With round-robin, two probes of a member are at most 2(n - 1) - 1 periods
//! apart.

use crate::base::rng::Rng;

#[derive(Clone, Debug)]
pub(super) struct ProbeOrder {
    pass: Vec<usize>,
    at: usize,
}

impl ProbeOrder {
    /// Creates a probe order over the given roster indices.
    pub(super) fn new(members: &[usize]) -> Self {
        Self {
            pass: members.to_vec(),
            at: members.len(),
        }
    }

    /// Returns the next member that satisfies `fits`, or `None` if no member does.
    pub(super) fn next_matching(
        &mut self,
        rng: &mut Rng,
        fits: impl Fn(usize) -> bool,
    ) -> Option<usize> {
        // Two passes' worth of steps covers the rest of this pass and all of the next, so every member is checked.
        for _ in 0..2 * self.pass.len() {
            if self.at == self.pass.len() {
                self.shuffle(rng);
            }
            let member = self.pass[self.at];
            self.at += 1;
            if fits(member) {
                return Some(member);
            }
        }
        None
    }

    fn shuffle(&mut self, rng: &mut Rng) {
        for end in (1..self.pass.len()).rev() {
            let with = rng.index(end + 1);
            self.pass.swap(end, with);
        }
        self.at = 0;
    }
}
