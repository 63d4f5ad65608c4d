//! Measures the tail latency of individual requests, and breaks it down into CPU time and waiting.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::time::{Duration, Instant};

use rustix::time::{ClockId, clock_gettime};

use super::report;
use crate::engine::Result;

thread_local! {
    /// This thread's scheduler statistics file. It stays open because opening it takes longer than a put.
    static SCHEDSTAT: Option<File> = File::open("/proc/thread-self/schedstat").ok();
}

/// The latency of one request. `working` and `queued` are zero unless a breakdown was requested.
#[derive(Clone, Copy, Debug, Default)]
pub struct Spent {
    whole: Duration,
    /// The time spent running on a CPU.
    working: Duration,
    /// The time spent runnable but waiting for a CPU.
    queued: Duration,
}

/// Runs `request` and measures its latency. With `in_parts`, also measures CPU time and run queue time, which costs
/// four extra system calls.
pub fn time<T>(in_parts: bool, request: impl FnOnce() -> Result<T>) -> Result<(T, Spent)> {
    let read = || match in_parts {
        true => thread_times(),
        false => Ok(Default::default()),
    };
    let (before, start) = (read()?, Instant::now());
    let answer = request()?;
    let (whole, after) = (start.elapsed(), read()?);
    // The kernel counters cover a slightly longer interval than `whole`, so clamp them to it.
    let queued = (after.1 - before.1).min(whole);
    let working = (after.0 - before.0).min(whole - queued);
    let spent = Spent {
        whole,
        working,
        queued,
    };
    Ok((answer, spent))
}

/// Returns this thread's total CPU time, and the total time it has spent waiting for a CPU.
fn thread_times() -> Result<(Duration, Duration)> {
    const UNKNOWN: &str = "this kernel has no /proc/thread-self/schedstat: run without --waits";
    let working = clock_gettime(ClockId::ThreadCPUTime).try_into()?;
    let mut line = [0; 64];
    let len = SCHEDSTAT.with(|file| file.as_ref()?.read_at(&mut line, 0).ok());
    let mut fields = str::from_utf8(&line[..len.ok_or(UNKNOWN)?])?.split_whitespace();
    let queued = fields.nth(1).ok_or(UNKNOWN)?.parse()?;
    Ok((working, Duration::from_nanos(queued)))
}

/// Reports the p99.9 latency of `times`, labeled with `requests`. With `in_parts`, also reports the mean latency
/// breakdown of the slowest 0.1%.
pub fn report_slowest(requests: &str, mut times: Vec<Spent>, in_parts: bool) {
    let micros = |time: Duration| time.as_secs_f64() * 1e6;
    times.sort_unstable_by_key(|spent| spent.whole);
    let slowest = &times[times.len() * 999 / 1000..];
    let first = slowest.first().map_or(0.0, |spent| micros(spent.whole));
    report(&format!("overwrite: p99.9 of {requests}"), "us", first);
    let report_mean = |name: &str, part: fn(&Spent) -> Duration| {
        let mean = micros(slowest.iter().map(part).sum()) / slowest.len().max(1) as f64;
        report(&format!("slowest {requests}: {name}"), "us", mean);
    };
    if in_parts {
        report_mean("working", |spent| spent.working);
        report_mean("for a core", |spent| spent.queued);
        report_mean("for disk or lock", |spent| {
            spent.whole - spent.working - spent.queued
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn working_time_counts_spinning_but_not_sleeping() -> Result<()> {
        const LONG: Duration = Duration::from_millis(50);
        let ((), slept) = time(true, || {
            std::thread::sleep(LONG);
            Ok(())
        })?;
        assert!(slept.whole >= LONG && slept.working < LONG / 2, "{slept:?}");

        let ((), spun) = time(true, || {
            let start = thread_times()?.0;
            while thread_times()?.0 < start + LONG {}
            Ok(())
        })?;
        assert!(spun.working > LONG / 2, "{spun:?}");
        Ok(())
    }
}
