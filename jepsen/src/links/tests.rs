//! Links between servers that echo. A slow machine only adds time, so the tests check minimums.

use std::net::Ipv4Addr;
use std::time::Instant;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;

use super::*;

async fn echo() -> SocketAddr {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            tokio::spawn(async move {
                let (mut read, mut write) = stream.split();
                let _ = tokio::io::copy(&mut read, &mut write).await;
            });
        }
    });
    address
}

async fn three_nodes(founders: u64) -> Links {
    let peers = BTreeMap::from([(1, echo().await), (2, echo().await), (3, echo().await)]);
    Links::open(&peers, founders, 1).await.unwrap()
}

async fn connect(links: &Links, from: u64, to: u64) -> TcpStream {
    TcpStream::connect(links.address(from, to).unwrap()).await.unwrap()
}

/// The time until this many bytes have come back unchanged.
async fn echo_time(stream: &mut TcpStream, bytes: usize) -> Duration {
    let since = Instant::now();
    let sent: Vec<u8> = (0..bytes).map(|at| (at % 251) as u8).collect();
    let mut received = vec![0; bytes];
    let (mut read, mut write) = stream.split();
    tokio::try_join!(write.write_all(&sent), read.read_exact(&mut received)).unwrap();
    assert!(sent == received);
    since.elapsed()
}

#[tokio::test]
async fn a_cut_link_passes_nothing_until_it_is_healed() {
    let links = three_nodes(2).await;
    links.set_process(1, std::process::id());
    // Node 3 is no founder, so its proxy has to recognize the caller.
    for to in [2, 3] {
        let before = links.affected_count();
        let mut stream = connect(&links, 1, to).await;
        echo_time(&mut stream, 1).await;
        links.set(1, to, Link { is_cut: true, ..Link::default() });
        stream.write_all(b"b").await.unwrap();
        while links.affected_count() == before {
            tokio::task::yield_now().await;
        }
        assert!(timeout(Duration::from_millis(50), stream.read_u8()).await.is_err());
        links.heal();
        assert_eq!(stream.read_u8().await.unwrap(), b'b');
    }
}

#[tokio::test]
async fn a_new_connection_costs_another_round_trip() {
    let round_trip = Duration::from_millis(60);
    let links = three_nodes(3).await;
    links.reshape(2, |shape| shape.round_trip = round_trip);
    for (from, to) in [(1, 2), (2, 3)] {
        let since = Instant::now();
        let mut stream = connect(&links, from, to).await;
        echo_time(&mut stream, 1).await;
        assert!(since.elapsed() >= 2 * round_trip);
        assert!(echo_time(&mut stream, 1).await >= round_trip);
    }
}

#[tokio::test]
async fn all_connections_of_a_node_share_its_bandwidth() {
    let links = three_nodes(3).await;
    links.reshape(2, |shape| shape.bits_per_s = NonZeroU64::new(8_000_000));
    let mut first = connect(&links, 1, 2).await;
    let mut second = connect(&links, 3, 2).await;
    let since = Instant::now();
    tokio::join!(echo_time(&mut first, 150_000), echo_time(&mut second, 150_000));
    assert!(since.elapsed() >= Duration::from_millis(300));
    assert_eq!(links.received_bytes(2), 300_000);
}

#[tokio::test]
async fn a_narrow_link_makes_the_sender_wait() {
    let links = three_nodes(3).await;
    links.reshape(2, |shape| shape.bits_per_s = NonZeroU64::new(100_000));
    let mut stream = connect(&links, 1, 2).await;
    let megabyte = vec![0; 1 << 20];
    assert!(timeout(Duration::from_millis(300), stream.write_all(&megabyte)).await.is_err());
}

#[tokio::test]
async fn a_lost_packet_stalls_its_connection_and_does_not_reset_it() {
    let links = three_nodes(3).await;
    let mut stream = connect(&links, 1, 2).await;
    echo_time(&mut stream, 1).await;

    // The packet is lost, and so is its repetition after 200 ms. The next follows 400 ms later.
    links.reshape(2, |shape| shape.loss_ppm = 1_000_000);
    let heal = async {
        tokio::time::sleep(Duration::from_millis(400)).await;
        links.reshape(2, |shape| shape.loss_ppm = 0);
    };
    let (took, ()) = tokio::join!(echo_time(&mut stream, 1), heal);
    assert!(took >= Duration::from_millis(400));

    links.reshape(2, |shape| shape.loss_ppm = 50_000);
    echo_time(&mut stream, 100_000).await;
}
