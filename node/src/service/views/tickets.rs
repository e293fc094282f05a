//! Tickets as their holders get them: with their states and codes, and drawn for pages and e-mails.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, Context, EventView, Failure, Freshness, TicketFormat, TicketView,
};
use boxoffice_api::bugs;
use boxoffice_ledger::accounts::Account;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::limits::ORDER_TICKETS_MAX;
use boxoffice_ledger::model::plan::Plan;
use boxoffice_ledger::model::tickets::{TicketRecord, TicketState};
use boxoffice_tls::wallet::Signer;
use bytes::Bytes;

use crate::mail::{MailedTicket, notices, strangers};
use crate::process::blocking::in_background;
use crate::service::Service;
use crate::service::base::context::with_half_the_time;
use crate::service::base::groups::by_group;
use crate::service::base::replies::TicketEpoch;
use crate::texts::Texts;
use crate::tickets::pass::Pass;
use crate::tickets::{Printed, Symbol, pdf, svg, wallet};

/// Maximum number of codes in an e-mail: those of the largest order.
pub const MAILED_TICKETS_MAX: usize = ORDER_TICKETS_MAX as usize;

impl Service {
    /// Tickets with their events, and with their current states in the events' groups. Where no
    /// replica responds, a ticket has the state that its owner's group knows.
    pub async fn ticket_views(
        &self,
        cx: Context,
        tickets: Vec<TicketRecord>,
        pending: bool,
    ) -> Vec<TicketView> {
        self.try_ticket_views(Context { freshness: Freshness::Local, ..cx }, tickets, pending)
            .await
            .0
    }

    /// The same with the requested freshness. Also returns why a group did not respond.
    pub async fn try_ticket_views(
        &self,
        cx: Context,
        tickets: Vec<TicketRecord>,
        pending: bool,
    ) -> (Vec<TicketView>, Option<Failure>) {
        let cx = with_half_the_time(cx);
        let now = self.clock();
        let valid = tickets.iter().filter(|ticket| admits(ticket.state(now))).map(|ticket| {
            TicketEpoch { event: ticket.event, ticket: ticket.id, epoch: ticket.epoch }
        });
        let asked = by_group(valid, |ticket| self.event_group(ticket.event)).into_iter().map(
            |(group, tickets)| async move {
                (self.ask(cx, group).ticket_states(tickets.clone()).await, tickets)
            },
        );
        let mut states = BTreeMap::new();
        let mut failure = None;
        for (read, tickets) in futures::future::join_all(asked).await {
            match read {
                Ok(read) => states.extend(tickets.iter().map(|known| known.ticket).zip(read.value)),
                Err(error) => failure = Some(error),
            }
        }
        // A group that did not respond has given no states, and is not waited for again.
        let admitting = tickets
            .iter()
            .filter(|ticket| states.get(&ticket.id).is_some_and(|state| state.is_none_or(admits)));
        let gates = self.gates_of_sections(cx, admitting.map(section_of).collect()).await;
        let view = |ticket: TicketRecord| {
            let state =
                states.get(&ticket.id).copied().flatten().unwrap_or_else(|| ticket.state(now));
            TicketView {
                event: self.event_view(ticket.event),
                bundle: self.bundle_of_ticket(&ticket),
                shows_bundle_order: false,
                is_received: false,
                gates: gates
                    .get(&section_of(&ticket))
                    .filter(|_| admits(state))
                    .cloned()
                    .unwrap_or_default(),
                ticket,
                pending,
                state,
                code: None,
                name: None,
                receipt: None,
                has_wallet_file: false,
            }
        };
        (tickets.into_iter().map(view).collect(), failure)
    }

    /// The gates that tickets in these sections name. A ticket is of use without them, so a group
    /// that does not respond is left out.
    async fn gates_of_sections(
        &self,
        cx: Context,
        sections: BTreeSet<(EventId, String)>,
    ) -> BTreeMap<(EventId, String), Vec<String>> {
        let cx = Context { freshness: Freshness::Local, ..cx };
        let asked = by_group(sections, |(event, _)| self.event_group(*event)).into_iter().map(
            |(group, sections)| async move {
                let read = self.ask(cx, group).ticket_gates(sections.clone()).await;
                sections.into_iter().zip(read.map(|read| read.value).unwrap_or_default())
            },
        );
        futures::future::join_all(asked).await.into_iter().flatten().collect()
    }

    /// The bundle for which a date has issued this ticket.
    pub(super) fn bundle_of_ticket(&self, ticket: &TicketRecord) -> Option<Arc<Event>> {
        let origin = ticket.bundle.as_ref()?;
        self.replicas.catalog.read().shared_event(origin.event)
    }

    /// Adds the code, if the ticket admits. Only its owner may see the result. A bundle's own
    /// ticket gets none, and so no drawing or wallet file either.
    pub fn with_code(&self, mut view: TicketView) -> TicketView {
        if let Some(EventView { event, .. }) = view.event.as_ref().filter(|_| admits(view.state))
            && event.bundle().is_none()
        {
            view.code = Some(self.keyring.sign(&Pass::of(&view.ticket, event.doors())));
            view.has_wallet_file = self.wallet_signer().is_some();
        }
        view
    }

    /// Adds the receipt numbers. A ticket is of use without its number, so a group that does not
    /// respond is left out.
    async fn with_receipts(&self, cx: Context, mut views: Vec<TicketView>) -> Vec<TicketView> {
        let cx = with_half_the_time(cx);
        for view in &mut views {
            view.receipt = view.ticket.bundle.as_ref().map(|origin| origin.receipt);
        }
        // A replica may not have an order yet whose tickets were just delivered.
        for freshness in [Freshness::Local, Freshness::Linearizable] {
            let lacking = views.iter().filter(|view| view.receipt.is_none());
            let orders =
                BTreeSet::from_iter(lacking.map(|view| (view.ticket.event, view.ticket.order)));
            for (group, orders) in by_group(orders, |(event, _)| self.event_group(*event)) {
                let read = self.ask(Context { freshness, ..cx }, group).orders_in_memory(orders);
                for (_, order) in read.await.map(|read| read.value).unwrap_or_default() {
                    for view in views.iter_mut().filter(|view| view.ticket.order == order.id) {
                        view.receipt = order.receipt.issued();
                    }
                }
            }
        }
        views
    }

    /// `None` unless this node has a valid certificate for wallet files.
    pub fn wallet_signer(&self) -> Option<Arc<Signer>> {
        self.wallet.as_ref()?.signer(boxoffice_tls::now_s())
    }

    /// Draws tickets of one plan, which must have their codes. Only a PDF has more than the first.
    pub async fn draw(
        &self,
        cx: Context,
        texts: &Texts,
        views: Vec<TicketView>,
        format: TicketFormat,
    ) -> BackendResult<Bytes> {
        let views = match format {
            TicketFormat::Svg => views,
            TicketFormat::Pdf | TicketFormat::Wallet => self.with_receipts(cx, views).await,
        };
        let event = views.first().and_then(|view| view.event.as_ref());
        let event = &event.ok_or(Failure::NotFound("ticket"))?.event;
        let id = event.id;
        let plan = Arc::clone(self.find_layout(cx, event.plan).await?.plan());
        let site = self.site();
        let brand = self.brand();
        let texts = texts.clone();
        let signer = self.wallet_signer();
        let drawn = tokio::task::spawn_blocking(move || {
            let symbols = views.iter().map(|view| Symbol::of(view.code.as_ref()?));
            let symbols: Vec<Symbol> = symbols.collect::<Option<_>>()?;
            let print = |(view, symbol)| Printed::of(&texts, view, &plan, symbol);
            let tickets: Vec<_> = views.iter().zip(&symbols).map(print).collect::<Option<_>>()?;
            match format {
                TicketFormat::Svg => svg::draw(tickets.first()?).map(String::into_bytes),
                TicketFormat::Wallet => {
                    let code = views.first()?.code.as_deref()?;
                    let now_s = boxoffice_tls::now_s();
                    wallet::write(tickets.first()?, code, &site, &brand, signer.as_deref()?, now_s)
                }
                TicketFormat::Pdf => pdf::draw(&tickets, &site, &brand),
            }
        });
        let drawn = bugs::joined(drawn).await?.map(Bytes::from);
        drawn.ok_or_else(|| bugs::internal(format_args!("failed to render a ticket of {id}")))
    }

    /// The tickets of these orders that admit, with their codes and pages. Browsers may delete the
    /// shop's copy before the event.
    pub async fn mailed_orders(
        &self,
        cx: Context,
        holder: &Account,
        orders: &[OrderId],
    ) -> BackendResult<Vec<MailedTicket>> {
        let tickets: Vec<TicketRecord> = {
            let accounts = self.account_ledger(self.user_group(holder.id))?.read();
            orders.iter().flat_map(|order| accounts.tickets_in(holder.id, *order)).collect()
        };
        self.draw_for_mail(cx, holder, tickets).await
    }

    /// The body of an e-mail to a [stranger](strangers::is_stranger) has no names. The attached
    /// pages keep them, because the door may check them.
    pub async fn draw_for_mail(
        &self,
        cx: Context,
        holder: &Account,
        tickets: Vec<TicketRecord>,
    ) -> BackendResult<Vec<MailedTicket>> {
        let accounts = self.account_ledger(self.user_group(holder.id))?;
        let is_stranger = strangers::is_stranger(&accounts.read(), holder);
        let site = self.site();
        let brand = self.brand();
        let texts = self.languages.of(holder.language).clone();
        let views = self.ticket_views(cx, tickets, false).await;
        let views = self.with_receipts(cx, views).await;
        let views = self.views_with_plans(self.with_names(cx, views).await);
        let drawn = in_background(move || {
            views
                .into_iter()
                .filter_map(|(view, plan)| notices::mailed(&texts, view, &*plan?, &site, &brand))
                .map(|ticket| MailedTicket { name: ticket.name.filter(|_| !is_stranger), ..ticket })
                .collect()
        });
        drawn.await
    }

    /// The first [`MAILED_TICKETS_MAX`] tickets that have a code, each with the plan of its event.
    pub fn views_with_plans(
        &self,
        tickets: Vec<TicketView>,
    ) -> Vec<(TicketView, Option<Arc<Plan>>)> {
        let with_plan = |view: TicketView| {
            let catalog = self.replicas.catalog.read();
            let plan = view
                .event
                .as_ref()
                .and_then(|event| catalog.plan(event.event.plan))
                .map(|index| Arc::clone(index.plan()));
            (view, plan)
        };
        let views = tickets.into_iter().map(|view| self.with_code(view));
        views.filter(|view| view.code.is_some()).take(MAILED_TICKETS_MAX).map(with_plan).collect()
    }
}

fn section_of(ticket: &TicketRecord) -> (EventId, String) {
    (ticket.event, ticket.section.clone())
}

pub fn admits(state: TicketState) -> bool {
    matches!(state, TicketState::Issued | TicketState::CheckedIn | TicketState::CheckedOut)
}
