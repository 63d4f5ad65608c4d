//! A label suggests the kind that an interviewer would assume.

use kvorum_design::{guess_kind, presets};

#[test]
fn labels_suggest_their_kinds() {
    let cases = [
        (
            "queue",
            "Kafka | 📨 Message Queue | Kafka partition 2 | Redis Streams | order-events topic",
        ),
        (
            "cache",
            "Redis | Cache server | Redis replica 1 | Session store (Redis) | userCache",
        ),
        (
            "store",
            "User DB | UserDB | Metadata DB | User\ndatabase | Database server | DBs",
        ),
        (
            "sql",
            "PostgreSQL | MySQL | Primary DB | Database (Postgres) | Postgres database | Postgres (3 replicas) | MySQL (primary and standby)",
        ),
        (
            "replica",
            "Read replicas | Postgres replica | PostgreSQL (Read Replica) | MongoDB Secondary 1",
        ),
        (
            "service",
            "User Service | Customer service | Search service | API1 | Auth service (uses Redis) | Node.js | API node 2 | Order service\nwrites to Kafka",
        ),
        ("client", "Users | Mobile App | Web Browser | Client app"),
        ("balancer", "Load\nBalancer | LB | NGINX"),
        ("gateway", "API Gateway"),
        ("limiter", "Rate limiter service | Token bucket"),
        ("worker", "Kafka consumer | Worker node | Email workers"),
        (
            "object-store",
            "Amazon S3 | Blob storage | Media store (S3)",
        ),
        ("dynamodb", "DynamoDB table"),
        ("node", "Node A"),
    ];
    for (kind, labels) in cases {
        for label in labels.split(" | ") {
            assert_eq!(
                guess_kind(label).map(|it| it.name.as_str()),
                Some(kind),
                "{label}"
            );
        }
    }
    for label in ["", "Feedback", "Rapid", "Bulb", "支付"] {
        assert_eq!(guess_kind(label), None, "{label}");
    }
}

#[test]
fn every_name_of_a_preset_suggests_that_preset() {
    for preset in presets() {
        for name in preset.other_names.iter().chain([&preset.name]) {
            assert_eq!(guess_kind(name), Some(preset), "{name}");
        }
    }
}
