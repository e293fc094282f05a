//! `boxoffice check stripe`: tries the nodes' Stripe client with a test account.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context;
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_node::payments::stripe::{amounts::payable, checklist};
use boxoffice_node::process::{secret, stderr, telemetry};
use clap::Args;
use serde_json::{Value, json};

use crate::terminal::exit;
use crate::terminal::output::{Output, cell, table};

/// Arguments of `check stripe`.
#[derive(Args)]
pub struct StripeArgs {
    /// A file with a secret test key, sk_test_... or rk_test_... Any other key is refused.
    #[arg(long, value_name = "FILE")]
    key_file: PathBuf,
    /// The address of Stripe, or of a sandbox provider.
    #[arg(long, default_value = "https://api.stripe.com")]
    url: String,
    /// The currency of the test payments.
    #[arg(long, default_value = "EUR")]
    currency: String,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs the command.
///
/// # Errors
/// When the key is no test key, or Stripe refuses it or does not respond.
pub fn run(args: &StripeArgs) -> anyhow::Result<ExitCode> {
    let supported = Currency::parse(&args.currency.to_uppercase())
        .and_then(|currency| Some((currency, payable(currency)?.least)));
    let (currency, least) =
        supported.context("--currency: write a code that Stripe supports, such as EUR")?;

    // Without a known minimum, the amount must be enough in the weakest currency.
    let total = Money { amount: if least == 0 { 5_000_000 } else { 10 * least }, currency };
    // The client logs Stripe's reason for each refusal.
    telemetry::start(None);
    let results = crate::runtime(1)?.block_on(checklist::run(
        &args.url,
        &secret::read_text(&args.key_file)?,
        total,
    ));
    stderr::flush();
    let results = results?;
    let findings = results.iter().map(|(check, result)| match result {
        Ok(()) => json!({"verdict": "ok", "check": check, "detail": ""}),
        Err(error) => {
            let verdict = if *check == checklist::HAS_PAYPAL { "warn" } else { "fail" };
            json!({"verdict": verdict, "check": check, "detail": error.to_string()})
        }
    });
    if args.output == Output::Table {
        let rows: Vec<_> = findings
            .map(|found| ["verdict", "check", "detail"].map(|name| cell(&found[name])).to_vec())
            .collect();
        print!("{}", table(&["", "behaviour", ""], &rows));
        eprintln!(
            "note: the checkout page, webhooks and disputes were not tried: see the checklist in \
             docs/payments.md"
        );
    } else {
        args.output
            .print_json(&json!({"object": "list", "data": findings.collect::<Vec<Value>>()}));
    }
    Ok(if results.iter().all(|(check, result)| result.is_ok() || *check == checklist::HAS_PAYPAL) {
        ExitCode::SUCCESS
    } else {
        ExitCode::from(exit::VIOLATION)
    })
}
