//! The steps of the workers in `node/src/service/payments`. Each reads the ledger, calls the
//! provider, and sends the result, which may arrive late, twice or never.

use boxoffice_ledger::ids::{OrderId, RefundId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::{INSUFFICIENT_FUNDS, OpenAttempt, Order, Refund};
use boxoffice_ledger::states::{AttemptState, RefundState};

use super::checks::{self, Broken, Checked, require};
use super::provider::Payment;
use super::theatre::Theatre;
use crate::dates::{BUNDLES, Date, event_of};
use crate::render::{self, attempt_name, order_name, refund_name};
use crate::script::user_id;

#[derive(Clone, Copy, PartialEq)]
pub enum Luck {
    Good,
    /// The provider says no.
    Refused,
    /// The provider has not decided a payment yet.
    Undecided,
    /// The step's last message does not arrive, unless it is repeated.
    Delayed,
}

impl Theatre {
    pub fn work(&mut self, id: OrderId, luck: Luck) -> Checked {
        let Some(date) = self.dates.date_of(id) else { return Ok(()) };
        let order = self.order(id);
        let ledger = self.dates.ledger(date);
        let open = order
            .attempts
            .iter()
            .find_map(|attempt| ledger.open_attempt(event_of(date), id, attempt.id));
        let unsent = [ledger.open_refunds(usize::MAX), ledger.unfunded_refunds()];
        let unsent = unsent.into_iter().flatten().find(|open| open.order == id);

        if let Some(open) = open {
            let line = if open.attempt.is_live() {
                self.authorize(&open, luck)
            } else {
                self.capture_or_cancel(&open, luck)
            };
            self.send(id, Some(line), luck)
        } else if self.dates.open_exchange(date, id).is_some() {
            self.send(id, Some(format!("replace {}", order_name(id))), Luck::Good)?;
            self.send(id, Some(format!("replaced {}", order_name(id))), luck)
        } else if let Some(open) = unsent {
            self.send_refund(id, open.refund.id, luck)
        } else {
            self.report_news(id, luck)
        }
    }

    pub fn repeat(&mut self, order: OrderId, age: usize) -> Checked {
        let line = self.messages.get(&order).and_then(|all| all.iter().nth_back(age)).cloned();
        line.map_or(Ok(()), |line| self.run(self.dates.date_of(order).unwrap(), &line))
    }

    pub fn report_dispute(&mut self, order: OrderId) -> Checked {
        let line = self.provider.payments.get(&order).and_then(|one| one.dispute_report(order));
        self.send(order, line, Luck::Good)
    }

    /// The provider turns out to have the return of a date that a restore has lost. It is for the
    /// tickets whose part the ledger has not sent since.
    pub fn find_lost_return(&mut self, id: OrderId, date: Date) -> Checked {
        let Some(payment) = self.provider.payments.get(&id) else { return Ok(()) };
        let order = self.order(id);
        let terms = self.dates.sale(self.dates.date_of(id).unwrap()).bundle().unwrap();
        // Anything else would have changed the amount of that return.
        let is_plain = |one: &Refund| one.returned.is_some() && one.state != RefundState::Failed;
        let is_known = !payment.has_news && order.captured().is_some();
        if !is_known || payment.dispute.is_some() || !order.refunds.iter().all(is_plain) {
            return Ok(());
        }

        let mut amount = 0;
        let mut parts = Vec::new();
        for (ordinal, ticket) in order.tickets.iter().enumerate() {
            let sent = order.refunds.iter().filter(|one| one.is_at_provider());
            let sent = sent.filter_map(|one| one.returned.as_deref());
            let dates = sent
                .fold(terms.date_set(&[event_of(date)]), |rest, one| rest - one.dates_of(ordinal));
            amount += terms.value_of_parts(ticket.price, dates);
            parts.push(if dates.is_empty() { "-".into() } else { date.to_string() });
        }
        if amount == 0 {
            return Ok(());
        }
        let payment = self.provider.payments.get_mut(&id).unwrap();
        let name = format!("r{}", 9000 + payment.refunds.len());
        payment.refund(name, amount, Vec::new(), format!("@{}", parts.join("/")));
        self.report_news(id, Luck::Good)
    }

    /// Works until nothing is left to do, and checks what must hold then.
    pub fn settle(&mut self) -> Checked {
        self.provider.is_balance_empty = false;
        for _ in 0..50 {
            let lines = self.history.len();
            self.provider.payments.values_mut().for_each(Payment::settle);
            BUNDLES.into_iter().try_for_each(|bundle| self.work_on_bundle(bundle))?;
            for date in self.dates.created() {
                if self.dates.ledger(date).refund_backlog().contains(&event_of(date)) {
                    self.run(date, "refundnext")?;
                }
                let expiry = self.dates.sale(date).next_reservation_expiry();
                if expiry.is_some_and(|at| at <= self.dates.now()) {
                    self.run(date, "expire")?;
                }
                let orders: Vec<_> = self.dates.sale(date).orders().map(|order| order.id).collect();
                orders.into_iter().try_for_each(|order| self.work(order, Luck::Good))?;
            }
            if self.history.len() == lines {
                return checks::when_settled(self);
            }
        }
        Err(Broken { promise: "the workers finish", detail: "they repeat a step".into() })
    }

    pub fn reprice(&mut self, date: Date) -> Checked {
        let now = self.dates.now();
        let due = self.dates.sale(date).due_steps(now, self.dates.ledger(date).feature_level());
        let levels: Vec<_> = due.filter(|due| due.at <= now).map(|due| due.level.0).collect();
        levels.into_iter().try_for_each(|level| self.run(date, &format!("reprice {level}")))
    }

    pub fn archive(&mut self, date: Date) -> Checked {
        let cursors = self.dates.ledger(date).outbox().cursors();
        let acks: Vec<_> = cursors.map(|one| format!("{}={}", one.target, one.last)).collect();
        self.run(date, &format!("ack {}", acks.join(" ")))?;
        self.run(date, "archive")
    }

    /// All buyers share one card. The third pays with PayPal where she can.
    fn authorize(&mut self, open: &OpenAttempt, luck: Luck) -> String {
        let id = open.attempt.id;
        let names = names(open);
        let is_declined = luck == Luck::Refused && !self.provider.authorized.contains(&id);
        if is_declined || self.provider.ended.contains(&id) {
            self.provider.ended.insert(id);
            return format!("fail {names}");
        }
        match (luck, id.0 % 3) {
            (Luck::Undecided, 0) => format!("postponed {names}"),
            (Luck::Undecided, 1) => format!("unknown {names}"),
            (Luck::Undecided, _) => format!("note {names} ref=pi url=bank"),
            _ => {
                self.provider.authorized.insert(id);
                let is_paypal = open.user == user_id(3) && !self.is_at_first_level();
                let tender = if is_paypal { " by=paypal" } else { "" };
                format!("confirm {names} {} ref=pi card=7{tender}", open.total)
            }
        }
    }

    fn capture_or_cancel(&mut self, open: &OpenAttempt, luck: Luck) -> String {
        let provider = &mut self.provider;
        let is_captured = open.attempt.state == AttemptState::Authorized
            && provider.payments.contains_key(&open.order);
        let verb = if is_captured {
            "captured"
        } else if open.must_cancel
            || luck == Luck::Refused
            || provider.ended.contains(&open.attempt.id)
        {
            provider.ended.insert(open.attempt.id);
            if open.must_cancel { "voided" } else { "nocapture" }
        } else {
            provider
                .payments
                .insert(open.order, Payment { amount: open.total, ..Payment::default() });
            "captured"
        };
        format!("{verb} {}", names(open))
    }

    fn send_refund(&mut self, order: OrderId, id: RefundId, luck: Luck) -> Checked {
        self.send(order, self.provider.payments[&order].refund_report(order), Luck::Good)?;
        let refund = self.order(order).refund(id).unwrap().clone();
        if !refund.is_unsent() {
            return Ok(());
        }

        let is_disputed = self.order(order).is_disputed();
        let parts = render::parts(self.dates.sale(self.dates.date_of(order).unwrap()), &refund);
        let name = name_in_lines(self.order(order), id);
        let number = refund.present_try();
        let is_numbered = !self.is_at_first_level();
        let lacks_funds = self.provider.is_balance_empty && is_numbered;
        let payment = self.provider.payments.get_mut(&order).unwrap();
        let amount = refund.amount;
        let mut tries =
            payment.refunds.iter().filter(|one| one.name.split('~').next() == Some(&name));
        let is_new = tries.all(|one| one.state == RefundState::Failed && one.lacks_funds);
        require!(
            is_new && amount <= payment.left(),
            "a refund is sent once, and fits the payment",
            "{name} of {amount}"
        );

        // Without funds, the provider refuses a try, fails it, or holds it.
        let way = (amount / 100 + u64::from(number)) % 3;
        let refusal = match self.provider.refused.get(&(id, number)) {
            Some(code) => Some(*code),
            None if luck == Luck::Refused || is_disputed || payment.is_withdrawn() => Some("no"),
            None => (lacks_funds && way == 0).then_some(INSUFFICIENT_FUNDS),
        };
        let line = if let Some(code) = refusal {
            self.provider.refused.insert((id, number), code);
            let of_try = if is_numbered { format!(" try={number} code={code}") } else { "".into() };
            Some(format!("norefund {} {name} amount={amount}{of_try}", order_name(order)))
        } else {
            let name = if is_numbered { format!("{name}~{number}") } else { name };
            payment.refund(name, amount, refund.tickets, parts);
            let sent = payment.refunds.last_mut().unwrap();
            sent.lacks_funds = lacks_funds;
            if lacks_funds && way == 1 {
                sent.state = RefundState::Failed;
            }
            payment.refund_report(order)
        };
        self.send(order, line, luck)
    }

    fn report_news(&mut self, order: OrderId, luck: Luck) -> Checked {
        let Some(payment) = self.provider.payments.get_mut(&order).filter(|one| one.has_news)
        else {
            return Ok(());
        };
        payment.has_news = luck == Luck::Delayed;
        let reports = [payment.refund_report(order), payment.dispute_report(order)];
        reports.into_iter().try_for_each(|line| self.send(order, line, luck))
    }

    fn send(&mut self, order: OrderId, line: Option<String>, luck: Luck) -> Checked {
        let Some(line) = line else { return Ok(()) };
        self.messages.entry(order).or_default().push(line);
        if luck == Luck::Delayed { Ok(()) } else { self.repeat(order, 0) }
    }
}

fn names(open: &OpenAttempt) -> String {
    format!("{} {}", order_name(open.order), attempt_name(open.attempt.id))
}

fn name_in_lines(order: &Order, id: RefundId) -> String {
    match refund_name(id) {
        _ if id.made_at_ms() == 0 => format!("k{}", id.0),
        _ if id.made_at_ms() > 1 => {
            format!("n{}", order.refunds.iter().position(|one| one.id == id).unwrap() + 1)
        }
        name if name.starts_with("event") => "event".into(),
        name => name.replace("/o", ""),
    }
}
