//! The services of compose.yaml, with their commands, variables, volumes and addresses.

use boxoffice_tests::binary;
use serde_json::Value;

use super::balancer;
use super::container::{Container, Engine, Spec, instructions, words_of, yaml};

/// The user and the command of HAProxy's official image.
const HAPROXY_USER: u32 = 99;
const HAPROXY: &str = "haproxy -W -db -f /usr/local/etc/haproxy/haproxy.cfg";

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The container of a service, and the words that it runs.
fn create(engine: &Engine, name: &str, service: &Value) -> (Container, Vec<String>) {
    let split = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let (mut spec, words) = match service["image"] == "boxoffice" {
        true => (
            Spec::of_image(),
            [
                words_of("ENTRYPOINT"),
                service["command"].as_str().map_or_else(|| words_of("CMD"), split),
            ]
            .concat(),
        ),
        false => (
            Spec { mounts: Vec::new(), environment: Vec::new(), user: HAPROXY_USER },
            split(HAPROXY),
        ),
    };
    let variables = service["environment"].as_object().into_iter().flatten();
    spec.environment.extend(variables.map(|(name, value)| format!("{name}={}", text(value))));
    for volume in service["volumes"].as_array().into_iter().flatten() {
        let parts = volume.as_str().map_or_else(
            || vec![text(&volume["source"]), text(&volume["target"])],
            |line| line.split(':').collect(),
        );
        // A new volume gets the owner that its directory has in the image.
        let is_ours = instructions("RUN")[0]
            .rsplit("install -d")
            .next()
            .is_some_and(|dirs| dirs.split(' ').any(|dir| dir == parts[1]));
        let source = match parts[0].strip_prefix("./") {
            Some(file) => binary::source_tree().join(file),
            None => engine
                .volume(parts[0], [if is_ours { spec.user } else { 0 }; 2], 0o700)
                .join(text(&volume["volume"]["subpath"])),
        };
        spec.mounts.push((
            source.components().collect(),
            parts[1].to_owned(),
            volume["read_only"] == true || parts.get(2) == Some(&"ro"),
        ));
    }

    let address =
        service["networks"]["default"]["ipv4_address"].as_str().unwrap_or("172.30.74.128");
    (engine.create(name, address, &spec), words)
}

#[test]
#[ignore = "campaign"]
fn the_compose_file_starts_a_cluster_that_sells() {
    let Some(engine) = Engine::new().filter(|_| balancer::is_installed("haproxy")) else { return };
    let file = yaml("compose.yaml").remove(0);
    let services = file["services"].as_object().expect("services");
    let permanent = || services.iter().filter(|(_, service)| service["profiles"].is_null());
    engine.set_names(permanent().map(|(name, service)| {
        (name.clone(), text(&service["networks"]["default"]["ipv4_address"]).to_owned())
    }));
    let run = |name: &str| {
        let (container, words) = create(&engine, name, &services[name]);
        container.command(&words).output().expect("it runs")
    };
    let up = || {
        let started = permanent().map(|(name, service)| {
            let (mut container, words) = create(&engine, name, service);
            container.start(&words);
            (name.as_str(), container)
        });
        started.collect::<std::collections::BTreeMap<_, _>>()
    };
    let base = format!(
        "http://haproxy:{}",
        text(&services["haproxy"]["ports"][0]).rsplit(':').next().expect("a port")
    );

    let init = run("init");
    assert!(init.status.success(), "{init:?}");
    let mut running = up();
    let node = running.get_mut("n1").expect("a node");
    node.wait_for(&words_of("HEALTHCHECK").join(" "));
    assert!(
        node.run("curl -s http://n1:7480/readyz").contains("belongs to no cluster"),
        "`up` must not bootstrap"
    );
    node.run("test ! -e /etc/boxoffice/ca.key && test ! -e /etc/boxoffice/../certificates");
    let bootstrap = run("bootstrap");
    assert!(bootstrap.status.success(), "{bootstrap:?}");
    node.sell(&base, "Premiere");
    node.wait_for("BOXOFFICE_TOKEN=$(boxoffice token --role operator) boxoffice backup create");
    // The file that the nodes share is enough for a restore of all of them.
    let restore = "boxoffice backup restore --config $BOXOFFICE_CONFIG --into $BOXOFFICE_CONFIG \
                   --out /var/lib/boxoffice/restored";
    assert!(node.run(restore).contains("for nodes [1, 2, 3]"));

    drop(running);
    let mut running = up();
    let node = running.get_mut("n2").expect("a node");
    node.wait_for(&format!("curl -fsS {base}/event/search/premiere | grep -q evt_"));
    assert_eq!(run("bootstrap").status.code(), Some(4), "the cluster exists");
}
