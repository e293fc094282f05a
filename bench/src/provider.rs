//! A client of the sandbox provider, in place of Stripe.js and of the buyer at their bank.

use std::time::Duration;

use anyhow::{Context, ensure};
use boxoffice_cluster_config::payment::{Payment, ProviderKind};

use crate::http::connection::{Connection, text_field};
use crate::setup::host_and_port;

const TIMEOUT: Duration = Duration::from_secs(60);

pub struct Sandbox {
    /// `host:port`.
    pub address: String,
}

impl Sandbox {
    /// # Errors
    /// When the cluster has another provider.
    pub fn of(payment: &Payment) -> anyhow::Result<Self> {
        ensure!(
            payment.provider == ProviderKind::Sandbox,
            "simulated buyers need a cluster with payment.provider = \"sandbox\""
        );
        Ok(Self { address: host_and_port(payment.base_url.as_deref().unwrap_or_default())? })
    }

    /// A confirmation token. Each number is another card.
    pub async fn token(&self, card: u32, asks_bank: bool) -> anyhow::Result<String> {
        let form = format!(
            "key=pk_test_sandbox&payment_method_data[card][number]=99990{}{card:010}",
            if asks_bank { 3 } else { 0 }
        );
        self.post("/v1/confirmation_tokens", &form, 200).await?.context("the token has no id")
    }

    /// Confirms a payment on the bank's page with this URL.
    pub async fn accept(&self, url: &str) -> anyhow::Result<()> {
        self.post(
            &url[url.find("/sandbox/").context("not a page of the sandbox")?..],
            "decision=accept",
            303,
        )
        .await
        .map(drop)
    }

    async fn post(&self, path: &str, form: &str, status: u16) -> anyhow::Result<Option<String>> {
        let request = format!(
            "POST {path} HTTP/1.1\r\nHost: sandbox\r\nConnection: close\r\n\
             Content-Length: {}\r\n\r\n{form}",
            form.len()
        );
        let id = |body: &[u8]| text_field(body, "id").map(str::to_owned);
        Connection::new(self.address.clone()).send(request.as_bytes(), status, TIMEOUT, id).await
    }
}
