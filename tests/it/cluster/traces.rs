//! A booking is one trace, from the request at one node through the commit at another to the
//! payment provider.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::receiver::Receiver;
use boxoffice_tests::shop::{self, Terms};
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::{KeyValue, any_value};
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message;
use serde_json::json;

fn attribute<'a>(attributes: &'a [KeyValue], key: &str) -> &'a str {
    match attributes
        .iter()
        .find(|known| known.key == key)
        .and_then(|known| known.value.as_ref()?.value.as_ref())
    {
        Some(any_value::Value::StringValue(text)) => text,
        _ => "",
    }
}

/// All spans that the collector has received, each with its node.
fn spans(collector: &Receiver) -> Vec<(String, Span)> {
    let mut found = Vec::new();
    for request in collector.requests() {
        for sent in
            ExportTraceServiceRequest::decode(&request.bytes[..]).expect("OTLP").resource_spans
        {
            let node =
                attribute(&sent.resource.unwrap_or_default().attributes, "service.instance.id")
                    .to_owned();
            found.extend(
                sent.scope_spans
                    .into_iter()
                    .flat_map(|scope| scope.spans)
                    .map(|span| (node.clone(), span)),
            );
        }
    }
    found
}

/// The names of a span and its ancestors, from the root.
fn ancestry(all: &[(String, Span)], (node, span): &(String, Span)) -> String {
    let parent = all
        .iter()
        .find(|(_, other)| other.span_id == span.parent_span_id && other.trace_id == span.trace_id);
    format!(
        "{}{} at {node}",
        parent.map_or_else(String::new, |parent| ancestry(all, parent) + " > "),
        span.name
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn a_payment_is_one_trace_across_two_nodes() {
    let collector = Receiver::start(200).await.expect("a collector");
    let environment = vec![
        ("OTEL_EXPORTER_OTLP_ENDPOINT", collector.url().into()),
        ("OTEL_BSP_SCHEDULE_DELAY", "100".into()),
    ];
    let cluster =
        Cluster::start(Options { environment, ..Options::default() }).expect("the cluster starts");
    let event =
        shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(20).priced(2500))
            .await;

    // If the leader changes meanwhile, or the payment is slow, another one is traced.
    for trace in 1_u8..=20 {
        let leader = cluster.leader(cluster.group_of_event(&event)).await.expect("a leader");
        let edge = leader % 3 + 1;
        let buyer = cluster.client(edge, Role::Customer);
        let hold = shop::id(&shop::hold(&buyer, &event, &[u32::from(trace) - 1]).await.expect(201));
        let request = buyer
            .request("POST", &format!("/event/{event}/hold/{hold}/pay"))
            .header("Idempotency-Key", new_key());
        let request = request.header("traceparent", format!("00-{trace:032x}-00f067aa0ba902b7-01"));
        let paid = buyer
            .send_once(request.json(&json!({"payment_method": shop::CARD_THAT_PAYS})))
            .await
            .expect("a response");
        if paid.status != 200
            || cluster.leader(cluster.group_of_event(&event)).await.ok() != Some(leader)
        {
            continue;
        }
        let root = format!("POST /event/{{id}}/hold/{{hold}}/pay at n{edge}");
        let commit = format!(
            "propose at n{edge} > forward at n{edge} > forwarded command at n{leader} > commit \
             at n{leader}"
        );
        let authorize = format!("{root} > authorize at n{edge}");
        let expected = [
            format!("{root} > {commit}"),
            format!("{authorize} > payment provider at n{edge}"),
            format!("{authorize} > {commit}"),
        ];
        return shop::eventually(&format!("{expected:#?}"), TIMEOUT, async || {
            let all = spans(&collector);
            let ours =
                || all.iter().filter(|(_, span)| span.trace_id == u128::from(trace).to_be_bytes());
            let lines: Vec<String> = ours().map(|span| ancestry(&all, span)).collect();
            // The capture follows later, in a trace that names the same order.
            let is_capture = |span: &Span| {
                span.name == "payment step"
                    && attribute(&span.attributes, "order") == shop::id(&paid.body)
            };
            let has_ids = ours().any(|(_, span)| attribute(&span.attributes, "hold") == hold)
                && all.iter().any(|(_, span)| is_capture(span));
            assert!(
                all.iter()
                    .all(|(_, span)| span.name != "propose" || !span.parent_span_id.is_empty()),
                "background work is traced"
            );
            (has_ids && expected.iter().all(|line| lines.contains(line))).then_some(())
        })
        .await;
    }
    panic!("no payment was confirmed at once");
}
