//! The one list of this node's current problems. The status, `doctor`, the metrics, the console and
//! the alerts read it.

use boxoffice_api::backend::{Metric, ProblemView, Sample};
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_cluster_config::live::Need;
use boxoffice_tls::certificate::{Certificate, format_duration};
use strum::VariantArray;

use crate::problems::{Kind, Problem};
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::Worker;

/// Less free space is a problem. That leaves time before backups and images stop.
const FREE_BYTES_MIN: u64 = 2 << 30;
/// A certificate is a problem for this long before it expires, or for a quarter of its life if that
/// is shorter. ACME clients renew after two thirds.
const EXPIRY_S: u64 = 30 * 86_400;
/// The same for the certificate at `public_url`, or a tenth of its life. Proxies and CDNs that
/// renew it by themselves do so earlier.
const SHOP_EXPIRY_S: u64 = 14 * 86_400;
/// The most causes that are shown for a kind.
const CAUSES_MAX: usize = 8;

impl Service {
    /// Reads only this node's memory, so it works without a quorum.
    pub fn problems(&self) -> Vec<Problem> {
        let now = self.clock();
        let mut problems = self.items.problems(now);
        problems.extend(self.halted_groups());
        problems.extend(self.cluster.damage.lock().problems(now));
        problems.extend(self.broken_invariants());
        problems.extend(self.failing_backups());
        problems.extend(self.backup_damage());
        problems.extend(self.payment_problems());
        problems.extend(self.mail_problems());
        problems.extend(self.outcome_problems());
        problems.extend(self.machine_problems());
        problems.extend(self.shop_certificate_problem());
        problems.extend(self.wallet_problem());
        problems.extend(self.shifted_starts());
        problems.extend(self.setup_problems());
        problems.extend(self.past_failures(now));
        problems.sort_by_key(|problem| problem.kind);
        problems
    }

    /// Checks the conditions that are problems only if they last. As items, they get the same time
    /// as any other hiccup.
    pub(super) async fn watch_conditions(&self, readiness: Result<(), String>) {
        let watch = async |id: String, kind, state: Result<(), String>| {
            let state = state.map_err(|why| Failed::outage(why).reported_as(Some(kind)));
            let _ = self.run_item(Worker::Alerts, id, std::future::ready(state)).await;
        };
        watch("this node".into(), Kind::NotReady, readiness).await;
        let status = self.raft.status();
        for node in self.other_members() {
            let state = match status.round_trips.get(&node) {
                _ if status.reachable.contains(&node) => Ok(()),
                Some(late) if late.is_slow => {
                    Err(format!("it responds only after {} ms", late.time.as_millis()))
                }
                _ => Err("no response".into()),
            };
            watch(node.to_string(), Kind::NodeDown, state).await;
        }
    }

    fn halted_groups(&self) -> impl Iterator<Item = Problem> {
        self.groups.values().filter(|group| group.is_halted()).map(|group| {
            let status = group.status();
            let place = if status.has_halted_for_all { "for all nodes" } else { "on this node" };
            let reason = status.halted.unwrap_or_else(|| "at an entry of another node".into());
            Kind::GroupHalted.because(format!("group {} has halted {place}, {reason}", group.id()))
        })
    }

    pub(super) fn other_members(&self) -> Vec<NodeId> {
        let catalog = self.replicas.catalog.read();
        let all = catalog.members().active().map(|member| NodeId(member.node));
        all.filter(|node| *node != self.node).collect()
    }

    fn machine_problems(&self) -> Vec<Problem> {
        let status = self.raft.status();
        let mut problems = Vec::new();
        if status.log.free_bytes < FREE_BYTES_MIN {
            let cause = format!("{} MiB are free for the data", status.log.free_bytes >> 20);
            problems.push(Kind::DiskFilling.because(cause));
        }
        for group in status.groups.iter().filter(|group| group.digest_mismatches > 0) {
            let cause = format!("the replica of {} differs from another node's", group.group);
            problems.push(Kind::ReplicasDiffer.because(cause));
        }
        let has_peers = !self.other_members().is_empty();
        for (of, certificate) in self.cluster.certificates.current() {
            let state = expiry(&certificate, EXPIRY_S, 4, boxoffice_tls::now_s());
            if let Some(state) = state.filter(|_| has_peers || of == "clients") {
                let cause = format!("the certificate of tls ({of}) {state}");
                problems.push(Kind::CertificateExpiring.because(cause));
            }
        }
        problems
    }

    fn setup_problems(&self) -> impl Iterator<Item = Problem> {
        let needs = self.cluster.config.unmet_needs().into_iter();
        // A front node makes no backups.
        let own = needs.filter(|need| *need != Need::Backups || self.shard != Shard::FRONT);
        own.map(|need| Kind::SetupIncomplete.because(need.complaint()))
    }

    fn shop_certificate_problem(&self) -> Option<Problem> {
        let certificate = self.cluster.public_url.last_certificate()?;
        let state = expiry(&certificate, SHOP_EXPIRY_S, 10, boxoffice_tls::now_s())?;
        Some(Kind::ShopCertificate.because(format!("the certificate at {} {state}", self.base_url)))
    }

    fn wallet_problem(&self) -> Option<Problem> {
        let certificate = self.cluster.certificates.wallet.as_ref()?.first_to_expire();
        let now_s = boxoffice_tls::now_s();
        let left_s = certificate.not_after_s.saturating_sub(now_s);
        let state = match certificate.why_invalid(now_s) {
            Some(why) => format!("is not valid, so tickets have no wallet files: {why}"),
            None if left_s < EXPIRY_S => format!("expires in {}", format_duration(left_s)),
            None => return None,
        };
        Some(Kind::WalletCertificate.because(format!("wallet.certificate {state}")))
    }

    /// The problems, grouped by kind.
    pub fn problem_views(&self) -> Vec<ProblemView> {
        let view = |same: &[Problem]| {
            let causes: Vec<&str> = same.iter().take(CAUSES_MAX).map(|one| &*one.cause).collect();
            ProblemView {
                kind: same[0].kind.into_str().into(),
                count: same.iter().map(|one| one.count).sum(),
                cause: causes.join("; "),
                remedy: same[0].kind.remedy().into(),
            }
        };
        self.problems().chunk_by(|one, other| one.kind == other.kind).map(view).collect()
    }

    pub(super) fn of_problems(&self) -> Metric {
        let problems = self.problems();
        let samples = Kind::VARIANTS.iter().map(|kind| Sample {
            labels: vec![("kind", kind.into_str().to_owned())],
            value: problems
                .iter()
                .filter(|one| one.kind == *kind)
                .map(|one| one.count)
                .sum::<usize>() as f64,
        });
        Metric::gauges(
            "problems",
            "Current problems; `boxoffice doctor` explains them",
            samples.collect(),
        )
    }
}

/// Describes a certificate that is in the last of `parts` equal parts of its life, and has less
/// than `left_s_max` seconds left.
fn expiry(certificate: &Certificate, left_s_max: u64, parts: u64, now_s: u64) -> Option<String> {
    let life_s = certificate.not_after_s.saturating_sub(certificate.not_before_s);
    match certificate.not_after_s.saturating_sub(now_s) {
        0 => Some("has expired".into()),
        left_s if left_s >= left_s_max.min(life_s / parts) => None,
        left_s => Some(format!("expires in {}", format_duration(left_s))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shops_certificate_is_a_problem_in_its_last_tenth_and_for_at_most_two_weeks() {
        for (life_hours, first_left_hours) in [(160, 15), (90 * 24, 9 * 24 - 1), (9_000, 335)] {
            let certificate = Certificate {
                names: Vec::new(),
                addresses: Vec::new(),
                not_before_s: 0,
                not_after_s: life_hours * 3600,
                public_key: Vec::new(),
            };
            let is_problem =
                |hour: &u64| expiry(&certificate, SHOP_EXPIRY_S, 10, hour * 3600).is_some();
            assert_eq!((0..).find(is_problem), Some(life_hours - first_left_hours));
        }
    }
}
