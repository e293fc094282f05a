//! The money of each payment, once from the ledgers and once from the provider, for
//! `boxoffice check payments`.

use boxoffice_api::backend::{
    BackendResult, Context, Failure, Page, PaymentAmounts, PaymentRecord, PaymentRecords, Read,
};
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::orders::{Attempt, DisputeState, Order, Refund};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::states::AttemptState;
use boxoffice_macros::async_trait;
use futures::future::try_join_all;

use crate::payments::{NoResponse, ProviderPayment, ProviderStatus};
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::pages::bad_cursor;
use crate::service::base::replies::OrderBatch;

#[async_trait]
impl PaymentRecords for Service {
    async fn ledger_payments(
        &self,
        cx: Context,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<PaymentRecord>>> {
        let parse = |cursor: &str| {
            cursor
                .split_once('.')
                .and_then(|(event, order)| Some((event.parse().ok()?, order.parse().ok()?)))
        };
        let after: (EventId, OrderId) =
            cursor.map_or(Some((EventId(0), OrderId(0))), parse).ok_or_else(bad_cursor)?;
        let asked = self
            .counts
            .event_groups()
            .map(|group| self.ask(linearizable(cx), group).events_with_orders(after.0));
        let mut events: Vec<EventId> =
            try_join_all(asked).await?.into_iter().flat_map(|read| read.value).collect();
        events.sort_unstable();
        let mut page = Page { items: Vec::new(), next: None };
        'events: for event in events {
            let from = if event == after.0 { after.1 } else { OrderId(0) };
            let OrderBatch { currency, orders } = self
                .ask_event(cx, event)
                .orders_after(event, from, limit - page.items.len())
                .await?
                .value;
            for order in &orders {
                page.items.extend(
                    order.attempts.iter().map(|attempt| of_ledger(currency, order, attempt)),
                );
                if page.items.len() >= limit {
                    page.next = Some(format!("{event}.{}", order.id));
                    break 'events;
                }
            }
        }
        self.read(cx, &self.replicas.catalog, |_| page).await
    }

    async fn provider_payments(
        &self,
        cx: Context,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<PaymentRecord>>> {
        if !self.payments.takes_payments() {
            return Err(Failure::NoProvider);
        }
        if cursor.is_some_and(|cursor| !cursor.starts_with("pi_")) {
            return Err(bad_cursor());
        }

        let read = async {
            let listed = self.payments.provider.list(0, cursor).await?;
            let items =
                try_join_all(listed.payments.into_iter().map(|payment| self.of_provider(payment)))
                    .await?;
            Ok::<_, NoResponse>(Page { items, next: listed.next })
        };
        let Ok(Ok(page)) = tokio::time::timeout_at(cx.deadline.into(), read).await else {
            return Err(Failure::ProviderError);
        };
        self.read(cx, &self.replicas.catalog, |_| page).await
    }
}

impl Service {
    async fn of_provider(&self, payment: ProviderPayment) -> Result<PaymentRecord, NoResponse> {
        let mut amounts = match payment.status {
            ProviderStatus::Authorized { amount, .. } => {
                PaymentAmounts { reserved: amount, ..PaymentAmounts::default() }
            }
            ProviderStatus::Captured { amount, refunded, .. } => {
                PaymentAmounts { captured: amount, refunded, ..PaymentAmounts::default() }
            }
            _ => PaymentAmounts::default(),
        };
        if payment.is_disputed {
            let disputes = self.payments.provider.disputes(&payment.reference).await?;
            let total = |state| {
                disputes
                    .iter()
                    .filter(|dispute| dispute.state == state)
                    .map(|dispute| dispute.amount)
                    .sum()
            };
            amounts.disputed = total(DisputeState::Open);
            amounts.charged_back = total(DisputeState::Lost);
        }
        Ok(PaymentRecord {
            provider_id: payment.reference,
            order: payment.origin.order.to_string(),
            attempt: payment.origin.attempt.to_string(),
            currency: payment.total.currency.code().to_owned(),
            amounts,
            in_progress: false,
        })
    }
}

fn of_ledger(currency: Currency, order: &Order, attempt: &Attempt) -> PaymentRecord {
    let amounts = match attempt.state {
        AttemptState::Authorized => {
            PaymentAmounts { reserved: order.total, ..PaymentAmounts::default() }
        }
        AttemptState::Captured => PaymentAmounts {
            reserved: 0,
            captured: order.total,
            refunded: order.refunded,
            disputed: order.disputed(DisputeState::Open),
            charged_back: order.disputed(DisputeState::Lost),
        },
        _ => PaymentAmounts::default(),
    };
    PaymentRecord {
        provider_id: attempt.reference.to_string(),
        order: order.id.to_string(),
        attempt: attempt.id.to_string(),
        currency: currency.code().to_owned(),
        amounts,
        in_progress: attempt.is_open() || order.refunds.iter().any(Refund::is_unsent),
    }
}
