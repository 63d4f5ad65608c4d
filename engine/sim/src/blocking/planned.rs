//! Actions, such as faults, that are scheduled for a fixed virtual time, even if requests are in progress then.
//!
//! An action runs just before the clock moves past its time, after every other event at that instant.

use core::fmt;
use std::collections::VecDeque;

use super::cluster::Cluster;
use crate::base::limits::PLANNED_MAX;
use crate::base::time::{Mono, format_instant};
use crate::sim::SettleDetector;
use crate::{Error, Result};

type ScheduledAction = Box<dyn FnOnce(&mut Cluster) -> Result<()> + Send + Sync>;

/// The scheduled actions, earliest first.
#[derive(Default)]
pub(super) struct ScheduledActions(VecDeque<(Mono, ScheduledAction)>);

impl fmt::Debug for ScheduledActions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list()
            .entries(self.0.iter().map(|(at, _)| at))
            .finish()
    }
}

impl ScheduledActions {
    pub(super) fn add(&mut self, at: Mono, act: ScheduledAction) -> Result<()> {
        if self.0.len() == PLANNED_MAX {
            return Err(Error::invalid(format!(
                "{PLANNED_MAX} actions are already scheduled; advance the time first"
            )));
        }
        let place = self.0.partition_point(|(other, _)| *other <= at);
        self.0.insert(place, (at, act));
        Ok(())
    }

    fn take_before(&mut self, until: Mono) -> Option<(Mono, ScheduledAction)> {
        self.0.pop_front_if(|(at, _)| *at < until)
    }
}

fn run_action(cluster: &mut Cluster, (at, act): (Mono, ScheduledAction)) -> Result<()> {
    cluster.world.run_until(at)?;
    // Don't record the action: the journal already has the line that scheduled it.
    cluster.journal.begin_unrecorded();
    let struck = act(cluster);
    cluster.journal.end_line();
    struck.map_err(|error| {
        Error::invalid(format!(
            "the action scheduled for {} failed: {error}",
            format_instant(at)
        ))
    })
}

/// Runs all scheduled actions and simulation events up to the time `until`.
pub(super) fn run_until(cluster: &mut Cluster, until: Mono) -> Result<()> {
    while let Some(due) = cluster.planned.take_before(until) {
        run_action(cluster, due)?;
    }
    cluster.world.run_until(until)
}

/// Runs the next scheduled action or simulation event. Returns `false` if there is nothing left to run.
pub(super) fn run_next_action_or_event(cluster: &mut Cluster) -> Result<bool> {
    if !cluster.planned.0.is_empty()
        && let Some(next) = cluster.world.next_event_time()
        && let Some(due) = cluster.planned.take_before(next)
    {
        return run_action(cluster, due).map(|()| true);
    }
    cluster.world.step()
}

/// Runs until no request is in flight.
pub(super) fn run_until_idle(cluster: &mut Cluster) -> Result<()> {
    if cluster.mode().has_leaders() {
        let mut settling = SettleDetector::new(&cluster.world);
        while let Some(until) = settling.next_deadline(&cluster.world)? {
            run_until(cluster, until)?;
        }
        return Ok(());
    }
    while !cluster.planned.0.is_empty()
        && !cluster.world.is_settled()
        && run_next_action_or_event(cluster)?
    {}
    cluster.world.settle()
}
