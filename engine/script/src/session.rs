//! Executes script commands one at a time on a cluster.

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::base::limits::{RECORDING_KEYS_MAX, SCRIPT_NAMES_MAX};
use crate::blocking::{Cluster, ClusterConfig, Conflict, GetOptions, Ticket};
use crate::check::CheckVerdict;
use crate::command::{
    Action, Instruction, LeaseLine, RequestLine, TopologyChangeLine, node_label, parse_instruction,
};
use crate::expected::matches_output;
use crate::lease::{Leases, SentLease};
use crate::nodes::{LineNodes, NAMING_VERBS, NodeLabels, resolve_expected_nodes};
use crate::printed::LineOutput;
use crate::script::{NOTICE_PREFIX, RunOptions, ScriptError, Step, StepResult, TypedStep};
use crate::send::{OutputKind, SentRequest, conflict_policy, send_request};
use crate::sim::trace::internal::echo_script_line;
use crate::syntax::{ScriptLine, SourceLocation, parse_line};
use crate::variables::{Variables, check_capacity};
use crate::{Code, Error, Result};

/// An interpreter that executes the scenario language line by line. Both the REPL and [`run`](crate::script::run) use it.
///
/// ```
/// use kvorum::script::{RunOptions, Session};
///
/// let mut session = Session::new(&RunOptions::default());
/// session.execute("demo.kv", 1, "cluster nodes=5 seed=7")?;
/// session.execute("demo.kv", 2, "put cart milk")?;
/// let step = session.execute("demo.kv", 3, "get cart -> milk")?.expect("the line has a command");
/// assert!(step.ok);
/// # Ok::<(), kvorum::script::ScriptError>(())
/// ```
#[derive(Debug)]
pub struct Session {
    options: RunOptions,
    cluster: Option<Cluster>,
    started: BTreeMap<String, StartedRequest>,
    variables: Variables,
    labels: NodeLabels,
    leases: Leases,
    is_recorded: bool,
    /// The previous recorded cluster, kept after a `cluster` line replaced it.
    replaced: Option<Cluster>,
}

/// A request that was sent with `start` and has not been awaited yet.
#[derive(Debug)]
enum StartedRequest {
    Request(SentRequest),
    Lease(SentLease),
    Service(Ticket),
    /// A fault kept the request from being sent. `wait` repeats the error, and the name is free for another request.
    Rejected(Error),
}

impl Session {
    /// Creates a session without a cluster. The first line creates one, with default settings unless it is a `cluster`
    /// line.
    #[must_use]
    pub fn new(options: &RunOptions) -> Self {
        Self {
            options: options.clone(),
            cluster: None,
            started: BTreeMap::new(),
            variables: Variables::default(),
            labels: NodeLabels::default(),
            leases: Leases::default(),
            is_recorded: false,
            replaced: None,
        }
    }

    /// Creates a session whose clusters keep a [recording](crate::sim::trace::Trace::recording) for the player. Each
    /// script line becomes one segment ("take") of the recording, identified by its line number.
    #[must_use]
    pub fn recorded(options: &RunOptions) -> Self {
        Self {
            is_recorded: true,
            ..Self::new(options)
        }
    }

    /// Takes the recorded cluster that the most recent `cluster` line replaced, if any.
    pub fn take_replaced(&mut self) -> Option<Cluster> {
        self.replaced.take()
    }

    /// Creates a session on an existing cluster, which other callers may also use.
    #[must_use]
    pub fn on(cluster: Cluster) -> Self {
        Self {
            cluster: Some(cluster),
            ..Self::new(&RunOptions::default())
        }
    }

    /// Returns the session's cluster, or `None` if no line has created one yet.
    #[must_use]
    pub fn cluster(&self) -> Option<&Cluster> {
        self.cluster.as_ref()
    }

    /// Returns the labels that name nodes, such as `old` after the line `old: leader cart`.
    pub fn node_labels(&self) -> impl Iterator<Item = &str> {
        self.labels.names()
    }

    /// Returns the session's cluster for sending requests, creating a default one if needed.
    ///
    /// # Errors
    /// Returns the errors of [`Cluster::simulated`] if a cluster has to be created.
    pub fn cluster_mut(&mut self) -> Result<&mut Cluster> {
        self.ensure_cluster()
    }

    /// Ends the session and returns its cluster, creating a default one if needed.
    ///
    /// # Errors
    /// Returns the errors of [`Cluster::simulated`] if a cluster has to be created.
    pub fn into_cluster(mut self) -> Result<Cluster> {
        self.ensure_cluster()?;
        self.cluster.ok_or(Error::Closed)
    }

    /// Executes one line, or returns `None` if the line has no command. A failed expectation is not an error; it is
    /// recorded in [`Step::ok`].
    ///
    /// # Errors
    /// Returns [`ScriptError`] if the line is invalid. The cluster is unchanged in that case.
    pub fn execute(
        &mut self,
        file: &str,
        line_number: usize,
        text: &str,
    ) -> core::result::Result<Option<Step>, ScriptError> {
        Ok(self
            .execute_typed(file, line_number, text)?
            .map(|it| it.step))
    }

    /// Like [`Session::execute`], and also returns the line's result as a value.
    ///
    /// # Errors
    /// Same as [`Session::execute`].
    pub fn execute_typed(
        &mut self,
        file: &str,
        line_number: usize,
        text: &str,
    ) -> core::result::Result<Option<TypedStep>, ScriptError> {
        let place = SourceLocation {
            file,
            line: line_number,
        };
        let Some(line) = parse_line(place, text)? else {
            return Ok(None);
        };
        let nodes = LineNodes::new(&self.labels);
        let parsed = parse_instruction(place, &line, &nodes)?;
        self.check_variables(place, &line, &parsed)?;
        if let (Some(cluster), false) = (&mut self.cluster, matches!(parsed, Instruction::Show(_)))
        {
            echo_script_line(cluster.world_mut(), &line.source);
        }
        // A replay needs the labels that name nodes, because later lines refer to them.
        let source = match node_label(&line) {
            Some(label) => format!("{label}: {}", line.source),
            None => line.source.clone(),
        };
        if let Some(cluster) = &mut self.cluster {
            cluster.journal_mut().begin_line(|| source);
        }
        let is_segment = self.is_recorded && !matches!(parsed, Instruction::Cluster(_));
        if is_segment && let Ok(cluster) = self.ensure_cluster() {
            // Track at most one key during a `load`, to leave room in the recording for the keys that other lines name.
            let keys_max = match parsed {
                Instruction::Load(..) => 1,
                _ => RECORDING_KEYS_MAX,
            };
            cluster
                .world_mut()
                .begin_recording_segment(line_number, keys_max);
        }
        let expects = matches!(parsed, Instruction::Expect(_));
        let resolved = match nodes.are_all_literal() {
            true => Ok(parsed),
            false => self.resolve_node_expressions(place, &line, nodes),
        };
        let must_succeed =
            expects || resolved.is_err() || NAMING_VERBS.contains(&line.verb.text().as_str());
        let mut result = resolved.and_then(|instruction| match line.start.clone() {
            Some(name) => self.start_named_request(name, instruction),
            None => self.execute_instruction(instruction),
        });
        if let Some(label) = node_label(&line) {
            let node = result
                .as_ref()
                .ok()
                .and_then(|printed| printed.nodes.first().copied());
            result = self.labels.bind(label, node).and(result);
        }
        if let Some(cluster) = &mut self.cluster {
            cluster.journal_mut().end_line();
            if is_segment {
                cluster.world_mut().end_recording_segment();
            }
        }
        let output = result.unwrap_or_else(|error| LineOutput {
            detail: Some(error.to_string()),
            ..StepResult::Error(error).into()
        });
        let printed = output.result.to_string();
        let ok = match (line.expected.as_deref(), &output.result) {
            (Some("unknown"), result) if expects => result.verdict() == Some(CheckVerdict::Unknown),
            (Some(expected), _) => {
                let mut forms = [&printed].into_iter().chain(&output.also);
                forms.any(|form| matches_output(expected, form))
                    || self.matches_node_list(expected, &output)
            }
            // An `expect` check that couldn't run doesn't pass, and neither does a line whose node wasn't found.
            (None, StepResult::Error(error)) => {
                !must_succeed && is_expected_under_faults(error.code())
            }
            (None, StepResult::Check(check)) => check.verdict.is_ok(),
            (None, _) => true,
        };
        let notices = self
            .cluster
            .iter_mut()
            .flat_map(|it| it.world_mut().take_notices());
        let notices: Vec<String> = notices.collect();
        let notes = notices
            .iter()
            .map(|notice| format!("{NOTICE_PREFIX}{notice}"));
        let detail = output.detail.into_iter().chain(notes);
        let step = Step {
            line: line_number,
            source: line.source,
            label: line.label,
            printed,
            expected: line.expected,
            ok,
            detail: detail.reduce(|text, line| text + "\n" + &line),
            picture: output.picture,
        };
        Ok(Some(TypedStep {
            step,
            result: output.result,
            notices,
        }))
    }

    /// Looks up the line's node expressions in the cluster, and parses the line again with the nodes that they mean.
    fn resolve_node_expressions(
        &mut self,
        place: SourceLocation<'_>,
        line: &ScriptLine,
        nodes: LineNodes,
    ) -> Result<Instruction> {
        let nodes = nodes.resolve(self.ensure_cluster()?)?;
        parse_instruction(place, line, &nodes).map_err(|error| Error::invalid(error.message))
    }

    /// Returns whether `expected` is a list of node expressions that mean the nodes that the line printed.
    fn matches_node_list(&mut self, expected: &str, printed: &LineOutput) -> bool {
        let cluster = self.cluster.as_mut().filter(|_| !printed.nodes.is_empty());
        let nodes =
            cluster.and_then(|cluster| resolve_expected_nodes(expected, &self.labels, cluster));
        nodes.is_some_and(|nodes| nodes == printed.nodes)
    }

    /// Checks that every request name and variable that the line uses was defined by an earlier line.
    fn check_variables(
        &self,
        place: SourceLocation<'_>,
        line: &ScriptLine,
        instruction: &Instruction,
    ) -> core::result::Result<(), ScriptError> {
        match instruction {
            Instruction::Wait(name) if !self.started.contains_key(name) => {
                let message =
                    format!("no request was started as '{name}', or it was already waited for");
                Err(place.error(line.end, message))
            }
            Instruction::Request(request) => {
                let mut variables = request.variables_read();
                match variables.find(|(name, _)| !self.variables.contains(name)) {
                    Some((name, column)) => {
                        let message =
                            format!("no context ${name}: bind it first, like: get cart as ${name}");
                        Err(place.error(*column, message))
                    }
                    None => Ok(()),
                }
            }
            _ => Ok(()),
        }
    }

    fn ensure_cluster(&mut self) -> Result<&mut Cluster> {
        if self.cluster.is_none() {
            self.build_cluster(ClusterConfig::default())?;
        }
        self.cluster.as_mut().ok_or(Error::Closed)
    }

    fn build_cluster(&mut self, mut config: ClusterConfig) -> Result<()> {
        config.seed = self.options.seed.unwrap_or(config.seed);
        config.mutant = self.options.mutant.or(config.mutant);
        let RunOptions { parts, stop, .. } = self.options.clone();
        let mut cluster = Cluster::with_parts(config, parts, stop)?;
        cluster.keep_trace(self.options.keep);
        self.replaced = self.cluster.replace(cluster).filter(|_| self.is_recorded);
        self.started.clear();
        self.variables.clear();
        self.labels = NodeLabels::default();
        self.leases.clear();
        Ok(())
    }

    fn execute_instruction(&mut self, instruction: Instruction) -> Result<LineOutput> {
        match instruction {
            Instruction::Cluster(config) => {
                self.build_cluster(*config)?;
                Ok(StepResult::Done.into())
            }
            Instruction::Request(request) => self.run_request(*request),
            Instruction::TopologyChange(line) => {
                let sent = self.start_topology_change(line)?;
                self.wait_for_request(sent)
            }
            Instruction::Lease(line) => {
                let sent = self.send_lease_request(*line)?;
                self.wait_for_lease(sent)
            }
            Instruction::Service(command) => {
                let reply = self.ensure_cluster()?.services().run(*command)?;
                Ok(StepResult::from_reply(reply).into())
            }
            Instruction::Wait(name) => match self.started.remove(&name).ok_or(Error::Closed)? {
                StartedRequest::Request(sent) => self.wait_for_request(sent),
                StartedRequest::Lease(sent) => self.wait_for_lease(sent),
                StartedRequest::Rejected(error) => Err(error),
                StartedRequest::Service(ticket) => {
                    let reply = self.ensure_cluster()?.services().wait(ticket)?;
                    Ok(StepResult::from_reply(reply).into())
                }
            },
            Instruction::Load(plan, is_cached) => {
                let report = match is_cached {
                    true => self.ensure_cluster()?.cache().load(&plan)?,
                    false => self.ensure_cluster()?.load(&plan)?,
                };
                Ok(StepResult::Load(report).into())
            }
            Instruction::Run(span) => {
                self.ensure_cluster()?.run_for(span)?;
                Ok(StepResult::Done.into())
            }
            Instruction::Act(act) | Instruction::Show(act) => act(self.ensure_cluster()?),
            Instruction::Expect(expectation) => expectation.evaluate(self.ensure_cluster()?),
        }
    }

    /// Sends a request and waits for its result.
    fn run_request(&mut self, request: RequestLine) -> Result<LineOutput> {
        let cluster = self.ensure_cluster()?;
        let conflict = conflict_policy(cluster, &request)?;
        let read = request.options.to_read_options();
        match &request.action {
            Action::Scan {
                from,
                to,
                limit,
                pages,
            } => {
                let rows = scan_pages(cluster, from, to.as_deref(), *limit, *pages, &read)?;
                Ok(LineOutput::from_values(conflict, StepResult::Rows(rows)))
            }
            Action::GetMany(keys) => {
                let keys: Vec<&[u8]> = keys.iter().map(Vec::as_slice).collect();
                let reads = cluster.get_many(&keys, &read)?;
                let reads = reads.into_iter().map(|read| {
                    read.map_or_else(StepResult::Error, |it| StepResult::Values(it.values))
                });
                Ok(LineOutput::from_values(
                    conflict,
                    StepResult::Many(reads.collect()),
                ))
            }
            Action::PutMany(_) if conflict != Conflict::Cas && request.conditions.is_some() => {
                Err(Error::invalid("if= requires a table with conflict=cas"))
            }
            Action::PutMany(pairs)
                if conflict == Conflict::Cas || request.options.wait.is_some() =>
            {
                self.put_registers(pairs, &request)
            }
            Action::PutMany(pairs) => {
                let pairs = pairs.iter().map(|(key, value)| (&key[..], &value[..]));
                let pairs: Vec<(&[u8], &[u8])> = pairs.collect();
                let writes = cluster.put_many(&pairs, &request.options)?;
                let writes = writes
                    .into_iter()
                    .map(|write| write.map_or_else(StepResult::Error, |_| StepResult::Done));
                Ok(StepResult::Many(writes.collect()).into())
            }
            _ => {
                let sent = self.send_request(request)?;
                self.wait_for_request(sent)
            }
        }
    }

    /// Writes several registers concurrently, each with an independent compare-and-set.
    fn put_registers(
        &mut self,
        pairs: &[(Vec<u8>, Vec<u8>)],
        request: &RequestLine,
    ) -> Result<LineOutput> {
        let mut sent = Vec::with_capacity(pairs.len());
        for (key, value) in pairs {
            sent.push(self.send_request(RequestLine {
                action: Action::Put(key.clone(), value.clone()),
                ..request.clone()
            })?);
        }
        let results = sent.into_iter().map(|sent| {
            self.wait_for_request(sent)
                .map_or_else(StepResult::Error, |it| it.result)
        });
        Ok(StepResult::Many(results.collect()).into())
    }

    fn start_named_request(
        &mut self,
        name: String,
        instruction: Instruction,
    ) -> Result<LineOutput> {
        if self
            .started
            .get(&name)
            .is_some_and(|it| !matches!(it, StartedRequest::Rejected(_)))
        {
            return Err(Error::invalid(format!(
                "'{name}' is already in flight; wait for it first"
            )));
        }
        if self.started.len() >= SCRIPT_NAMES_MAX {
            self.started
                .retain(|_, it| !matches!(it, StartedRequest::Rejected(_)));
        }
        check_capacity(self.started.len(), "requests in flight")?;
        let (started, result) = match self.start_request(instruction) {
            Ok(started) => (started, Ok(StepResult::Started.into())),
            Err(error) if is_expected_under_faults(error.code()) => {
                (StartedRequest::Rejected(error.clone()), Err(error))
            }
            Err(error) => return Err(error),
        };
        self.started.insert(name, started);
        result
    }

    fn start_request(&mut self, instruction: Instruction) -> Result<StartedRequest> {
        Ok(match instruction {
            Instruction::Request(request) => StartedRequest::Request(self.send_request(*request)?),
            Instruction::TopologyChange(line) => {
                StartedRequest::Request(self.start_topology_change(line)?)
            }
            Instruction::Lease(line) => StartedRequest::Lease(self.send_lease_request(*line)?),
            Instruction::Service(command) => {
                StartedRequest::Service(self.ensure_cluster()?.services().start(*command)?)
            }
            _ => {
                return Err(Error::invalid(
                    "'start' works only with a single-key request",
                ));
            }
        })
    }

    fn start_topology_change(&mut self, line: TopologyChangeLine) -> Result<SentRequest> {
        let cluster = self.ensure_cluster()?;
        let change = (line.change)(cluster)?;
        let ticket = cluster.start_topology_change(&change, line.via, line.timeout)?;
        Ok(SentRequest {
            ticket,
            shows: OutputKind::Ok,
            conflict: Conflict::default(),
            bind: None,
        })
    }

    fn send_lease_request(&mut self, line: LeaseLine) -> Result<SentLease> {
        self.ensure_cluster()?;
        let cluster = self.cluster.as_mut().ok_or(Error::Closed)?;
        self.leases.send_request(cluster, line)
    }

    fn wait_for_lease(&mut self, asked: SentLease) -> Result<LineOutput> {
        let cluster = self.cluster.as_mut().ok_or(Error::Closed)?;
        self.leases.wait_for_response(cluster, asked)
    }

    fn send_request(&mut self, request: RequestLine) -> Result<SentRequest> {
        self.ensure_cluster()?;
        let cluster = self.cluster.as_mut().ok_or(Error::Closed)?;
        send_request(cluster, &self.variables, request)
    }

    fn wait_for_request(&mut self, started: SentRequest) -> Result<LineOutput> {
        let result = self.ensure_cluster()?.wait(started.ticket);
        if let Some(name) = started.bind {
            let response = result.as_ref().ok();
            let of_register = started.conflict == Conflict::Cas;
            self.variables.bind(name, of_register, response)?;
        }
        let read = result?;
        let has_leaders = self.ensure_cluster()?.mode().has_leaders();
        let shown =
            || LineOutput::from_values(started.conflict, StepResult::Values(read.values.clone()));
        Ok(match started.shows {
            OutputKind::Values => shown(),
            // A leaderless counter prints `ok`, so accept that too: the same script then passes in every mode.
            OutputKind::Sum if !read.values.is_empty() => LineOutput {
                also: has_leaders.then(|| "ok".to_owned()),
                ..shown()
            },
            OutputKind::Sum | OutputKind::Ok => StepResult::Done.into(),
        })
    }
}

/// Returns whether `code` is a normal response under faults, as opposed to a mistake in the script.
fn is_expected_under_faults(code: Code) -> bool {
    matches!(
        code,
        Code::Unavailable | Code::Ambiguous | Code::Conflict | Code::Overloaded
    )
}

/// The result of a scan: each key with its values.
type Rows = Vec<(Bytes, Vec<Bytes>)>;

/// Reads a range in pages of `limit` keys, and stops after `pages` pages.
fn scan_pages(
    cluster: &mut Cluster,
    from: &[u8],
    to: Option<&[u8]>,
    limit: usize,
    pages: usize,
    get: &GetOptions,
) -> Result<Rows> {
    let (mut rows, mut cursor) = (Vec::new(), None);
    for _ in 0..pages {
        let page = cluster.scan(from, to, limit, cursor.as_ref(), get)?;
        rows.extend(page.rows);
        if rows.len() > SCRIPT_NAMES_MAX {
            return Err(Error::Overloaded {
                detail: format!("more than {SCRIPT_NAMES_MAX} keys; scan a smaller range"),
            });
        }
        match page.cursor {
            Some(next) => cursor = Some(next),
            None => break,
        }
    }
    Ok(rows)
}
