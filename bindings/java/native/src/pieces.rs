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

pub(crate) fn perform(op: Op, request: &mut Request<'_>) -> Result<Response, Failure> {
    match op {
        Op::PieceMake => {
            let name = request.text("piece", TEXT_BYTES_MAX)?;
            let piece = make(name, &request.list(value::read)?)?;
            Ok(Response::new().number(PIECES.open(Mutex::new(piece))))
        }
        Op::PieceClose => {
            PIECES.close(request.handle()?);
            Ok(Response::new())
        }
        _ => {
            let number = request.handle()?;
            let method = request.text("method", TEXT_BYTES_MAX)?;
            let arguments = request.list(value::read)?;
            // Handle 0 selects the version vector operations. Vectors are passed by value, so there is no object to
            // look up.
            if number == 0 {
                return Ok(value::write(
                    Response::new(),
                    &of_vectors(method, &arguments)?,
                ));
            }
            let piece = PIECES.find(number)?;
            // Copy the other object before locking this one. Holding both locks could deadlock with a thread that
            // merges or compares the same two objects in the opposite order.
            let other = match (method, arguments.as_slice()) {
                ("merge" | "differing", [PartValue::Int(other)]) => {
                    let other = PIECES.find(other.cast_unsigned())?;
                    let other = other.lock().map_err(|_| Failure::failed_earlier())?;
                    Some(copied(&other)?)
                }
                _ => None,
            };
            let mut piece = piece.lock().map_err(|_| Failure::failed_earlier())?;
            let answer = call(&mut piece, method, &arguments, other.as_ref())?;
            Ok(value::write(Response::new(), &answer))
        }
    }
}

fn copied(piece: &Piece) -> Result<Piece, Failure> {
    match piece {
        Piece::Tree(tree) => Ok(Piece::Tree(tree.clone())),
        Piece::Replica(replica) => Ok(Piece::Replica(replica.clone())),
        _ => Err(Failure::internal(
            "this object cannot be merged or compared",
        )),
    }
}

/// Returns the internal error for a method name or argument list on which the Java and Rust sides disagree.
fn unknown(method: &str) -> Failure {
    Failure::internal(format!("there is no method {method} with these arguments"))
}

fn bytes(value: &PartValue) -> Bytes {
    value.bytes().unwrap_or_default()
}

fn ms(value: &PartValue) -> Result<u64, Failure> {
    let wrong = || Failure::invalid("a time must not be negative");
    value.whole().ok_or_else(wrong)
}

fn make(name: &str, arguments: &[PartValue]) -> Result<Piece, Failure> {
    Ok(match (name, arguments) {
        ("filter", [PartValue::List(keys), bits]) => {
            let hashes: Vec<u64> = keys.iter().map(|key| hash64(&bytes(key))).collect();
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
                budget_bytes: ms(budget)?,
                policy: policy.parse::<MaxmemoryPolicy>()?,
                seed: seed.whole().unwrap_or_default(),
                ..CacheConfig::default()
            };
            Piece::Cache(Box::new(ByteCache::new(config)?))
        }
        ("detector", [now]) => {
            Piece::Detector(PhiDetector::new(&PhiSettings::default(), Mono(ms(now)?)))
        }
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
        _ => return Err(unknown(name)),
    })
}

fn call(
    piece: &mut Piece,
    method: &str,
    arguments: &[PartValue],
    other: Option<&Piece>,
) -> Result<PartValue, Failure> {
    let list = |all: Vec<Bytes>| PartValue::List(all.into_iter().map(PartValue::Bytes).collect());
    Ok(match (piece, method, arguments) {
        (Piece::Filter(filter), "mayContain", [key]) => {
            PartValue::Bool(filter.may_contain(hash64(&bytes(key))))
        }
        (Piece::Filter(filter), "size", []) => PartValue::ms(filter.bytes() as u64),
        (Piece::Clock(clock), "stamp", [now]) => {
            let stamp = clock.stamp(Wall(ms(now)?), NodeId(0));
            PartValue::List(vec![
                PartValue::ms(stamp.wall_ms),
                PartValue::Int(stamp.logical.into()),
            ])
        }
        (Piece::Clock(clock), "observe", [wall_ms, logical, now]) => {
            let seen = Stamp {
                wall_ms: ms(wall_ms)?,
                logical: u32::try_from(ms(logical)?).unwrap_or(u32::MAX),
                node: NodeId(0),
            };
            clock.observe(seen, Wall(ms(now)?))?;
            PartValue::Nothing
        }
        (Piece::Cache(cache), "get", [key, now]) => {
            let value = cache.get(&bytes(key), ms(now)?);
            value.map_or(PartValue::Nothing, |value| {
                PartValue::Bytes(Bytes::copy_from_slice(value))
            })
        }
        (Piece::Cache(cache), "put", [key, value, ttl, now]) => {
            let now = ms(now)?;
            let deadline = ttl.whole().map_or(NEVER_MS, |ttl| now.saturating_add(ttl));
            cache.put(&bytes(key), &bytes(value), deadline, now)?;
            PartValue::Nothing
        }
        (Piece::Cache(cache), "delete", [key, now]) => {
            PartValue::Bool(cache.delete(&bytes(key), ms(now)?))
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
            detector.heartbeat(Mono(ms(now)?));
            PartValue::Nothing
        }
        (Piece::Detector(detector), "phi", [now]) => PartValue::Float(detector.phi(Mono(ms(now)?))),
        (Piece::Detector(detector), "convictAt", []) => PartValue::ms(detector.convict_at().0),
        (Piece::Tree(tree), "put", [key, value]) => {
            tree.put(&bytes(key), &bytes(value));
            PartValue::Nothing
        }
        (Piece::Tree(tree), "remove", [key]) => PartValue::Bool(tree.remove(&bytes(key))),
        (Piece::Tree(tree), "root", []) => PartValue::Bits(tree.root()),
        (Piece::Tree(tree), "differing", _) => match other {
            Some(Piece::Tree(other)) => list(tree.differing(other).0),
            _ => return Err(unknown(method)),
        },
        (Piece::Replica(replica), "merge", _) => match other {
            Some(Piece::Replica(other)) => {
                replica.merge(other)?;
                PartValue::Nothing
            }
            _ => return Err(unknown(method)),
        },
        (Piece::Replica(replica), "values", []) => list(replica.values()),
        (Piece::Replica(replica), _, [value]) => {
            replica.change(&match (method, value) {
                ("add", PartValue::Int(by)) => Change::Add(*by),
                ("add", element) => Change::Insert(bytes(element)),
                ("remove", element) => Change::Remove(bytes(element)),
                _ => return Err(unknown(method)),
            })?;
            PartValue::Nothing
        }
        _ => return Err(unknown(method)),
    })
}

fn of_vectors(method: &str, arguments: &[PartValue]) -> Result<PartValue, Failure> {
    let [PartValue::Vector(one), PartValue::Vector(other)] = arguments else {
        return Err(unknown(method));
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
        _ => return Err(unknown(method)),
    })
}
