//! The pods of ops/kubernetes.yaml, and the commands of docs/containers.md. The test does what
//! Kubernetes would do for these manifests.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, chown};

use serde_json::Value;

use super::container::{Container, Engine, Spec, yaml};
use super::{is_ok, output, shell};
use crate::cli::dev::shell_blocks;

/// Runs `kubectl exec POD -- COMMAND`. The test performs the other verbs itself.
const KUBECTL: &str =
    r#"kubectl() { [ "$1" = exec ] || return 0; pod=$2; shift 3; sh "$PWD/$pod.sh" "$@"; }"#;

struct Kubernetes {
    /// The running pods by their ordinal, each with its address.
    pods: BTreeMap<u64, (String, Container)>,
    started: u8,
    set: Value,
    services: Vec<Value>,
    engine: Engine,
}

fn number(value: &Value) -> u32 {
    value.as_u64().and_then(|number| number.try_into().ok()).expect("a number")
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

fn text(value: &Value) -> String {
    value.as_str().expect("a text").to_owned()
}

impl Kubernetes {
    fn pod_spec(&self) -> &Value {
        &self.set["template"]["spec"]
    }

    fn pod(&mut self, ordinal: u64) -> &mut Container {
        &mut self.pods.get_mut(&ordinal).expect("the pod runs").1
    }

    /// Runs the block of the documentation that contains this text.
    fn follow(&self, containing: &str) {
        let block = shell_blocks("docs/containers.md")
            .into_iter()
            .find(|block| block.contains(containing))
            .expect("it is documented");
        output(&mut shell(self.engine.folder(), &format!("{KUBECTL}\n{block}")));
        if block.contains("create secret generic boxoffice --from-file=arena/nodes") {
            let group = &self.pod_spec()["securityContext"]["fsGroup"];
            let mode = &self.pod_spec()["volumes"][0]["secret"]["defaultMode"];
            for file in fs::read_dir(self.engine.folder().join("arena/nodes"))
                .expect("the folder")
                .flatten()
            {
                let copy = self.engine.volume("config", [0, 0], 0o755).join(file.file_name());
                fs::copy(file.path(), &copy)
                    .and_then(|_| chown(&copy, Some(0), Some(number(group))))
                    .expect("a copy");
                fs::set_permissions(&copy, Permissions::from_mode(number(mode))).expect("root can");
            }
        }
    }

    /// Replaces a pod by a new one, which has another address.
    fn start(&mut self, ordinal: u64) {
        self.pods.remove(&ordinal);
        self.started += 1;
        let pod = self.pod_spec();
        let name = format!("boxoffice-{ordinal}");
        let address = format!("10.244.0.{}", self.started);
        let container = &pod["containers"][0];
        let security = &pod["securityContext"];
        let mut spec = Spec { user: number(&security["runAsUser"]), ..Spec::of_image() };
        for variable in list(&container["env"]) {
            let value = match text(&variable["valueFrom"]["fieldRef"]["fieldPath"]).as_str() {
                "metadata.name" => name.clone(),
                "metadata.labels['apps.kubernetes.io/pod-index']" => ordinal.to_string(),
                other => panic!("unknown field {other}"),
            };
            spec.environment.push(format!("{}={value}", text(&variable["name"])));
        }
        if pod["enableServiceLinks"] != false {
            spec.environment.push("BOXOFFICE_PORT=tcp://10.96.0.7:80".into());
        }

        for mount in list(&container["volumeMounts"]) {
            let volume = if mount["name"] == "config" {
                "config".to_owned()
            } else {
                format!("data-{name}")
            };
            let source = self.engine.volume(&volume, [0, number(&security["fsGroup"])], 0o2775);
            spec.mounts.push((source, text(&mount["mountPath"]), mount["readOnly"] == true));
        }

        let words: Vec<String> = list(&container["command"]).iter().map(text).collect();
        self.pods.insert(ordinal, (address.clone(), self.engine.create(&name, &address, &spec)));
        // No pod is ready before it can reach the others.
        let service = self
            .services
            .iter()
            .find(|service| service["metadata"]["name"] == self.set["serviceName"])
            .expect("its Service");
        let pods = self.pods.iter().filter(|_| service["spec"]["publishNotReadyAddresses"] == true);
        let domain = text(&self.set["serviceName"]);
        self.engine.set_names(pods.map(|(ordinal, (address, _))| {
            (format!("boxoffice-{ordinal}.{domain}"), address.clone())
        }));
        self.pod(ordinal).start(&words);
    }

    /// The command that performs a probe, such as `startupProbe`.
    fn probe(&self, kind: &str) -> String {
        let container = &self.pod_spec()["containers"][0];
        let get = &container[kind]["httpGet"];
        let port = list(&container["ports"])
            .iter()
            .find(|port| port["name"] == get["port"])
            .expect("its port");
        format!(
            "curl -sS --fail-with-body http://127.0.0.1:{}{}",
            port["containerPort"],
            text(&get["path"])
        )
    }

    fn wait_until_ready(&mut self, ordinal: u64) {
        for probe in
            ["startupProbe", "readinessProbe", "livenessProbe"].map(|kind| self.probe(kind))
        {
            self.pod(ordinal).wait_for(&probe);
        }
    }
}

#[test]
#[ignore = "campaign"]
fn the_manifests_survive_an_update_and_a_lost_volume() {
    const HERE: &str = "http://127.0.0.1:7480";
    let Some(engine) = Engine::new() else { return };
    let (sets, services): (Vec<_>, _) =
        yaml("ops/kubernetes.yaml").into_iter().partition(|object| object["kind"] == "StatefulSet");
    let set = sets[0]["spec"].clone();
    assert_eq!(set["podManagementPolicy"], "Parallel", "the first pod cannot get ready alone");
    let first = u64::from(number(&set["ordinals"]["start"]));
    let ordinals = first..first + u64::from(number(&set["replicas"]));
    let mut cluster = Kubernetes { pods: BTreeMap::new(), started: 0, set, services, engine };

    cluster.follow("cluster init");
    ordinals.clone().for_each(|ordinal| cluster.start(ordinal));
    cluster.follow("cluster bootstrap");
    ordinals.clone().for_each(|ordinal| cluster.wait_until_ready(ordinal));
    let report = cluster.pod(1).run("boxoffice doctor || true");
    assert!(is_ok(&report, "permissions"), "{report}");

    for ordinal in ordinals.rev() {
        cluster.pods.remove(&ordinal);
        cluster.pod(ordinal % 3 + 1).sell(HERE, &format!("Missed{ordinal}"));
        cluster.start(ordinal);
        cluster.wait_until_ready(ordinal);
        assert!(
            cluster
                .pod(ordinal)
                .run(&format!("curl -fsS {HERE}/event"))
                .contains(&format!("Missed{ordinal}")),
            "it has caught up"
        );
    }

    let lose_volume = |cluster: &mut Kubernetes| {
        cluster.pods.remove(&2);
        fs::remove_dir_all(cluster.engine.folder().join("volume-data-boxoffice-2"))
            .expect("it is there");
        cluster.start(2);
    };
    lose_volume(&mut cluster);
    let startup = cluster.probe("startupProbe");
    cluster.pod(2).wait_for(&format!("{startup} | grep -q 'refuses this node'"));
    cluster.follow("cluster remove");
    lose_volume(&mut cluster);
    cluster.wait_until_ready(2);
    cluster.pod(2).wait_for("boxoffice cluster members | grep -q '4 *active'");
    // The replacement keeps its number, and counts for the quorum.
    cluster.start(2);
    cluster.wait_until_ready(2);
    cluster.pods.remove(&3);
    cluster.pod(1).sell(HERE, "Encore");
}
