//! Exposes standalone engine components, such as the Bloom filter and the Merkle tree, to Java. A component is created
//! by name, and its methods are called by their Java names.

use std::sync::Mutex;

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::base::hash::hash64;
use kvorum::base::time::{Mono, Wall};
use kvorum::causal::{Hlc, Relation, Stamp, StampClock};
use kvorum::crdt::{Change, Kind, StateReplica};
use kvorum::expiry::NEVER_MS;
use kvorum::expiry::cache::{ByteCache, CacheConfig, MaxmemoryPolicy};
use kvorum::membership::{PhiDetector, PhiSettings};
use kvorum::node::MerkleTree;
use kvorum::parts::PartValue;
use kvorum::storage::table::filter::BlockedBloom;

use crate::failure::Failure;
use crate::op::Op;
use crate::registry::Registry;
use crate::request::{Request, TEXT_BYTES_MAX};
use crate::response::Response;
use crate::value;

/// A standalone engine component that Java holds a handle to.
#[derive(Debug)]
enum Piece {
    Filter(BlockedBloom),
    Clock(Hlc),
    Cache(Box<ByteCache>),
    Detector(PhiDetector),
    Tree(Box<MerkleTree>),
    Replica(StateReplica),
}

static PIECES: Registry<Mutex<Piece>> = Registry::new();

pub(crate) fn handle_piece_op(op: Op, request: &mut Request<'_>) -> Result<Response, Failure> {
    match op {
        Op::PieceMake => {
            let name = request.read_str("piece", TEXT_BYTES_MAX)?;
            let piece = create_piece(name, &request.read_list(value::read_part_value)?)?;
            Ok(Response::new().put_number(PIECES.register(Mutex::new(piece))))
        }
        Op::PieceClose => {
            PIECES.unregister(request.read_handle()?);
            Ok(Response::new())
        }
        _ => {
            let number = request.read_handle()?;
            let method = request.read_str("method", TEXT_BYTES_MAX)?;
            let arguments = request.read_list(value::read_part_value)?;
            // Handle 0 selects the version vector operations. Vectors are passed by value, so there is no object to
            // look up.
            if number == 0 {
                return Ok(value::write_part_value(
                    Response::new(),
                    &call_version_vector_method(method, &arguments)?,
                ));
            }
            let piece = PIECES.find_by_handle(number)?;
            // Copy the other object before locking this one. Holding both locks could deadlock with a thread that
            // merges or compares the same two objects in the opposite order.
            let other = match (method, arguments.as_slice()) {
                ("merge" | "differing", [PartValue::Int(other)]) => {
                    let other = PIECES.find_by_handle(other.cast_unsigned())?;
                    let other = other.lock().map_err(|_| Failure::poisoned())?;
                    Some(clone_piece(&other)?)
                }
                _ => None,
            };
            let mut piece = piece.lock().map_err(|_| Failure::poisoned())?;
            let answer = call_method(&mut piece, method, &arguments, other.as_ref())?;
            Ok(value::write_part_value(Response::new(), &answer))
        }
    }
}

fn clone_piece(piece: &Piece) -> Result<Piece, Failure> {
    match piece {
        Piece::Tree(tree) => Ok(Piece::Tree(tree.clone())),
        Piece::Replica(replica) => Ok(Piece::Replica(replica.clone())),
        _ => Err(Failure::internal(
            "this object cannot be merged or compared",
        )),
    }
}

/// Returns the internal error for a method name or argument list on which the Java and Rust sides disagree.
fn unknown_method_error(method: &str) -> Failure {
    Failure::internal(format!("there is no method {method} with these arguments"))
}

fn to_bytes(value: &PartValue) -> Bytes {
    value.bytes().unwrap_or_default()
}

fn to_millis(value: &PartValue) -> Result<u64, Failure> {
    let wrong = || Failure::invalid("a time must not be negative");
    value.as_u64().ok_or_else(wrong)
}

fn create_piece(name: &str, arguments: &[PartValue]) -> Result<Piece, Failure> {
    Ok(match (name, arguments) {
        ("filter", [PartValue::List(keys), bits]) => {
            let hashes: Vec<u64> = keys.iter().map(|key| hash64(&to_bytes(key))).collect();
            let bits = bits.number().unwrap_or_default();
            if !(1.0..=64.0).contains(&bits) {
                return Err(Failure::invalid(format!(
                    "bitsPerKey is {bits}: choose 1 to 64"
                )));
            }
            Piece::Filter(BlockedBloom::build(&hashes, bits))
        }
        ("clock", []) => Piece::Clock(Hlc::default()),
        ("cache", [budget, PartValue::Text(policy), seed]) => {
            let config = CacheConfig {
                budget_bytes: to_millis(budget)?,
                policy: policy.parse::<MaxmemoryPolicy>()?,
                seed: seed.as_u64().unwrap_or_default(),
                ..CacheConfig::default()
            };
            Piece::Cache(Box::new(ByteCache::new(config)?))
        }
        ("detector", [now]) => Piece::Detector(PhiDetector::new(
            &PhiSettings::default(),
            Mono(to_millis(now)?),
        )),
        ("tree", []) => Piece::Tree(Box::default()),
        ("set" | "counter", [PartValue::Text(node)]) => {
            let kind = if name == "set" {
                Kind::OrSet
            } else {
                Kind::PnCounter
            };
            let node: NodeId = node
                .parse()
                .map_err(|error| Failure::invalid(format!("{error}")))?;
            Piece::Replica(StateReplica::new(kind, node))
        }
        _ => return Err(unknown_method_error(name)),
    })
}

fn call_method(
    piece: &mut Piece,
    method: &str,
    arguments: &[PartValue],
    other: Option<&Piece>,
) -> Result<PartValue, Failure> {
    let list = |all: Vec<Bytes>| PartValue::List(all.into_iter().map(PartValue::Bytes).collect());
    Ok(match (piece, method, arguments) {
        (Piece::Filter(filter), "mayContain", [key]) => {
            PartValue::Bool(filter.may_contain(hash64(&to_bytes(key))))
        }
        (Piece::Filter(filter), "size", []) => PartValue::ms(filter.bytes() as u64),
        (Piece::Clock(clock), "stamp", [now]) => {
            let stamp = clock.stamp(Wall(to_millis(now)?), NodeId(0));
            PartValue::List(vec![
                PartValue::ms(stamp.wall_ms),
                PartValue::Int(stamp.logical.into()),
            ])
        }
        (Piece::Clock(clock), "observe", [wall_ms, logical, now]) => {
            let seen = Stamp {
                wall_ms: to_millis(wall_ms)?,
                logical: u32::try_from(to_millis(logical)?).unwrap_or(u32::MAX),
                node: NodeId(0),
            };
            clock.observe(seen, Wall(to_millis(now)?))?;
            PartValue::Nothing
        }
        (Piece::Cache(cache), "get", [key, now]) => {
            let value = cache.get(&to_bytes(key), to_millis(now)?);
            value.map_or(PartValue::Nothing, |value| {
                PartValue::Bytes(Bytes::copy_from_slice(value))
            })
        }
        (Piece::Cache(cache), "put", [key, value, ttl, now]) => {
            let now = to_millis(now)?;
            let deadline = ttl.as_u64().map_or(NEVER_MS, |ttl| now.saturating_add(ttl));
            cache.put(&to_bytes(key), &to_bytes(value), deadline, now)?;
            PartValue::Nothing
        }
        (Piece::Cache(cache), "delete", [key, now]) => {
            PartValue::Bool(cache.delete(&to_bytes(key), to_millis(now)?))
        }
        (Piece::Cache(cache), "stats", []) => {
            let stats = cache.stats();
            let counts = [
                stats.hits,
                stats.misses,
                stats.evictions,
                stats.entries,
                stats.bytes,
            ];
            PartValue::List(counts.map(PartValue::ms).to_vec())
        }
        (Piece::Detector(detector), "heartbeat", [now]) => {
            detector.heartbeat(Mono(to_millis(now)?));
            PartValue::Nothing
        }
        (Piece::Detector(detector), "phi", [now]) => {
            PartValue::Float(detector.phi(Mono(to_millis(now)?)))
        }
        (Piece::Detector(detector), "convictAt", []) => PartValue::ms(detector.convict_at().0),
        (Piece::Tree(tree), "put", [key, value]) => {
            tree.put(&to_bytes(key), &to_bytes(value));
            PartValue::Nothing
        }
        (Piece::Tree(tree), "remove", [key]) => PartValue::Bool(tree.remove(&to_bytes(key))),
        (Piece::Tree(tree), "root", []) => PartValue::Bits(tree.root()),
        (Piece::Tree(tree), "differing", _) => match other {
            Some(Piece::Tree(other)) => list(tree.differing(other).0),
            _ => return Err(unknown_method_error(method)),
        },
        (Piece::Replica(replica), "merge", _) => match other {
            Some(Piece::Replica(other)) => {
                replica.merge(other)?;
                PartValue::Nothing
            }
            _ => return Err(unknown_method_error(method)),
        },
        (Piece::Replica(replica), "values", []) => list(replica.values()),
        (Piece::Replica(replica), _, [value]) => {
            replica.change(&match (method, value) {
                ("add", PartValue::Int(by)) => Change::Add(*by),
                ("add", element) => Change::Insert(to_bytes(element)),
                ("remove", element) => Change::Remove(to_bytes(element)),
                _ => return Err(unknown_method_error(method)),
            })?;
            PartValue::Nothing
        }
        _ => return Err(unknown_method_error(method)),
    })
}

fn call_version_vector_method(method: &str, arguments: &[PartValue]) -> Result<PartValue, Failure> {
    let [PartValue::Vector(one), PartValue::Vector(other)] = arguments else {
        return Err(unknown_method_error(method));
    };
    Ok(match method {
        "join" => {
            let mut joined = one.clone();
            joined.join(other);
            PartValue::Vector(joined)
        }
        "covers" => PartValue::Bool(one.includes(other)),
        "compare" => PartValue::Int(match one.compare(other) {
            Relation::Equal => 0,
            Relation::Before => 1,
            Relation::After => 2,
            Relation::Concurrent => 3,
        }),
        _ => return Err(unknown_method_error(method)),
    })
}
