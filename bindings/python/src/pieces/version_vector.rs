//! The Python `VersionVector` class, which records the set of writes that a replica or client has seen.

use kvorum::causal::{Actor, Dot, Relation, VersionVector};
use pyo3::prelude::*;
use pyo3::types::PyDict;

use crate::convert::extract_unsigned;
use crate::errors::Failure;

/// A version vector, which records the writes that have been seen. It holds a counter per actor, which covers all of
/// that actor's writes up to the counter, plus individual dots above the counters.
///
/// An actor is one incarnation of a node, such as "n1.1". A plain "n1" means the first incarnation. A dot identifies
/// one write by its actor and sequence number.
///
/// >>> mine = VersionVector({"n1": 2})
/// >>> theirs = VersionVector({"n1": 1, "n2": 1})
/// >>> mine.compare(theirs)
/// 'concurrent'
/// >>> mine.join(theirs)
/// VersionVector({'n1.1': 2, 'n2.1': 1})
#[pyclass(frozen, eq, module = "kvorum", name = "VersionVector")]
#[derive(PartialEq)]
pub struct Vector {
    pub vector: VersionVector,
}

fn parse_actor(name: &str) -> PyResult<Actor> {
    Ok(name.parse().map_err(Failure::Engine)?)
}

fn extract_dot(given: &Bound<'_, PyAny>) -> PyResult<Dot> {
    let (name, counter) = given.extract::<(String, u64)>()?;
    Ok(Dot {
        actor: parse_actor(&name)?,
        counter,
    })
}

#[pymethods]
impl Vector {
    #[new]
    #[pyo3(signature = (counters=None, /))]
    fn new(counters: Option<&Bound<'_, PyDict>>) -> PyResult<Self> {
        let mut vector = VersionVector::default();
        for (name, counter) in counters.into_iter().flatten() {
            let (actor, counter) = (
                parse_actor(&name.extract::<String>()?)?,
                extract_unsigned("a counter", &counter)?,
            );
            vector.see_up_to(actor, counter);
        }
        Ok(Self { vector })
    }

    /// Returns whether this vector includes the write identified by ``dot``, for example ``("n1.1", 2)``.
    fn covers(&self, dot: &Bound<'_, PyAny>) -> PyResult<bool> {
        Ok(self.vector.covers(self::extract_dot(dot)?))
    }

    /// Returns the merge of two vectors, which includes every write that either has seen.
    fn join(&self, other: &Self) -> Self {
        let mut vector = self.vector.clone();
        vector.join(&other.vector);
        Self { vector }
    }

    /// Returns a copy of this vector that also includes the write identified by ``dot``.
    fn see(&self, dot: &Bound<'_, PyAny>) -> PyResult<Self> {
        let mut vector = self.vector.clone();
        vector.see(self::extract_dot(dot)?);
        Ok(Self { vector })
    }

    /// Returns this vector's causal order relative to ``other``: 'equal', 'before', 'after' or 'concurrent'.
    fn compare(&self, other: &Self) -> &'static str {
        match self.vector.compare(&other.vector) {
            Relation::Equal => "equal",
            Relation::Before => "before",
            Relation::After => "after",
            Relation::Concurrent => "concurrent",
        }
    }

    /// A dict from each actor to its counter. All of the actor's writes up to that counter have been seen.
    #[getter]
    fn counters<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let counters = PyDict::new(py);
        for (actor, counter) in self.vector.counters() {
            counters.set_item(actor.to_string(), counter)?;
        }
        Ok(counters)
    }

    /// The individual writes seen above the per-actor counters, as (actor, sequence number) dots.
    #[getter]
    fn beyond(&self) -> Vec<(String, u64)> {
        let beyond = self.vector.dots_after_gaps();
        beyond
            .map(|dot| (dot.actor.to_string(), dot.counter))
            .collect()
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let beyond = match self.beyond().as_slice() {
            [] => String::new(),
            dots => format!(" beyond {dots:?}"),
        };
        Ok(format!(
            "VersionVector({}){beyond}",
            self.counters(py)?.repr()?
        ))
    }
}
