//! Keeps a future that rarely makes progress from being polled whenever its task is.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};

/// The waker of the future. It records the wake-up, and passes it on to the task.
struct Flag {
    is_woken: AtomicBool,
    task: Waker,
}

impl Wake for Flag {
    fn wake(self: Arc<Self>) {
        self.is_woken.store(true, Ordering::Release);
        self.task.wake_by_ref();
    }
}

/// Polls `future` once, and then only after it was woken or has moved to another task. Other polls
/// read one cache line. With `FuturesUnordered`, they would write to several.
pub fn poll_when_woken<F: Future + Unpin>(
    mut future: F,
) -> impl Future<Output = F::Output> + Unpin {
    let mut last: Option<Arc<Flag>> = None;
    poll_fn(move |cx| {
        if last.as_ref().is_some_and(|flag| {
            !flag.is_woken.load(Ordering::Acquire) && flag.task.will_wake(cx.waker())
        }) {
            return Poll::Pending;
        }
        let flag = last
            .insert(Arc::new(Flag { is_woken: AtomicBool::new(false), task: cx.waker().clone() }));
        Pin::new(&mut future).poll(&mut Context::from_waker(&Waker::from(Arc::clone(flag))))
    })
}

#[cfg(test)]
mod tests {
    use std::cell::{Cell, RefCell};

    use super::*;

    fn task() -> Arc<Flag> {
        Arc::new(Flag { is_woken: AtomicBool::new(false), task: Waker::noop().clone() })
    }

    #[test]
    fn a_future_is_polled_only_after_a_wake_up_or_a_move() {
        let polls = Cell::new(0);
        let waker = RefCell::new(Waker::noop().clone());
        let mut future = poll_when_woken(poll_fn(|cx| {
            polls.set(polls.get() + 1);
            waker.replace(cx.waker().clone());
            Poll::<()>::Pending
        }));
        let mut poll_in = |task: &Waker| {
            assert!(Pin::new(&mut future).poll(&mut Context::from_waker(task)).is_pending());
            polls.get()
        };
        let first = task();
        let second = task();
        let first_waker = Waker::from(Arc::clone(&first));
        let second_waker = Waker::from(Arc::clone(&second));
        assert_eq!([poll_in(&first_waker), poll_in(&first_waker)], [1, 1]);
        waker.borrow().wake_by_ref();
        assert!(first.is_woken.load(Ordering::Acquire));
        assert_eq!(
            [poll_in(&first_waker), poll_in(&first_waker), poll_in(&second_waker)],
            [2, 2, 3]
        );
        waker.borrow().wake_by_ref();
        assert!(second.is_woken.load(Ordering::Acquire));
    }
}
