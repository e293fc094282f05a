//! Two nodes with their own connections to the provider, on a paused clock.

use std::cell::Cell;

use super::*;

#[derive(Clone, Copy, Default)]
enum Link {
    #[default]
    Healthy,
    Refused,
    BlackHole,
    Slow,
}

#[derive(Default)]
struct Node {
    reachability: Reachability,
    link: Cell<Link>,
    report: Cell<Option<bool>>,
    requests: Cell<u32>,
}

impl Node {
    async fn send(&self, link: Link) -> Result<(), NoResponse> {
        self.requests.set(self.requests.get() + 1);
        let (ms, result) = match link {
            Link::Healthy => (300, Ok(())),
            Link::Refused => (1, Err(NoResponse)),
            Link::BlackHole => (20_000, Err(NoResponse)),
            Link::Slow => (11_000, Ok(())),
        };
        sleep(Duration::from_millis(ms)).await;
        result
    }

    async fn call(&self, link: Link) -> Result<(), NoResponse> {
        self.reachability.observe(self.send(link), |_| Evidence::Response).await
    }

    async fn run(&self, peer: &Self) {
        let exchange = |own| {
            self.report.set(own);
            let report = peer.report.get();
            Some(Peers { replicas: vec![report], has_failure: report == Some(false) })
        };
        self.reachability.watch(&Pacer::default(), || self.send(self.link.get()), exchange).await;
    }
}

async fn with_nodes(test: impl AsyncFnOnce(&Node, &Node)) {
    let node = Node::default();
    let peer = Node::default();
    tokio::select! {
        biased;
        () = node.run(&peer) => unreachable!(),
        () = peer.run(&node) => unreachable!(),
        () = test(&node, &peer) => {}
    }
}

/// The number of seconds of the next minute in which a condition holds.
async fn seconds_with(condition: impl Fn() -> bool) -> u32 {
    let mut seconds = 0;
    for _ in 0..60 {
        sleep(Duration::from_secs(1)).await;
        seconds += u32::from(condition());
    }
    seconds
}

#[tokio::test(start_paused = true)]
async fn a_healthy_cluster_sends_no_probes() {
    with_nodes(async |node, peer| {
        node.call(Link::Healthy).await.unwrap();
        assert!(seconds_with(|| node.report.get().is_some()).await <= 6);
        assert_eq!((node.requests.get(), peer.requests.get()), (1, 0));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn one_slow_or_failed_call_is_no_outage() {
    for link in [Link::Refused, Link::BlackHole, Link::Slow] {
        with_nodes(async |node, peer| {
            let unreachable = seconds_with(|| node.report.get() == Some(false));
            assert_eq!(tokio::join!(node.call(link), unreachable).1, 0);
            assert_eq!(peer.requests.get(), 0);
        })
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_notices_its_own_fault_and_its_recovery_without_buyers() {
    for (link, seconds_max) in [(Link::Refused, 2), (Link::BlackHole, 6)] {
        with_nodes(async |node, peer| {
            let began = Instant::now();
            node.link.set(link);
            assert_eq!(node.call(link).await, Err(NoResponse));
            node.reachability.await_verdict().await;
            assert!(began.elapsed().as_secs() <= seconds_max, "{:?}", began.elapsed());
            assert_eq!(seconds_with(|| node.reachability.is_isolated()).await, 60);
            assert!(node.reachability.isolated_for().as_secs() >= 60);
            assert!(node.requests.get() < 40 && peer.requests.get() < 40);

            node.link.set(Link::Healthy);
            assert!(seconds_with(|| node.reachability.is_isolated()).await <= 3);
            let requests = || node.requests.get() + peer.requests.get();
            let before = requests();
            assert_eq!(seconds_with(|| requests() > before).await, 0);
        })
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_shared_outage_makes_no_node_fitter_for_long() {
    for link in [Link::Refused, Link::BlackHole] {
        with_nodes(async |node, peer| {
            peer.call(Link::Healthy).await.unwrap();
            node.link.set(link);
            peer.link.set(link);
            let fitter = seconds_with(|| peer.report.get() == Some(true));
            assert!(tokio::join!(node.call(link), fitter).1 <= 6);
            assert_eq!([node.report.get(), peer.report.get()], [Some(false); 2]);
            assert!(!node.reachability.is_isolated() && !node.reachability.is_undecided());
        })
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_provider_that_is_slow_for_all_nodes_ends_no_call() {
    with_nodes(async |node, peer| {
        node.link.set(Link::Slow);
        peer.link.set(Link::Slow);
        let fitter = seconds_with(|| peer.report.get() == Some(true));
        let results = tokio::join!(node.call(Link::Slow), peer.call(Link::Slow), fitter);
        assert_eq!(results, (Ok(()), Ok(()), 0));
    })
    .await;
}
