//! The help of every command has examples. The top page, the commands and their flags change only
//! together with the expected output.

use super::run::Caller;
use super::snapshot::same;

/// The commands that need no running cluster, and `cluster join`, which has a join token instead of
/// an access token.
const WITHOUT_CONNECTION: &str = "dev,serve,sandbox-provider,token,secret,config,openapi,context,\
                                  completions,man,exit-codes,version,check stripe,cluster \
                                  init,cluster cert,backup list,backup verify,backup restore,user \
                                  admin-link,cluster join,convert";

/// The names in the list of commands.
fn commands(help: &str) -> Vec<String> {
    let list = help
        .lines()
        .skip_while(|line| *line != "Commands:")
        .skip(1)
        .take_while(|line| !line.is_empty());
    // A name is indented by two spaces, a continued description by more.
    let names = list
        .filter(|line| line.starts_with("  ") && !line.starts_with("   "))
        .filter_map(|line| line.split_whitespace().next());
    names.filter(|name| *name != "help").map(str::to_owned).collect()
}

/// The long flags in the list of options.
fn flags(help: &str) -> impl Iterator<Item = &str> {
    // A long flag starts in the seventh column, after the short one. Descriptions are indented by
    // more.
    let lines = help
        .lines()
        .take_while(|line| !line.starts_with("Example"))
        .filter(|line| line.starts_with("  "));
    lines
        .filter_map(|line| line.get(6..)?.split(' ').next())
        .filter(|word| word.starts_with("--") && *word != "--help")
}

/// Appends a line with the flags of a command, and one for each of its subcommands.
fn append_flags(path: &[String], text: &mut String) {
    let words: Vec<&str> = path.iter().map(String::as_str).chain(["--help"]).collect();
    let help = Caller::default().ok(&words);
    let line: Vec<&str> = path.iter().map(String::as_str).chain(flags(&help)).collect();
    text.push_str(&format!("boxoffice {}\n", line.join(" ")));
    let below = commands(&help);
    let plain = ["secret", "openapi", "exit-codes"];
    let has_example =
        help.contains("Example") || path.last().is_some_and(|name| plain.contains(&name.as_str()));
    assert!(!below.is_empty() || has_example, "boxoffice {} has no example", path.join(" "));

    let is_exempt = WITHOUT_CONNECTION
        .split(',')
        .any(|name| format!("{} ", path.join(" ")).starts_with(&format!("{name} ")));
    let connects = line.join(" ").contains("--endpoint --context --config --token");
    assert!(
        !below.is_empty() || connects != is_exempt,
        "{path:?}: flatten `Connection`, or list it in WITHOUT_CONNECTION"
    );

    for name in below {
        append_flags(&[path, &[name]].concat(), text);
    }
}

fn bench_help(words: &[&str]) -> String {
    let output = boxoffice_tests::binary::bench()
        .args(words)
        .arg("--help")
        .env("COLUMNS", "100")
        .env("NO_COLOR", "1")
        .output();
    String::from_utf8(output.expect("the command runs").stdout).expect("text")
}

#[test]
fn every_command_has_an_example_and_finds_its_cluster_in_the_same_way() {
    let first = Caller::default().ok(&["--help"]);
    same("help", &first);
    let mut text = String::new();
    for command in commands(&first) {
        append_flags(&[command], &mut text);
    }
    for command in commands(&bench_help(&[])) {
        let help = bench_help(&[&command]);
        assert!(help.contains("Example"), "boxoffice-bench {command} has no example");
        text.push_str(&format!(
            "boxoffice-bench {command} {}\n",
            flags(&help).collect::<Vec<_>>().join(" ")
        ));
    }
    same("commands", &text);
}

#[test]
fn some_commands_need_no_cluster() {
    let anybody = Caller::default();
    assert!(anybody.ok(&["version"]).starts_with("boxoffice "));
    same("exit-codes", &anybody.ok(&["exit-codes"]));
    assert!(anybody.ok(&["help", "exit-codes"]).contains("8    a check found a violation"));
    for (shell, word) in
        [("bash", "complete -F"), ("zsh", "#compdef boxoffice"), ("fish", "complete -c boxoffice")]
    {
        assert!(anybody.ok(&["completions", shell]).contains(word), "{shell}");
    }
    assert!(anybody.ok(&["man", "hold", "create"]).contains("boxoffice-hold-create"));
    assert!(anybody.refused(1, &["man", "holds"]).contains("no command"));
    assert!(anybody.refused(2, &["hold", "create", "evt_x"]).contains("--best"));
    assert!(anybody.refused(2, &["evnt"]).contains("event"), "the nearest command is named");
}
