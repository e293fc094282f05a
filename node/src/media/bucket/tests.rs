//! Tests against a bucket that the test plays by hand, on a slow link and without bulk deletes.

use std::time::Duration;

use futures::StreamExt;
use object_store::ObjectStoreExt;
use object_store::path::Path as Place;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpSocket, TcpStream};

use super::*;
use crate::media::{Failure, Library, Store, hash_of};

/// Longer than the library's limit for a whole request, and shorter than the limit of silence.
const PAUSE: Duration = Duration::from_secs(40);
const PAUSES: usize = 6;

fn bucket() -> (Arc<dyn ObjectStore>, TcpListener) {
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_recv_buffer_size(64 << 10).unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let listener = socket.listen(8).unwrap();
    let key = tempfile::NamedTempFile::new().unwrap();
    let bucket = Bucket {
        bucket: "backups".into(),
        region: "eu-west-1".into(),
        endpoint: Some(format!("http://{}", listener.local_addr().unwrap())),
        access_key_file: key.path().into(),
        secret_key_file: key.path().into(),
    };
    (open(&bucket).unwrap(), listener)
}

/// Accepts a request, and returns its head.
async fn accept(listener: &TcpListener) -> (BufReader<TcpStream>, String) {
    let mut stream = BufReader::new(listener.accept().await.unwrap().0);
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        assert_ne!(stream.read_line(&mut head).await.unwrap(), 0);
    }
    (stream, head)
}

async fn respond(stream: &mut BufReader<TcpStream>, status: &str, length: usize) {
    let head = format!("HTTP/1.1 {status}\r\netag: 1\r\ncontent-length: {length}\r\n\r\n");
    stream.write_all(head.as_bytes()).await.unwrap();
}

/// Time is otherwise real, so that it does not run ahead of the sockets.
async fn skip(time: Duration) {
    tokio::time::pause();
    tokio::time::advance(time).await;
    tokio::time::resume();
}

#[tokio::test]
async fn a_download_may_take_minutes() {
    let (bucket, listener) = bucket();
    let place = Place::from("snapshot");
    let serve = async {
        let (mut stream, _) = accept(&listener).await;
        respond(&mut stream, "200 OK", PAUSES).await;
        stream
    };
    let (object, mut stream) = tokio::join!(bucket.get(&place), serve);
    // A client that gives up finds nobody to ask again.
    drop(listener);
    let mut pieces = object.unwrap().into_stream();
    for _ in 0..PAUSES {
        let serve = async {
            skip(PAUSE).await;
            stream.write_all(b"x").await.unwrap();
        };
        let (piece, ()) = tokio::join!(biased; pieces.next(), serve);
        assert_eq!(piece.unwrap().unwrap(), "x");
    }
}

#[tokio::test]
async fn an_upload_may_take_minutes() {
    // More than the buffers of both sockets, so that the client has moved before each pause.
    const STEP_BYTES: usize = 6 << 20;
    let (bucket, listener) = bucket();
    let place = Place::from("part");
    let serve = async {
        let (mut stream, head) = accept(&listener).await;
        drop(listener);
        assert!(head.contains(&format!("content-length: {}\r\n", 3 * STEP_BYTES)), "{head}");
        assert!(!head.contains("chunked"), "{head}");
        for step in 0..3 {
            if step > 0 {
                skip(PAUSE).await;
            }
            stream.read_exact(&mut vec![0; STEP_BYTES]).await.unwrap();
        }
        respond(&mut stream, "200 OK", 0).await;
    };
    let (sent, ()) = tokio::join!(bucket.put(&place, vec![7; 3 * STEP_BYTES].into()), serve);
    sent.unwrap();
}

#[tokio::test]
async fn a_request_is_repeated_after_a_minute_of_silence() {
    let (bucket, listener) = bucket();
    let place = Place::from("head");
    let serve = async {
        let _silent = accept(&listener).await;
        skip(2 * PAUSE).await;
        respond(&mut accept(&listener).await.0, "200 OK", 0).await;
    };
    tokio::join!(bucket.head(&place), serve).0.unwrap();
}

#[tokio::test]
async fn an_object_is_deleted_without_a_bulk_request() {
    let (bucket, listener) = bucket();
    let place = Place::from("round");
    let serve = async {
        let (mut stream, head) = accept(&listener).await;
        assert!(head.starts_with("DELETE /backups/round "), "{head}");
        respond(&mut stream, "204 No Content", 0).await;
    };
    tokio::join!(bucket.delete(&place), serve).0.unwrap();
}

#[tokio::test]
async fn an_image_is_missing_only_if_the_bucket_says_so() {
    for (status, is_missing) in [("404 Not Found", true), ("403 Forbidden", false)] {
        let (bucket, listener) = bucket();
        let library = Arc::new(Library::new(Store::of_bucket(bucket), None, 1));
        let serve = async {
            loop {
                let (mut stream, _) = accept(&listener).await;
                respond(&mut stream, &format!("{status}\r\nconnection: close"), 0).await;
            }
        };
        let found = tokio::select! {
            found = library.stored_file(hash_of(b"poster")) => found,
            never = serve => never,
        };
        match found {
            Ok(None) => assert!(is_missing),
            other => assert!(!is_missing && matches!(other, Err(Failure::Overloaded(_)))),
        }
    }
}
