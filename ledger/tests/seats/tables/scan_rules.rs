//! Runs `tests/tables/scan_rules.txt`, which a gate's phone runs too. The table describes its
//! format. Its lines are translated to those of `script.rs`.

use boxoffice_ledger::model::tickets::{LastScan, TicketOutcome};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};

use super::check_shared;
use crate::house::{self, START};
use crate::script::{Script, Words, ticket_id};

const HOUR_S: u64 = 3_600;
const DAY_S: u64 = 24 * HOUR_S;
/// When a day of an event begins. A node tells the ledger with each scan.
const DAY_BEGINS_S: u64 = 5 * HOUR_S;

/// The tickets' names in the table and in a script.
const TICKETS: [(&str, &str); 3] = [("seat", "o1/0"), ("place", "o1/1"), ("stranger", "o9/0")];

/// An event with two tickets. [`START`] is the midnight before it.
struct Evening {
    script: Script,
    now_s: u64,
    doors: String,
}

#[test]
fn the_ledger_follows_the_table_of_the_offline_gate() {
    let table = include_str!("../../tables/scan_rules.txt");
    assert!(check_shared(table, Evening::new, Evening::run) > 150);
}

impl Evening {
    fn new() -> Self {
        let plan = house::plan("Stalls A=2 | Floor*5");
        let mut script = Script::new(house::on_sale(&plan, &house::terms()));
        assert_eq!(script.run("buy A1 Floor*1 id=h1"), "paid 10000");
        assert_eq!(script.run("captured o1 p1"), "done");

        let mut evening = Self { script, now_s: seconds("18:00"), doors: String::new() };
        evening.run("doors 18:00 23:00");
        evening
    }

    fn run(&mut self, line: &str) -> String {
        let line = TICKETS.iter().fold(line.to_owned(), |line, (name, id)| line.replace(name, id));
        match Words::of(&line).plain[..] {
            ["in" | "out", ..] => return self.scan(&line),
            ["list", ticket] => return self.listed(ticket),
            ["revoked"] => {
                let dead = self.script.run("dead");
                return TICKETS.iter().fold(dead, |dead, (name, id)| dead.replace(id, name));
            }
            ["at", time] => self.now_s = seconds(time),
            ["doors", open, close] => {
                self.doors = format!("{}s-{}s", seconds(open), seconds(close));
            }
            // After a space, `times=` would repeat the line.
            ["reentry", "times", most] => self.change(&format!("correct\ttimes={most}")),
            ["reentry", rule] => self.change(&format!("correct {}", rule.replace('_', "-"))),
            ["admits", ref sections @ ..] => {
                self.change(&format!("admits North {}", sections.join(" ")));
            }
            ["postpone"] => self.change(&format!("correct scans-from={}s", self.now_s)),
            ["undo", ticket] => self.change(&format!("undo {ticket}")),
            ["refund", ticket] => self.change(&format!("void {ticket} staff=9")),
            ["offer", ticket] => self.change(&format!("offer {ticket} user=1 to=b@x")),
            ["accept", ticket] => self.change(&format!("claim {ticket} user=2 email=b@x")),
            ["withdraw", ticket] => self.change(&format!("withdraw {ticket} user=1")),
            ["move", ticket] => self.change(&format!("reseat Floor*1 tickets={ticket} staff=9")),
            ["south", way, ticket] => {
                self.change(&format!("scan {way} {ticket} gate=South doors={}", self.doors));
            }
            _ => panic!("no such line: {line}"),
        }
        String::new()
    }

    /// Runs a command that must succeed.
    fn change(&mut self, command: &str) {
        let reply = self.script.run(&format!("{command} at={}s", self.now_s));
        assert!(!reply.starts_with("refused"), "{command}: {reply}");
    }

    fn scan(&mut self, line: &str) -> String {
        let words = Words::of(line);
        let way = words.plain[0];
        let code = if words.has("forged") { "bad" } else { words.plain[1] };
        let epoch = words.number("epoch").unwrap_or(1);
        let hand = if words.has("by-hand") { "hand" } else { "" };
        let event = if words.has("other-event") { "elsewhere" } else { "" };
        let day_s = self.now_s - (self.now_s - DAY_BEGINS_S) % DAY_S;
        let reply = self.script.run(&format!(
            "scan {way} {code} {hand} {event} epoch={epoch} doors={} day={day_s}s at={}s",
            self.doors, self.now_s
        ));

        match &self.script.outcome {
            SeatOutcome::Ticket(TicketOutcome::Scanned(scanned)) => {
                format!("{} {}", if way == "in" { "inside" } else { "left" }, scanned.entries)
            }
            SeatOutcome::Rejected(Rejection::TicketRefused { reason, used }) => {
                let last = used.as_ref().map(gate_and_time);
                format!("{}{}", reason.into_str(), last.unwrap_or_default())
            }
            _ => reply,
        }
    }

    /// What the door list says about a ticket.
    fn listed(&self, name: &str) -> String {
        let sale = self.script.sale();
        let ticket = ticket_id(name);
        let state = sale.ticket_state(ticket, self.script.at).unwrap().into_str();
        let epoch = sale.ticket(ticket).unwrap().epoch;
        let last = sale.last_scan(ticket).as_ref().map(gate_and_time).unwrap_or_default();
        format!("{state} {epoch} {}{last}", sale.entries(ticket))
    }
}

fn gate_and_time(scan: &LastScan) -> String {
    let minutes = scan.at.since(START).0 / 60_000;
    format!(" {} {}:{:02}", scan.gate, minutes / 60, minutes % 60)
}

/// The seconds from midnight to a time such as `18:30`.
fn seconds(time: &str) -> u64 {
    time.split(':').fold(0, |sum, part| (sum + part.parse::<u64>().unwrap()) * 60)
}
