//! Selects the requests to log: those that were slow or failed on the server's side. The number of
//! lines is limited, so that an outage does not fill the disk.

use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// Responses that take at least this long are slow.
const SLOW: Duration = Duration::from_secs(2);
/// Most lines in a period.
const LINES_MAX: u32 = 20;
const PERIOD: Duration = Duration::from_secs(1);

/// Counts the lines of the current period.
#[derive(Default)]
pub struct RequestLog(Mutex<Period>);

#[derive(Default)]
struct Period {
    began: Option<Instant>,
    lines: u32,
    left_out: u64,
}

impl RequestLog {
    /// Whether to log a response like this. If so, returns how many were left out since the last
    /// line.
    pub fn sample(&self, status: u16, took: Duration, now: Instant) -> Option<u64> {
        if status < 500 && took < SLOW {
            return None;
        }
        let mut period = self.0.lock();
        if period.began.is_none_or(|began| now.duration_since(began) >= PERIOD) {
            period.began = Some(now);
            period.lines = 0;
        }
        if period.lines == LINES_MAX {
            period.left_out += 1;
            return None;
        }
        period.lines += 1;
        Some(std::mem::take(&mut period.left_out))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_bounded_and_what_is_left_out_is_counted() {
        let log = RequestLog::default();
        let now = Instant::now();
        let quick = Duration::from_millis(3);
        assert_eq!(log.sample(409, quick, now), None);
        assert_eq!(log.sample(200, SLOW, now), Some(0));
        let logged = (0..100).filter(|_| log.sample(503, quick, now).is_some()).count();
        assert_eq!(logged, LINES_MAX as usize - 1);
        assert_eq!(log.sample(504, quick, now + PERIOD), Some(81));
        assert_eq!(log.sample(504, quick, now + PERIOD), Some(0));
    }
}
