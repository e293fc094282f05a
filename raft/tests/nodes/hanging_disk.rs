//! A disk that hangs, for a node without threads: the loops of its log stand still.

use std::pin::Pin;

use boxoffice_raft::log::Spawn;
use tokio::sync::watch;

#[derive(Default)]
pub struct HangingDisk(watch::Sender<bool>);

impl HangingDisk {
    pub fn set(&self, hangs: bool) {
        self.0.send_replace(hangs);
    }
}

impl Spawn for HangingDisk {
    fn spawn(
        &self,
        _name: &'static str,
        mut work: Pin<Box<dyn Future<Output = ()> + Send>>,
    ) -> std::io::Result<()> {
        let mut hangs = self.0.subscribe();
        tokio::spawn(async move {
            while hangs.wait_for(|hangs| !hangs).await.is_ok() {
                tokio::select! {
                    biased;
                    Ok(()) = hangs.changed() => {}
                    () = &mut work => return,
                }
            }
        });
        Ok(())
    }
}
