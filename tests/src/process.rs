//! Child processes that are killed with the test run, and signals to them.
// prctl, kill and atexit are available only through libc; each use explains why it is sound.
#![allow(unsafe_code)]

use std::io;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::{Mutex, OnceLock, mpsc};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// Kills a process without a chance to clean up.
    Kill,
    /// Asks a process to stop.
    Terminate,
    /// Tells a process that its terminal has closed, or that its log was rotated.
    Hangup,
    /// Pauses a process.
    Pause,
    /// Resumes a process.
    Resume,
}

/// Sends a signal to a child process.
pub fn signal(child: &Child, signal: Signal) {
    let number = match signal {
        Signal::Kill => libc::SIGKILL,
        Signal::Terminate => libc::SIGTERM,
        Signal::Hangup => libc::SIGHUP,
        Signal::Pause => libc::SIGSTOP,
        Signal::Resume => libc::SIGCONT,
    };
    let pid = i32::try_from(child.id()).expect("a process id fits");
    // SAFETY: kill touches no memory. The child has not been waited for, so its id cannot belong to
    // another process.
    unsafe { libc::kill(pid, number) };
}

type Job = (Command, mpsc::Sender<io::Result<Child>>);

/// Starts a process. On Linux, it is killed when this one ends for any reason.
pub fn spawn(command: Command) -> io::Result<Child> {
    // The kernel kills the child when the thread that started it ends. So a single thread that
    // never ends starts all of them.
    static SPAWNER: OnceLock<Mutex<mpsc::Sender<Job>>> = OnceLock::new();
    let spawner = SPAWNER.get_or_init(|| {
        let (sender, jobs) = mpsc::channel::<Job>();
        std::thread::spawn(move || {
            for (mut command, reply) in jobs {
                #[cfg(target_os = "linux")]
                // SAFETY: prctl is async-signal-safe and touches no memory of the parent.
                unsafe {
                    std::os::unix::process::CommandExt::pre_exec(&mut command, || {
                        libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGKILL);
                        Ok(())
                    });
                }
                let _ = reply.send(command.spawn());
            }
        });
        Mutex::new(sender)
    });
    let (reply, response) = mpsc::channel();
    let sender = spawner.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
    sender.send((command, reply)).expect("the spawner never ends");
    drop(sender);
    response.recv().expect("the spawner responds")
}

static AT_EXIT: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());
static FAILED: std::sync::atomic::AtomicBool = std::sync::atomic::AtomicBool::new(false);

/// Removes a folder when this process exits, unless a test has panicked.
pub fn remove_at_exit(folder: PathBuf) {
    static ONCE: OnceLock<()> = OnceLock::new();
    ONCE.get_or_init(|| {
        let hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |info| {
            FAILED.store(true, std::sync::atomic::Ordering::Relaxed);
            hook(info);
        }));
        // SAFETY: the function lives for the whole program and does not unwind.
        unsafe { libc::atexit(clean_up) };
    });
    AT_EXIT.lock().unwrap_or_else(std::sync::PoisonError::into_inner).push(folder);
}

extern "C" fn clean_up() {
    let folders =
        std::mem::take(&mut *AT_EXIT.lock().unwrap_or_else(std::sync::PoisonError::into_inner));
    for folder in folders {
        if FAILED.load(std::sync::atomic::Ordering::Relaxed) {
            eprintln!("something failed: the nodes' files are kept in {}", folder.display());
        } else {
            let _ = std::fs::remove_dir_all(folder);
        }
    }
}
