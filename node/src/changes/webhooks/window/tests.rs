//! A window against receivers that are slow, partly broken or down, on a simulated clock.

use super::*;

const LATENCY: Duration = Duration::from_millis(100);

/// The number of an order, and the position among its messages.
type Message = (u32, usize);

/// The subjects of the messages of one paid order, which has a seat of its own.
fn purchase(number: u32) -> Vec<Subject> {
    let id = u128::from(number);
    let seat = Subject::Seat(EventId(1), SeatIndex(number));
    let hold = Subject::Hold(HoldId(id));
    let order = Subject::Order(OrderId(id));
    vec![seat, hold, order, seat, hold, seat, hold, order, Subject::Ticket(TicketId(id))]
}

struct Run {
    window: Window<Message>,
    arrived: Vec<Message>,
    requests: usize,
    elapsed: Duration,
}

/// Sends the messages of so many orders for at most so long. `status` is the receiver's response.
fn run(orders: u32, seconds: u64, status: impl Fn(Message, Duration) -> u16) -> Run {
    run_with(orders, seconds, |message, at| response(status(message, at), None))
}

fn response(status: u16, retry_after_s: Option<u64>) -> Sent {
    let error = if status == 200 { "" } else { "refused" }.into();
    Sent { status, error, retry_after: retry_after_s.map(Duration::from_secs) }
}

fn run_with(orders: u32, seconds: u64, respond: impl Fn(Message, Duration) -> Sent) -> Run {
    let begun = Instant::now();
    let mut now = begun;
    let mut unread = (0..orders).flat_map(|order| {
        purchase(order).into_iter().enumerate().map(move |(at, subject)| ((order, at), subject))
    });
    let mut window = Window::default();
    let mut arrived = Vec::new();
    let mut requests = 0;
    while (now - begun).as_secs() < seconds {
        while window.has_room()
            && let Some((message, subject)) = unread.next()
        {
            window.push(message, vec![subject], 0);
        }
        if window.oldest().is_none() {
            break;
        }
        let started: Vec<_> =
            std::iter::from_fn(|| window.start(now).map(|(number, one)| (number, *one))).collect();
        now = if started.is_empty() { window.next_start().unwrap() } else { now + LATENCY };
        requests += started.len();
        // Later requests overtake earlier ones.
        for (number, message) in started.into_iter().rev() {
            let sent = respond(message, now - begun);
            window.finish(number, &sent, now, number as u16);
            arrived.extend(sent.is_delivered().then_some(message));
        }
    }
    Run { window, arrived, requests, elapsed: now - begun }
}

fn assert_in_order(arrived: &[Message]) {
    let mut last = BTreeMap::new();
    for &(order, at) in arrived {
        assert!(last.insert(purchase(order)[at], at) < Some(at), "message {at} of order {order}");
    }
}

#[test]
fn a_slow_receiver_gets_fifty_orders_a_second_and_each_subject_in_order() {
    let Run { arrived, elapsed, .. } = run(1_000, 3_600, |_, _| 200);
    assert_eq!(arrived.len(), 9_000);
    assert!(elapsed < Duration::from_secs(20), "{elapsed:?}");
    assert_in_order(&arrived);
}

#[test]
fn a_failing_message_holds_up_only_its_successors_and_is_retried_less_and_less_often() {
    let day = run(100, 86_400, |message, _| if message == (3, 1) { 500 } else { 200 });
    let missing = (0..9).filter(|at| !day.arrived.contains(&(3, *at)));
    assert_eq!((missing.collect(), day.arrived.len()), (vec![1, 4, 6], 897));
    let oldest = day.window.oldest().unwrap();
    assert_eq!(oldest.message, (3, 1));
    assert!((35..=60).contains(&oldest.failures), "{}", oldest.failures);
}

#[test]
fn a_receiver_that_refuses_one_type_gets_the_others_at_full_speed() {
    let Run { arrived, .. } = run(500, 20, |(_, at), _| if at == 8 { 400 } else { 200 });
    assert_eq!(arrived.len(), 4_000);
}

#[test]
fn a_receiver_that_is_down_gets_a_request_a_second_and_then_everything_at_once() {
    let down = run(1_000, 600, |_, _| 503);
    assert!(down.requests < 620, "{}", down.requests);

    let Run { arrived, elapsed, .. } =
        run(1_000, 7_200, |_, at| if at.as_secs() < 3_600 { 503 } else { 200 });
    assert_eq!(arrived.len(), 9_000);
    assert!(elapsed.as_secs() < 3_630, "{elapsed:?}");
    assert_in_order(&arrived);
}

#[test]
fn an_overloaded_receiver_gets_no_request_for_as_long_as_it_asks() {
    // Three other requests are under way at that time, and succeed.
    let Run { arrived, requests, elapsed, .. } = run_with(100, 3_600, |message, at| {
        assert!(at <= LATENCY || at.as_secs() >= 600, "{message:?} at {at:?}");
        let is_refused = message == (0, 8) && at <= LATENCY;
        if is_refused { response(429, Some(600)) } else { response(200, None) }
    });
    assert_eq!((arrived.len(), requests), (900, 901));
    assert!(elapsed.as_secs() < 610, "{elapsed:?}");
    assert_in_order(&arrived);
}

#[test]
fn retry_after_with_another_failure_delays_only_its_message_also_across_an_outage() {
    let Run { arrived, .. } = run_with(100, 3_600, |message, at| match (message, at.as_secs()) {
        ((0, 0), 0) => response(409, Some(600)),
        ((0, 0), seconds) => {
            assert!((600..602).contains(&seconds), "{seconds}");
            response(200, None)
        }
        (_, seconds) => response(if seconds < 60 { 500 } else { 200 }, None),
    });
    assert_eq!(arrived[897..], [(0, 0), (0, 3), (0, 5)]);
}

#[test]
fn a_message_that_always_causes_a_pause_starves_no_other() {
    let Run { arrived, .. } = run_with(20, 86_400, |message, _| match message {
        (0, 8) => response(503, Some(3_600)),
        _ => response(200, None),
    });
    assert_eq!(arrived.len(), 179);
}

#[test]
fn a_message_about_several_seats_waits_for_each_of_them() {
    let seats =
        |all: &[u32]| Vec::from_iter(all.iter().map(|&n| Subject::Seat(EventId(1), SeatIndex(n))));
    let now = Instant::now();
    let mut window = Window::default();
    for (name, of) in [("a", &[1, 2][..]), ("b", &[3]), ("c", &[1, 2, 3]), ("d", &[2]), ("e", &[])]
    {
        window.push(name, seats(of), 0);
    }
    let mut rounds = Vec::new();
    while window.oldest().is_some() {
        let started: Vec<_> =
            std::iter::from_fn(|| window.start(now).map(|(number, one)| (number, *one))).collect();
        for (number, _) in &started {
            window.finish(*number, &response(200, None), now, 0);
        }
        rounds.push(started.into_iter().map(|(_, name)| name).collect::<String>());
    }
    assert_eq!(rounds, ["abe", "c", "d"]);
    assert!(window.last.is_empty());
}
