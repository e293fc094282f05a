//! Argon2id on dedicated threads, fewer than there are cores and at low priority: a flood of
//! log-ins delays other log-ins, but neither other requests nor the cluster's heartbeats. The API
//! server limits the share of each client address.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

use argon2::password_hash::phc::{Output, PasswordHash};
use argon2::{Algorithm, Argon2, Block, Params, PasswordHasher, Version};
use boxoffice_api::backend::{BackendResult, Failure};
use boxoffice_api::bugs;
use parking_lot::Mutex;

/// Memory in KiB, passes, lanes: the minimum that OWASP recommends for Argon2id.
const COST: (u32, u32, u32) = (19_456, 2, 1);

/// Hashes that may wait in the queue; the next one is refused.
const WAITING_MAX: usize = 256;

/// Nice value of the threads, from 0 (normal priority) to 19 (lowest).
const NICE: i32 = 10;

type Job = Box<dyn FnOnce() + Send>;

pub struct Passwords {
    queue: SyncSender<Job>,
    /// Verified when the account does not exist, so that this takes as long as a wrong password.
    decoy: String,
}

impl Passwords {
    /// Starts one thread fewer than there are cores, but at least one. They stop when this value is
    /// dropped.
    ///
    /// # Errors
    /// When a thread cannot be started.
    pub fn new() -> std::io::Result<Self> {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let (queue, jobs) = sync_channel(WAITING_MAX);
        let jobs = Arc::new(Mutex::new(jobs));
        for _ in 0..(cores - 1).max(1) {
            let jobs = Arc::clone(&jobs);
            std::thread::Builder::new().name("passwords".into()).spawn(move || work(&jobs))?;
        }
        Ok(Self { queue, decoy: hash_now("no account has this password").unwrap_or_default() })
    }

    /// Hashes a password. The result is in PHC string format.
    pub async fn hash(&self, password: String) -> BackendResult<String> {
        self.run(move || hash_now(&password))
            .await?
            .ok_or_else(|| bugs::internal("cannot hash a password"))
    }

    /// Whether the password matches. Without a hash the result is always false, after the same
    /// amount of work.
    pub async fn verify(&self, password: String, hash: Option<String>) -> BackendResult<bool> {
        let known = hash.is_some();
        let hash = hash.unwrap_or_else(|| self.decoy.clone());
        let fits = self.run(move || verify_now(&password, &hash) == Some(true)).await?;
        Ok(fits && known)
    }

    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> BackendResult<T> {
        let (sender, receiver) = tokio::sync::oneshot::channel();
        let job = Box::new(move || {
            // The caller has gone: do not spend a core on it.
            if !sender.is_closed() {
                let _ = sender.send(work());
            }
        });
        self.queue.try_send(job).map_err(|_full| Failure::Overloaded(1000))?;
        receiver.await.map_err(|_dropped| bugs::internal("hashing a password panicked"))
    }
}

/// Whether a hash was created with a lower cost than today's.
pub fn is_weak(hash: &str) -> bool {
    let params = PasswordHash::new(hash).ok().and_then(|parsed| Params::try_from(&parsed).ok());
    params.is_some_and(|params| params.m_cost() < COST.0 || params.t_cost() < COST.1)
}

fn work(jobs: &Mutex<Receiver<Job>>) {
    crate::process::scheduling::lower_priority(NICE);
    loop {
        // The lock is held while waiting for a job, not while doing it.
        let next = jobs.lock().recv();
        match next {
            // A panic fails only the request that this job belongs to.
            Ok(job) => drop(catch_unwind(AssertUnwindSafe(job))),
            Err(_) => return,
        }
    }
}

fn hasher() -> Argon2<'static> {
    let (memory, passes, lanes) = COST;
    let params = Params::new(memory, passes, lanes, None).unwrap_or_default();
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
}

fn hash_now(password: &str) -> Option<String> {
    hasher().hash_password(password.as_bytes()).ok().map(|hash| hash.to_string())
}

/// Whether a password has this hash; `None` if the hash is malformed. Each thread keeps its 19 MiB,
/// because allocating and clearing them would take 6 % of the time.
fn verify_now(password: &str, hash: &str) -> Option<bool> {
    thread_local!(static MEMORY: RefCell<Vec<Block>> = const { RefCell::new(Vec::new()) });
    let parsed = PasswordHash::new(hash).ok()?;
    let params = Params::try_from(&parsed).ok()?;
    let salt = parsed.salt?;
    let expected = parsed.hash?;
    let mut actual = vec![0; expected.len()];
    MEMORY.with_borrow_mut(|memory| {
        memory.resize(params.block_count(), Block::new());
        let hasher = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
        hasher
            .hash_password_into_with_memory(
                password.as_bytes(),
                &salt,
                &mut actual,
                &mut memory[..],
            )
            .ok()
    })?;
    // Comparing `Output` values takes constant time.
    Some(Output::new(&actual).ok()? == expected)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_the_right_password_matches() {
        let passwords = Passwords::new().unwrap();
        let hash = passwords.hash("correct horse".into()).await.unwrap();
        assert!(hash.starts_with("$argon2id$"), "{hash}");
        assert!(passwords.verify("correct horse".into(), Some(hash.clone())).await.unwrap());
        assert!(!passwords.verify("wrong horse".into(), Some(hash)).await.unwrap());
        assert!(!passwords.verify("no account has this password".into(), None).await.unwrap());
    }

    #[tokio::test]
    async fn a_panic_costs_no_thread() {
        let passwords = Passwords::new().unwrap();
        for _ in 0..crate::process::scheduling::cores() {
            assert!(passwords.run::<()>(|| panic!("a bug")).await.is_err());
        }
        assert_eq!(passwords.run(|| 7).await.unwrap(), 7);
    }

    #[test]
    fn memory_from_other_hashes_does_not_matter() {
        let cheap = Argon2::from(Params::new(64, 1, 1, None).unwrap())
            .hash_password(b"one")
            .unwrap()
            .to_string();
        let usual = hash_now("two").unwrap();
        for (password, hash, fits) in [
            ("two", &usual, true),
            ("one", &usual, false),
            ("two", &usual, true),
            ("one", &cheap, true),
        ] {
            assert_eq!(verify_now(password, hash), Some(fits));
        }
        assert_eq!(verify_now("", ""), None);
    }

    #[test]
    fn hashes_of_earlier_parameters_are_weak() {
        let today = hash_now("correct horse").unwrap();
        assert!(!is_weak(&today));
        assert!(
            is_weak(&today.replace("m=19456", "m=4096")) && is_weak(&today.replace("t=2", "t=1"))
        );
        assert!(!is_weak("nonsense"));
    }

    #[test]
    fn a_flood_is_refused_at_once() {
        let passwords = Passwords::new().unwrap();
        let (gate, opened) = std::sync::mpsc::channel::<()>();
        let opened = Mutex::new(opened);
        let blocked = Arc::new(opened);

        // Occupies every thread, then fills the queue.
        let jobs = WAITING_MAX + std::thread::available_parallelism().map_or(1, usize::from);
        let mut refused = 0;
        for _ in 0..jobs + 8 {
            let blocked = Arc::clone(&blocked);
            let job: Job = Box::new(move || {
                let _ = blocked.lock().recv();
            });
            refused += usize::from(passwords.queue.try_send(job).is_err());
        }
        assert!(refused > 0);
        drop(gate);
    }
}
