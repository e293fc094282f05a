//! Delays TCP connections, as the distance between two zones does. It uses threads, because the
//! timers of tokio have whole milliseconds.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::mpsc;
use std::thread::{sleep, spawn};
use std::time::{Duration, Instant};

/// Passes connections on to `target` until the process ends, with a delay in each direction.
pub fn start(listener: TcpListener, target: String, delay: Duration) {
    let connect = move |near: TcpStream| {
        let far = TcpStream::connect(&target)?;
        copy(near.try_clone()?, far.try_clone()?, delay)?;
        copy(far, near, delay)
    };
    // After a failure, the caller sees its connection close.
    spawn(move || listener.incoming().for_each(|near| drop(near.and_then(&connect))));
}

fn copy(mut from: TcpStream, mut to: TcpStream, delay: Duration) -> io::Result<()> {
    to.set_nodelay(true)?;
    let (sent, under_way) = mpsc::channel();
    spawn(move || {
        let mut buffer = vec![0; 256 * 1024];
        while let Ok(count @ 1..) = from.read(&mut buffer)
            && sent.send((Instant::now() + delay, buffer[..count].to_vec())).is_ok()
        {}
    });
    spawn(move || {
        for (due, bytes) in under_way {
            sleep(due.saturating_duration_since(Instant::now()));
            to.write_all(&bytes)?;
        }
        to.shutdown(Shutdown::Write)
    });
    Ok(())
}
