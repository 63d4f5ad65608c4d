//! The Python `Ring` class, a consistent hash ring that can be used without a cluster.

use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::base::limits::{NODES_MAX, SAMPLE_KEYS_MAX};
use kvorum::ring::{self, Member, NodeNames, Placement as _};
use kvorum::{NodeId, Zone, draw};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyInt, PyMapping, PyString};

use crate::caught::{run_interruptible, run_without_gil};
use crate::convert::{self, extract_bytes, extract_unsigned, parse_name};
use crate::errors::{Failure, invalid_argument, wrong_type_error};
use crate::trace::WIDTH_COLUMNS;

/// The default number of replicas to highlight in a ring diagram.
const COPIES_SHOWN: usize = 3;
/// The default number of virtual nodes (tokens) per node.
const TOKENS: u32 = 16;
/// The default number of keys that `moved` samples to estimate data movement.
const KEYS_COUNTED: u64 = 100_000;

/// A consistent hash ring with virtual nodes (``tokens``). It shows which nodes store a key, and how much data a
/// membership change moves.
///
/// ``nodes`` is a list of unique names, or a node count. ``weights`` maps nodes to weights. ``zones`` is either a zone
/// count, with nodes assigned round-robin, or a map from nodes to zones such as "z1". A ring is immutable: add() and
/// remove() return a new one.
#[pyclass(frozen, module = "kvorum", name = "Ring")]
pub struct PyRing {
    pub ring: Arc<ring::Ring>,
    /// The custom names of any nodes that are not named `n1`, `n2` and so on.
    pub names: NodeNames,
}

impl PyRing {
    fn build(
        py: Python<'_>,
        names: NodeNames,
        make: impl FnOnce() -> kvorum::Result<ring::Ring> + Send,
    ) -> PyResult<Self> {
        let ring = run_without_gil(py, || Ok(Arc::new(make()?)))?;
        Ok(Self { ring, names })
    }

    fn node_names(&self, nodes: &[NodeId]) -> Vec<String> {
        nodes.iter().map(|node| self.names.name(*node)).collect()
    }
}

/// Parses the `nodes` argument, which is either a list of names or a count N that stands for `n1` to `nN`.
fn extract_node_list(names: &mut NodeNames, given: &Bound<'_, PyAny>) -> PyResult<Vec<NodeId>> {
    if !given.is_instance_of::<PyInt>() {
        let wanted = "a number of nodes, or a list of names, like ['n1', 'n2']";
        if given.is_instance_of::<PyString>() || given.is_instance_of::<PyBytes>() {
            return Err(wrong_type_error("nodes", wanted, given));
        }
        let given = given
            .try_iter()
            .map_err(|_| wrong_type_error("nodes", wanted, given))?;
        return given
            .map(|node| intern_node_name(names, "nodes", &node?))
            .collect();
    }
    let count: u32 = extract_unsigned("nodes", given)?;
    if count > NODES_MAX {
        return Err(invalid_argument(format!(
            "{count} nodes is too many; the limit is {NODES_MAX}"
        )));
    }
    Ok((1..=count).map(NodeId).collect())
}

/// Returns the node ID for a name, recording the name in `names` if it is new.
fn intern_node_name(
    names: &mut NodeNames,
    what: &str,
    given: &Bound<'_, PyAny>,
) -> PyResult<NodeId> {
    let Ok(name) = given.cast::<PyString>() else {
        return Err(wrong_type_error(what, "a str", given));
    };
    Ok(names.id(&name.to_string_lossy()).map_err(Failure::Engine)?)
}

/// Converts a Python mapping keyed by node name, applying `convert` to each value. Rejects names that are not in
/// `nodes`.
fn extract_node_map<'py, T>(
    name: &str,
    mapping: &Bound<'py, PyMapping>,
    (nodes, names): (&[NodeId], &mut NodeNames),
    convert: impl Fn(&str, &Bound<'py, PyAny>) -> PyResult<T>,
) -> PyResult<BTreeMap<NodeId, T>> {
    let mut found = BTreeMap::new();
    for item in mapping.items()?.iter() {
        let (key, value): (Bound<'py, PyAny>, Bound<'py, PyAny>) = item.extract()?;
        let node = intern_node_name(names, name, &key)?;
        if !nodes.contains(&node) {
            return Err(invalid_argument(format!(
                "{name} mentions {key}, which is not one of the nodes"
            )));
        }
        found.insert(node, convert(&format!("{name}[{key}]"), &value)?);
    }
    Ok(found)
}

fn extract_weights(
    given: &Bound<'_, PyAny>,
    nodes: (&[NodeId], &mut NodeNames),
) -> PyResult<BTreeMap<NodeId, u32>> {
    let Ok(mapping) = given.cast::<PyMapping>() else {
        return Err(wrong_type_error(
            "weights",
            "a mapping like {'n1': 2}",
            given,
        ));
    };
    extract_node_map("weights", mapping, nodes, extract_unsigned)
}

fn extract_zones(
    given: &Bound<'_, PyAny>,
    nodes: (&[NodeId], &mut NodeNames),
) -> PyResult<BTreeMap<NodeId, Zone>> {
    if given.is_instance_of::<PyInt>() {
        let count: u32 = extract_unsigned("zones", given)?;
        if count == 0 {
            return Err(invalid_argument("zones must be at least 1"));
        }
        let zones = (1..=count).cycle().map(Zone);
        return Ok(nodes.0.iter().copied().zip(zones).collect());
    }
    let Ok(mapping) = given.cast::<PyMapping>() else {
        return Err(wrong_type_error(
            "zones",
            "a number or a mapping like {'n1': 'z1'}",
            given,
        ));
    };
    extract_node_map("zones", mapping, nodes, parse_name)
}

/// Parses the optional key to highlight in a ring diagram, and the number of its replicas to show.
fn parse_highlighted_key<'a>(
    key: Option<&'a Bound<'_, PyAny>>,
    n: Option<&Bound<'_, PyAny>>,
) -> PyResult<Option<(&'a [u8], usize)>> {
    let copies = n.map_or(Ok(COPIES_SHOWN), |n| extract_unsigned("n", n))?;
    let key = key.map(|key| extract_bytes("key", key)).transpose()?;
    Ok(key.map(|key| (key, copies)))
}

#[pymethods]
impl PyRing {
    #[new]
    #[pyo3(
        signature = (nodes, *, tokens=None, seed=None, weights=None, zones=None),
        text_signature = "(nodes, *, tokens=16, seed=0, weights=None, zones=None)"
    )]
    fn new(
        py: Python<'_>,
        nodes: &Bound<'_, PyAny>,
        tokens: Option<&Bound<'_, PyAny>>,
        seed: Option<&Bound<'_, PyAny>>,
        weights: Option<&Bound<'_, PyAny>>,
        zones: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<Self> {
        let mut names = NodeNames::default();
        let nodes = extract_node_list(&mut names, nodes)?;
        let tokens = tokens.map_or(Ok(TOKENS), |tokens| extract_unsigned("tokens", tokens))?;
        let seed = seed.map_or(Ok(0), convert::extract_seed)?;
        let weights = weights
            .map(|weights| extract_weights(weights, (&nodes, &mut names)))
            .transpose()?;
        let weights = weights.unwrap_or_default();
        let zones = zones
            .map(|zones| extract_zones(zones, (&nodes, &mut names)))
            .transpose()?;
        let zones = zones.unwrap_or_default();
        let member = |node| Member {
            node,
            zone: zones.get(&node).copied().unwrap_or(Zone(1)),
            weight: weights.get(&node).copied().unwrap_or(1),
        };
        let members = nodes.into_iter().map(member).collect();
        Self::build(py, names, || ring::Ring::new(members, tokens, seed))
    }

    /// Returns the primary replica of a key.
    fn owner(&self, key: &Bound<'_, PyAny>) -> PyResult<String> {
        let owners = self.ring.owners(extract_bytes("key", key)?, 1);
        Ok(self.names.name(owners[0]))
    }

    /// Returns the first ``n`` distinct replicas of a key, primary first. A zone is reused only after every zone has
    /// been used. The list is shorter if the ring has fewer than ``n`` nodes.
    #[pyo3(signature = (key, n))]
    fn preference_list(
        &self,
        key: &Bound<'_, PyAny>,
        n: &Bound<'_, PyAny>,
    ) -> PyResult<Vec<String>> {
        let owners = self
            .ring
            .owners(extract_bytes("key", key)?, extract_unsigned("n", n)?);
        Ok(self.node_names(&owners))
    }

    /// Returns a new ring that includes ``node``. Only the new node gains keys.
    #[pyo3(
        signature = (node, *, weight=None, zone=None),
        text_signature = "($self, node, *, weight=1, zone='z1')"
    )]
    fn add(
        &self,
        py: Python<'_>,
        node: &Bound<'_, PyAny>,
        weight: Option<&Bound<'_, PyAny>>,
        zone: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<Self> {
        let mut names = self.names.clone();
        let member = Member {
            node: intern_node_name(&mut names, "node", node)?,
            weight: weight.map_or(Ok(1), |weight| extract_unsigned("weight", weight))?,
            zone: zone.map_or(Ok(Zone(1)), |zone| parse_name("zone", zone))?,
        };
        Self::build(py, names, || self.ring.with(member))
    }

    /// Returns a new ring without ``node``. Only that node's keys move.
    fn remove(&self, py: Python<'_>, node: &Bound<'_, PyAny>) -> PyResult<Self> {
        let mut names = self.names.clone();
        let node = intern_node_name(&mut names, "node", node)?;
        Self::build(py, names, || self.ring.without(node))
    }

    /// Returns the fraction of the ring for which each node is the primary replica. The fractions sum to 1.
    fn shares<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let shares = run_without_gil(py, || Ok(self.ring.shares()))?;
        let named = PyDict::new(py);
        for (node, share) in shares {
            named.set_item(self.names.name(node), share)?;
        }
        Ok(named)
    }

    /// Returns the fraction of replicas that must move when ``other`` replaces this ring, at replication factor ``n``.
    /// The result is estimated from a sample of ``keys`` keys.
    #[pyo3(
        signature = (other, keys=None, *, n=None),
        text_signature = "($self, other, keys=100000, *, n=1)"
    )]
    fn moved(
        &self,
        py: Python<'_>,
        other: &Self,
        keys: Option<&Bound<'_, PyAny>>,
        n: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<f64> {
        let keys: u64 = keys.map_or(Ok(KEYS_COUNTED), |keys| extract_unsigned("keys", keys))?;
        if !(1..=SAMPLE_KEYS_MAX).contains(&keys) {
            return Err(invalid_argument(format!(
                "keys must be from 1 to {SAMPLE_KEYS_MAX}, not {keys}"
            )));
        }
        let copies: usize = n.map_or(Ok(1), |n| extract_unsigned("n", n))?;
        if copies == 0 {
            return Err(invalid_argument("n must be at least 1"));
        }
        let (before, after) = (Arc::clone(&self.ring), Arc::clone(&other.ring));
        run_interruptible(py, move || {
            let keys = (0..keys).map(|index| format!("key-{index}").into_bytes());
            Ok(ring::movement(&*before, &*after, copies, keys).replica_share())
        })
    }

    /// The names of the nodes, in node ID order.
    #[getter]
    fn nodes(&self) -> Vec<String> {
        let members = self.ring.members().iter();
        members.map(|member| self.names.name(member.node)).collect()
    }

    /// All (token, node) pairs, in ring order.
    #[getter]
    fn tokens(&self) -> Vec<(u64, String)> {
        let tokens = self.ring.tokens().iter();
        tokens
            .map(|(token, node)| (token.0, self.names.name(*node)))
            .collect()
    }

    /// Draws the ring as text, 40 to 240 columns wide. With ``key``, also shows the key's ``n`` replicas.
    #[pyo3(
        signature = (key=None, n=None, *, width=None),
        text_signature = "($self, key=None, n=3, *, width=100)"
    )]
    fn text(
        &self,
        py: Python<'_>,
        key: Option<&Bound<'_, PyAny>>,
        n: Option<&Bound<'_, PyAny>>,
        width: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<String> {
        let shown = parse_highlighted_key(key, n)?;
        let width = width.map_or(Ok(WIDTH_COLUMNS), |width| extract_unsigned("width", width))?;
        let text = run_without_gil(py, || Ok(draw::ring_text(&*self.ring, shown, width)))?;
        Ok(self.names.substitute_names(text, str::to_owned))
    }

    /// Draws the ring as a standalone SVG document. With ``key``, also shows the clockwise walk to the key's ``n``
    /// replicas.
    #[pyo3(signature = (key=None, n=None), text_signature = "($self, key=None, n=3)")]
    fn svg(
        &self,
        py: Python<'_>,
        key: Option<&Bound<'_, PyAny>>,
        n: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<String> {
        let shown = parse_highlighted_key(key, n)?;
        let svg = run_without_gil(py, || Ok(draw::ring_svg(&*self.ring, shown)))?;
        Ok(self.names.substitute_names(svg, draw::escape))
    }

    fn _repr_svg_(&self, py: Python<'_>) -> PyResult<String> {
        self.svg(py, None, None)
    }

    fn __len__(&self) -> usize {
        self.ring.members().len()
    }

    fn __repr__(&self) -> String {
        format!(
            "<kvorum.Ring of {} nodes, {} tokens>",
            self.ring.members().len(),
            self.ring.tokens().len()
        )
    }
}
