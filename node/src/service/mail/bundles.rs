//! Reads what the e-mails about renewals, lent places and a seat on all dates need.

use boxoffice_api::backend::{BackendResult, Context, EventView};
use boxoffice_ledger::accounts::{Account, Notice, TransferStep};
use boxoffice_ledger::ids::{EventId, HoldId, TicketId};
use fluent_bundle::FluentArgs;

use crate::mail::{Email, bundles, notices};
use crate::service::Service;
use crate::service::base::context::{context_of_system, linearizable};
use crate::service::views::reservation_links::prices_until;
use crate::texts::{Texts, args};

impl Service {
    /// `None` if the reservation was sold or released meanwhile.
    pub(super) async fn renewal_email(
        &self,
        cx: Context,
        texts: &Texts,
        to: String,
        bundle: &EventView,
        id: HoldId,
    ) -> BackendResult<Option<Email>> {
        let event = bundle.event.id;
        let found = self.ask_event(linearizable(cx), event).open_reservation(event, id).await?;
        let plan = self.replicas.catalog.read().plan(bundle.event.plan).cloned();
        let Some((reservation, plan)) = found.value.zip(plan) else { return Ok(None) };
        let reservation = reservation.as_shown(&bundle.event);
        let deadline = reservation.payable_until(&bundle.event);

        let terms = self.ask_event(linearizable(cx), event).current_terms(event).await?.value.terms;
        let today = bundle.sale.iter().flat_map(|sale| sale.prices.iter());
        let prices = Vec::from_iter(today.enumerate().map(|(level, &price)| {
            let policy = terms.pricing.get(level);
            let timed = policy.map(|policy| prices_until(policy, self.clock(), deadline));
            timed.filter(|timed| !timed.is_empty()).unwrap_or(vec![(price, deadline)])
        }));
        let link = self.reservation_link(event, id);
        Ok(bundles::renewal(texts, to, bundle, &reservation, &plan, &prices, &link))
    }

    /// `None` if the places have come back meanwhile, or the house has no address.
    pub(super) async fn shortage_email(
        &self,
        date: EventId,
        bundle: EventId,
    ) -> BackendResult<Option<Email>> {
        let sale = self.newest_sale(linearizable(context_of_system()), date).await?;
        let date = EventView { sale, ..self.view_of_sale(date)? };
        let bundle = self.view_of_sale(bundle)?.event;
        let texts = self.languages.house();
        let to = self.house_address().await?;
        Ok(to.and_then(|to| bundles::shortage(texts, to, &date, &bundle, &self.base_url)))
    }

    /// It has a link in place of the tickets. `None` if the offer that it is about has changed.
    pub(super) async fn all_dates_email(
        &self,
        cx: Context,
        texts: &Texts,
        notice: &Notice,
        account: &Account,
        (id, step): (TicketId, TransferStep),
    ) -> BackendResult<Option<Email>> {
        let ticket =
            self.account_ledger(self.user_group(account.id))?.read().ticket(account.id, id);
        let bundle =
            ticket.as_ref().and_then(|ticket| self.event_view(ticket.bundle.as_ref()?.event));
        let Some((ticket, bundle)) = ticket.zip(bundle) else { return Ok(None) };
        let to = notice.to.clone().unwrap_or_else(|| account.email.to_string());
        let now = self.clock();
        let offer = ticket.offer.as_ref();

        let (text, mut args) = match step {
            TransferStep::Offered
                if let Some(offer) = offer.filter(|offer| offer.to == to && offer.until > now) =>
            {
                let link = self.offer_link(offer, bundle.event.id);
                ("all-offered", args!(link, sender = self.sender_of(texts, account, &ticket)?))
            }
            TransferStep::Offered => return Ok(None),
            TransferStep::OfferExpired => match offer.filter(|offer| offer.until <= now) {
                None => return Ok(None),
                Some(_) if notice.to.is_some() => ("all-offer-expired", FluentArgs::new()),
                Some(offer) => (
                    "all-own-offer-expired",
                    args!(receiver = notices::receiver(texts, account, &offer.to)),
                ),
            },
            TransferStep::OfferWithdrawn => ("all-offer-withdrawn", FluentArgs::new()),
            TransferStep::Given => ("all-given", FluentArgs::new()),
            TransferStep::Received => ("all-received", FluentArgs::new()),
            TransferStep::NewCodes => ("all-new-codes", FluentArgs::new()),
            TransferStep::NewCode => ("all-new-code", FluentArgs::new()),
        };
        if notice.to.is_none() {
            args.set("link", self.tickets_link(cx, account).await?);
        }
        let send_before = offer.filter(|_| step == TransferStep::Offered).map(|offer| offer.until);
        let email = bundles::all_dates(texts, to, &bundle, &ticket, text, args);
        Ok(Some(Email { send_before, ..email }))
    }
}
