//! Compares named products with the published figures that `book/text/load-model.md` lists.

use crate::{cost_of, run_drawn};

#[track_caller]
fn assert_within_three_times(model: f64, published: f64, what: &str) {
    println!("{what}: model {model:.0}, published {published:.0}");
    assert!(model < 3.0 * published && published < 3.0 * model, "{what}");
}

#[test]
fn each_product_has_about_its_published_capacity() {
    for (design, published) in [
        ("client>kafka kafka.queue=20ms", 605e3),
        ("client>rabbitmq rabbitmq.queue=20ms", 38e3),
        ("client>sqs-fifo", 3000.0),
        ("client>kinesis keys=10", 10.0 * 1000.0),
        ("client>dynamodb keys=10", 10.0 * 1000.0),
        ("client>s3 keys=10", 10.0 * 3500.0),
        ("client>cloudfront cloudfront>s3 reads=100% keys=1k", 250e3),
        (
            "client>cloudfront cloudfront>s3 reads=100% keys=1k size=1MB",
            150e9 / 8e6,
        ),
    ] {
        let result = run_drawn(&format!(
            "reads=0% skew=0 rate={} {design}",
            5.0 * published
        ));
        assert_within_three_times(result.overall.throughput, published, design);
    }
    for unlimited in [
        "client>sqs rate=5M",
        "client>cdn cdn>s3 reads=100% size=200KB keys=100k",
    ] {
        assert_eq!(run_drawn(unlimited).overall.error_ratio, 0.0);
    }
}

#[test]
fn each_product_has_about_its_published_price() {
    // A month at this rate has 2,628 million requests, which carry 2,628 GB.
    for (design, name, per_million) in [
        ("client>sqs sqs>worker", "SQS", 3.0 * 0.40),
        ("client>sqs-fifo sqs-fifo>worker", "SQS FIFO", 3.0 * 0.50),
        ("client>kinesis kinesis>worker", "Kinesis", 0.08 + 0.04),
        (
            "client>cloudfront cloudfront>s3 reads=100% size=100KB",
            "CloudFront",
            1.0 + 100.0 * 0.055,
        ),
        (
            "client>cdn cdn>s3 reads=100% size=100KB",
            "CDN",
            100.0 * 0.005,
        ),
    ] {
        let result = run_drawn(&format!("reads=0% rate=1k {design}"));
        assert_within_three_times(cost_of(&result, name), 2628.0 * per_million, name);
    }
}

#[test]
fn a_product_without_a_model_or_with_its_own_machines_is_called_generic() {
    let is_generic = |text| run_drawn(text).notes.concat().contains("runs as a generic");
    assert_eq!(
        [
            "client>postgres",
            "client>sqs sqs.nodes=3",
            "client>sqs sqs.label=ActiveMQ"
        ]
        .map(is_generic),
        [true; 3]
    );
    assert_eq!(
        ["client>raft", "client>sqs", "client>kafka"].map(is_generic),
        [false; 3]
    );
    assert!(cost_of(&run_drawn("client>sqs sqs.label=RabbitMQ"), "Brokers") > 0.0);
}
