//! The result of a simulated on-sale: as a table, as JSON, and as a page with plots.

use std::fmt::Write;
use std::process::ExitCode;

use serde_json::{Value, json};

use super::check::Check;
use super::crowd::Crowd;
use super::observer::Usage;
use super::plot::{Line, Plot, escaped, grouped};
use super::preparation::Sale;
use super::screen::clock;
use super::tally::{Figures, KINDS, Kind, ToutTally};
use super::timeline::{Mark, Second};
use boxoffice::exit;

const STYLE: &str = "
:root { color-scheme: light dark }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
table { border-collapse: collapse; margin: 1rem 0 } th, td { text-align: left; padding: .2rem 1rem \
    .2rem 0; vertical-align: top }
td.number { text-align: right; font-variant-numeric: tabular-nums } .bad { color: #d03b3b; \
    font-weight: bold }
figure { margin: 2rem 0 } figcaption { font-weight: bold } svg { width: 100%; height: auto }
svg text { font-size: 12px; fill: currentColor } polyline { fill: none; stroke-width: 2 }
.grid { stroke: currentColor; opacity: .15 } .mark { stroke: currentColor; stroke-dasharray: 4; \
    opacity: .6 }
";

/// The result of a run.
pub struct Outcome {
    event: String,
    sale: Sale,
    nodes: usize,
    seconds: Vec<Second>,
    marks: Vec<Mark>,
    figures: [Figures; KINDS],
    sold: u32,
    abandoned: u32,
    found_no_seats: u32,
    retries: u64,
    /// New terms of all groups since the queue opened.
    elections: u64,
    touts: ToutTally,
    /// For each person who joined early: CPU time of all nodes in microseconds, and bytes of log on
    /// the node that wrote most.
    join_cpu_us: f64,
    join_log_bytes: f64,
    /// The part of `join_cpu_us` without front nodes.
    join_holders_cpu_us: f64,
    /// The CPU time of this process, in microseconds.
    own_cpu_us: u64,
    checks: Vec<Check>,
}

impl Outcome {
    /// The result of a crowd. `joining` has what each node used while people joined early.
    pub fn new(
        crowd: &Crowd,
        sale: &Sale,
        joining: &[Usage],
        (seconds, marks): (Vec<Second>, Vec<Mark>),
        own_cpu_us: u64,
        elections: u64,
        checks: Vec<Check>,
    ) -> Self {
        // The last second was not complete.
        crowd.tally.end_second();
        let per_join = |amount: u64| amount as f64 / f64::from(sale.early.max(1));
        Self {
            event: crowd.event.to_string(),
            sale: *sale,
            nodes: joining.len(),
            seconds,
            marks,
            figures: crowd.tally.figures(),
            sold: crowd.tally.sold.get(),
            abandoned: crowd.tally.abandoned.get(),
            found_no_seats: crowd.tally.found_no_seats.get(),
            retries: crowd.tally.retries.get(),
            elections,
            touts: crowd.tally.touts.clone(),
            join_cpu_us: per_join(joining.iter().map(|used| used.cpu_us).sum()),
            join_holders_cpu_us: per_join(
                joining
                    .iter()
                    .take(crowd.cluster.config.members.len())
                    .map(|used| used.cpu_us)
                    .sum(),
            ),
            join_log_bytes: per_join(joining.iter().map(|used| used.log_bytes).max().unwrap_or(0)),
            own_cpu_us,
            checks,
        }
    }

    /// 0 only if every check passed.
    pub fn exit_code(&self) -> ExitCode {
        if self.checks.iter().all(Check::is_passed) {
            return ExitCode::SUCCESS;
        }
        ExitCode::from(if self.checks.iter().any(|check| check.violated > 0) {
            exit::VIOLATION
        } else {
            exit::INCOMPLETE
        })
    }

    fn took(&self) -> f64 {
        self.seconds.last().map_or(0.0, |last| last.at)
    }

    /// Names and values of the figures for people.
    fn facts(&self) -> Vec<(String, String)> {
        let number = |number: u32| grouped(number.into());
        let ToutTally { entered, further_turns, refused_holds, refused_moves } = &self.touts;
        let [touts, turns, holds, moves] =
            [entered, further_turns, refused_holds, refused_moves].map(|count| number(count.get()));
        let mut facts = vec![
            (
                "people, seats, nodes".to_owned(),
                format!(
                    "{}, {}, {}",
                    number(self.sale.people),
                    number(self.sale.seats),
                    self.nodes
                ),
            ),
            (
                "duration".to_owned(),
                format!(
                    "{} at {} times the speed of real buyers",
                    clock(self.took()),
                    self.sale.speed
                ),
            ),
            (
                "sold".to_owned(),
                format!(
                    "{} seats; {} holds were released",
                    number(self.sold),
                    number(self.abandoned)
                ),
            ),
            ("entered and found nothing".to_owned(), number(self.found_no_seats)),
            ("touts".to_owned(), format!("{touts} entered, and got {turns} further turns")),
            (
                "refused to touts".to_owned(),
                format!("{holds} holds above the limit, {moves} moves to another account"),
            ),
        ];
        for (kind, figures) in Kind::ALL.into_iter().zip(self.figures) {
            let ms = |us: u64| us as f64 / 1000.0;
            let p50 = ms(figures.p50_us);
            let p99 = ms(figures.p99_us);
            let max = ms(figures.max_us);
            let times = format!(
                "{}, p50 {p50:.1} ms, p99 {p99:.1} ms, max {max:.0} ms",
                grouped(figures.count)
            );
            facts.push((format!("requests to {}", kind.into_str()), times));
        }

        let join = format!(
            "{:.1} us of CPU on all nodes, {:.1} on the replicas, {:.1} bytes of log on each",
            self.join_cpu_us, self.join_holders_cpu_us, self.join_log_bytes
        );
        facts.extend([
            ("each early join".to_owned(), join),
            ("requests sent again".to_owned(), grouped(self.retries)),
            ("elections".to_owned(), grouped(self.elections)),
            (
                "CPU time of the generator".to_owned(),
                format!("{:.1} s", self.own_cpu_us as f64 / 1e6),
            ),
        ]);
        facts
    }

    pub fn table(&self) -> String {
        let mut text = String::new();
        for (name, value) in self.facts() {
            let _ = writeln!(text, "  {name:<34}{value}");
        }
        text.push('\n');
        for check in &self.checks {
            let _ = writeln!(
                text,
                "  {:<12}{:<18}{} ({} checked)",
                check.verdict(),
                check.name,
                check.rule,
                grouped(check.checked)
            );
            for violation in &check.violations {
                let _ = writeln!(text, "    {violation}");
            }
            if let Some(why) = &check.unchecked {
                let _ = writeln!(text, "    not checked: {why}");
            }
        }
        text
    }

    pub fn json(&self) -> Value {
        let figures = Kind::ALL.into_iter().zip(self.figures).map(|(kind, figures)| {
            let Figures { count, p50_us, p99_us, max_us } = figures;
            (
                kind.into_str().to_owned(),
                json!({"count": count, "p50_us": p50_us, "p99_us": p99_us, "max_us": max_us}),
            )
        });
        json!({
            "object": "rush",
            "event": self.event,
            "people": self.sale.people,
            "early": self.sale.early,
            "seats": self.sale.seats,
            "speed": self.sale.speed,
            "nodes": self.nodes,
            "seconds": self.took(),
            "sold": self.sold,
            "abandoned": self.abandoned,
            "found_no_seats": self.found_no_seats,
            "retries": self.retries,
            "elections": self.elections,
            "touts": {
                "entered": self.touts.entered.get(),
                "further_turns": self.touts.further_turns.get(),
                "refused_holds": self.touts.refused_holds.get(),
                "refused_moves": self.touts.refused_moves.get(),
            },
            "requests": figures.collect::<serde_json::Map<_, _>>(),
            "join_cpu_us": self.join_cpu_us,
            "join_holders_cpu_us": self.join_holders_cpu_us,
            "join_log_bytes": self.join_log_bytes,
            "generator_cpu_us": self.own_cpu_us,
            "marks": self.marks.iter().map(
                |mark| json!({"at": mark.at, "text": mark.text}),
            ).collect::<Vec<_>>(),
            "checks": self.checks.iter().map(Check::json).collect::<Vec<_>>(),
        })
    }

    /// A page that needs no other file. `command` is the one that produced it.
    pub fn html(&self, command: &str) -> String {
        let is_right = self.checks.iter().all(Check::is_passed);
        let title = format!(
            "{} people, {} seats",
            grouped(self.sale.people.into()),
            grouped(self.sale.seats.into())
        );
        let verdict = if is_right { "Every check passed." } else { "Not every check passed." };
        let mut html = format!(
            "<!doctype html>\n<html lang=\"en\"><head><meta \
             charset=\"utf-8\"><title>{title}</title><style>{STYLE}</style></head>\n<body>\n\
             <h1>{title}</h1>\n<p{}>{verdict}</p>\n<pre>{}</pre>\n<h2>Checks</h2>\n<table>\n",
            if is_right { "" } else { " class=\"bad\"" },
            escaped(command)
        );
        for check in &self.checks {
            let class = if check.is_passed() { "" } else { " class=\"bad\"" };
            let more: String = check
                .violations
                .iter()
                .chain(&check.unchecked)
                .map(|text| format!("<br>{}", escaped(text)))
                .collect();
            let verdict = check.verdict();
            let name = check.name;
            let rule = check.rule;
            let checked = grouped(check.checked);
            let _ = writeln!(
                html,
                "<tr><td{class}>{verdict}<td>{name}<td>{rule}{more}<td class=\"number\">{checked}"
            );
        }
        html.push_str("</table>\n<h2>Figures</h2>\n<table>\n");
        for (name, value) in self.facts() {
            let _ = writeln!(html, "<tr><td>{name}<td>{value}");
        }
        html.push_str("</table>\n<h2>Course</h2>\n<table>\n");
        for mark in &self.marks {
            let _ = writeln!(html, "<tr><td>{}<td>{}", clock(mark.at), escaped(&mark.text));
        }
        html.push_str("</table>\n");
        self.plots().iter().for_each(|plot| html.push_str(&plot.html()));
        html.push_str("</body></html>\n");
        html
    }

    fn plots(&self) -> [Plot<'_>; 4] {
        let over_time = |value: &dyn Fn(&Second) -> f64| {
            self.seconds.iter().map(|second| (second.at, value(second))).collect::<Vec<_>>()
        };
        let per_second = |kind: Kind| {
            over_time(&|second| second.figures[kind as usize].count as f64 / second.length)
        };
        let p99 =
            |kind: Kind| over_time(&|second| second.figures[kind as usize].p99_us as f64 / 1000.0);
        let plot = |title, lines: Vec<(&'static str, Vec<(f64, f64)>)>| {
            let lines = lines.into_iter().map(|(name, points)| Line { name, points }).collect();
            Plot { title, lines, marks: &self.marks }
        };
        [
            plot(
                "Requests per second",
                vec![("join", per_second(Kind::Join)), ("poll", per_second(Kind::Poll))],
            ),
            plot(
                "Seats and people",
                vec![
                    ("seats sold", over_time(&|second| second.sold.into())),
                    ("people inside", over_time(&|second| second.inside.into())),
                ],
            ),
            plot(
                "Latency, p99 in each second, in ms",
                Kind::ALL.map(|kind| (kind.into_str(), p99(kind))).to_vec(),
            ),
            plot("CPU cores used by all nodes", vec![("cores", over_time(&|second| second.cores))]),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outcome(checks: Vec<Check>) -> Outcome {
        let second = Second { at: 1.0, length: 1.0, sold: 9, ..Second::default() };
        Outcome {
            event: "evt_1".into(),
            sale: Sale {
                people: 20_000,
                early: 19_800,
                seats: 900,
                speed: 60.0,
                kills: 0,
                has_codes: false,
            },
            nodes: 3,
            seconds: vec![second, Second { at: 2.0, ..second }],
            marks: vec![Mark { at: 0.5, text: "node 1 <was> killed".into() }],
            figures: [Figures { count: 7, ..Figures::default() }; KINDS],
            sold: 900,
            abandoned: 5,
            found_no_seats: 1,
            retries: 0,
            elections: 0,
            touts: ToutTally::default(),
            join_cpu_us: 17.5,
            join_holders_cpu_us: 17.5,
            join_log_bytes: 18.5,
            own_cpu_us: 1_000_000,
            checks,
        }
    }

    #[test]
    fn only_a_run_without_any_doubt_succeeds() {
        let mut check = Check::new("seats", "no seat was sold twice");
        check.expect(true, String::new);
        let partly = Check { unchecked: Some("no response".into()), ..check.clone() };
        let wrong = Check { violated: 1, violations: vec!["seat 5 & 6".into()], ..check.clone() };
        let code = |checks| format!("{:?}", outcome(checks).exit_code());
        assert_eq!(code(vec![check.clone()]), format!("{:?}", ExitCode::SUCCESS));
        assert_eq!(code(vec![check.clone(), partly.clone()]), format!("{:?}", ExitCode::from(9)));
        assert_eq!(code(vec![partly, wrong.clone()]), format!("{:?}", ExitCode::from(8)));

        let page = outcome(vec![check, wrong]).html("boxoffice-bench rush --people 20000");
        assert!(
            page.contains("Not every check passed.")
                && page.contains("seat 5 &#38; 6")
                && page.contains("node 1 &#60;was&#62; killed")
        );
        assert_eq!(page.matches("<svg").count(), 4);
    }

    #[test]
    fn programs_get_the_same_figures() {
        let json = outcome(Vec::new()).json();
        assert_eq!(
            (&json["people"], &json["requests"]["poll"]["count"], &json["seconds"]),
            (&20_000.into(), &7.into(), &2.0.into())
        );
    }
}
