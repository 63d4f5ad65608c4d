//! The benchmark's main loop. Each round runs every group of workloads (a cell) on every engine, rotating the order of
//! the engines.

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

use serde_json::Value;

use crate::args::Args;
use crate::cap::Cap;
use crate::cell::Order;
use crate::engine::Result;
use crate::engines::Name;
use crate::process;
use crate::report::{Report, header};
use crate::size::Size;
use crate::workload::{Step, Workload, cells};

/// Runs everything the arguments ask for and prints the tables.
pub fn run(args: &Args) -> Result<()> {
    let scratch = Scratch::new(args)?;
    let (file_system, in_memory) = process::file_system(&scratch.0)?;
    let mut report = Report::new(args, &file_system);
    println!("{}", header(args, &file_system));
    if in_memory {
        eprintln!(
            "peers: {} lies in memory: syncs cost nothing there",
            scratch.0.display()
        );
    }

    let (sizes, engines) = (args.sizes(), args.engines());
    let cap = |size: &Size| {
        let cap = |bytes| Cap::new(bytes, args.cgroup.as_deref());
        size.memory_bytes.map(cap).transpose()
    };
    // Try creating each memory limit now, so that a cgroup error is reported before any benchmark runs.
    sizes.iter().try_for_each(|size| cap(size).map(drop))?;

    let start = Instant::now();
    let turns = |&size: &Size| args.rounds(size) * cells(&args.only, size).len() * engines.len();
    let total: usize = sizes.iter().map(turns).sum();
    let (mut done, mut failures) = (0, 0);
    for size in sizes {
        let cap = cap(&size)?;
        for round in 0..args.rounds(size) {
            for (index, steps) in cells(&args.only, size).iter().enumerate() {
                for turn in 0..engines.len() {
                    // Rotate the engine order between rounds, and also between the workload groups within a round.
                    let engine = engines[(turn + round + index) % engines.len()];
                    done += 1;
                    let cell = Cell {
                        args,
                        order: Order {
                            cap: cap.as_ref().map(|cap| cap.path().to_owned()),
                            ..args.order(size, scratch.cell()?, steps)
                        },
                        engine,
                        size,
                        progress: format!(
                            "[{done}/{total} {:>4.0} s] round {}, {} x {} B",
                            start.elapsed().as_secs_f64(),
                            round + 1,
                            size.entries,
                            size.value_bytes
                        ),
                    };
                    if let Err(error) = cell.run(&mut report) {
                        eprintln!("{} {engine}: FAILED: {error}", cell.progress);
                        failures += 1;
                    }
                }
                if let Some(file) = &args.json {
                    fs::write(file, format!("{:#}\n", report.json()))?;
                }
            }
        }
    }

    println!("{report}");
    match failures {
        0 => Ok(()),
        failures => Err(format!("{failures} of {total} cells failed: see above").into()),
    }
}

/// One group of workloads to run on one engine, in a child process.
struct Cell<'a> {
    args: &'a Args,
    order: Order,
    engine: Name,
    size: Size,
    progress: String,
}

impl Cell<'_> {
    fn run(&self, report: &mut Report) -> Result<()> {
        if self.order.steps[0].workload == Workload::Kill {
            self.kill()?;
            self.child("reopen", report)
        } else {
            self.child("cell", report)
        }
    }

    /// Runs a child process to completion and records the results that it prints.
    fn child(&self, command: &str, report: &mut Report) -> Result<()> {
        let mut child = self.command(command)?.spawn()?;
        let output = child.stdout.take().ok_or("a child without output")?;
        let taken_down = BufReader::new(output).lines().try_for_each(|line| {
            let line: Value = serde_json::from_str(&line?)?;
            self.take_down(&line, report)
        });
        if taken_down.is_err() {
            child.kill()?;
        }
        let status = child.wait()?;
        taken_down?;
        if !status.success() {
            return Err(format!("the child ended with {status}").into());
        }
        Ok(())
    }

    fn take_down(&self, line: &Value, report: &mut Report) -> Result<()> {
        let text = |name: &str| line[name].as_str().unwrap_or_default();
        let number = |name: &str| line[name].as_f64().unwrap_or_default();
        if let Some(measure) = line["measure"].as_str() {
            let unit = text("unit");
            report.measure(self.engine, self.size, measure, unit, number("value"));
        } else {
            let step: Step = text("step").parse()?;
            let speed = number("ops") / number("seconds");
            report.speed(self.engine, self.size, step, speed);
            if line["cut"] == true {
                report.cut_short(self.engine, self.size, step);
            }
            let (progress, engine) = (&self.progress, self.engine);
            eprintln!("{progress} {step} {engine}: {:.1} k/s", speed / 1e3);
        }
        Ok(())
    }

    /// Starts a child process that fills the store, and kills it with SIGKILL once it reports that it is done.
    fn kill(&self) -> Result<()> {
        let mut child = self.command("fill")?.spawn()?;
        let output = child.stdout.take().ok_or("a child without output")?;
        let filled = BufReader::new(output).lines().next();
        child.kill()?;
        child.wait()?;
        match filled {
            Some(Ok(_)) => Ok(()),
            _ => Err("the child ended before it had filled the store".into()),
        }
    }

    fn command(&self, command: &str) -> Result<Command> {
        let order = &self.order;
        let steps: Vec<_> = order.steps.iter().map(Step::to_string).collect();
        let (program, engine) = match (self.engine, &self.args.before) {
            (Name::Before, Some(program)) => (program.clone(), Name::Kvorum),
            (engine, _) => (std::env::current_exe()?, engine),
        };
        let mut child = Command::new(program);
        child.arg(command).arg(engine.as_str());
        if let Some(cap) = &order.cap {
            child.arg("--cap").arg(cap);
        }
        child
            .arg("--dir")
            .arg(&order.dir)
            .args(["--entries", &order.entries.to_string()])
            .args(["--value-bytes", &order.value_bytes.to_string()])
            .args(["--cache-bytes", &order.cache_bytes.to_string()])
            .args(["--memtable-bytes", &order.memtable_bytes.to_string()])
            .args(["--speed-min", &order.speed_min.to_string()])
            .args(["--row-ms", &order.row_ms.to_string()])
            .args(["--steps", &steps.join(",")])
            .args(order.waits.then_some("--waits"))
            .stdin(Stdio::null())
            .stdout(Stdio::piped());
        Ok(child)
    }
}

/// A temporary directory for the benchmark's stores. It is removed on drop.
pub struct Scratch(PathBuf);

impl Scratch {
    /// Creates the temporary directory under `--dir`, or by default next to this executable.
    pub fn new(args: &Args) -> Result<Self> {
        let parent = match &args.dir {
            Some(dir) => dir.clone(),
            None => std::env::current_exe()?
                .parent()
                .map(Path::to_path_buf)
                .ok_or("this executable lies in no folder")?,
        };
        let dir = parent.join(format!("peers-{}", std::process::id()));
        fs::create_dir_all(&dir)?;
        Ok(Self(dir))
    }

    /// Returns an empty directory for the next store, after syncing the file system so that no earlier writes are
    /// pending.
    pub fn cell(&self) -> Result<PathBuf> {
        let dir = self.0.join("store");
        if dir.exists() {
            fs::remove_dir_all(&dir)?;
        }
        fs::create_dir(&dir)?;
        process::sync(&self.0)?;
        Ok(dir)
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        if let Err(error) = fs::remove_dir_all(&self.0) {
            eprintln!("peers: {} was left behind: {error}", self.0.display());
        }
    }
}
