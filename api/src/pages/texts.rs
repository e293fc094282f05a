//! The words and formats of what a node writes itself: e-mails, printed tickets and HTML. They are
//! Fluent files beside the shop's, in `web/src/texts/{language}/`.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context as _, anyhow};
use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::money::{Decimal, Money};
use boxoffice_ledger::time::Timestamp;
use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource};

use super::Folder;
use crate::{days, zones};

/// The files that a node reads.
const FILES: [&str; 3] = ["mail.ftl", "pages.ftl", "wait.ftl"];

/// The variables of a text, which are strings or numbers: `args!(link, count = 2)`.
#[macro_export]
macro_rules! args {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($($name:ident $(= $value:expr)?),+) => {
        fluent_bundle::FluentArgs::from_iter([$((
            stringify!($name),
            fluent_bundle::FluentValue::from($crate::args!(@value $name $($value)?)),
        )),+])
    };
}

/// The content of each file `texts/{language}/{name}`, by its language.
pub fn translations(name: &str) -> BTreeMap<String, String> {
    let read = |path: Cow<'static, str>| {
        let (language, _) =
            path.strip_prefix("texts/")?.split_once('/').filter(|(_, file)| *file == name)?;
        Some((language.to_owned(), String::from_utf8_lossy(&Folder::get(&path)?.data).into_owned()))
    };
    Folder::iter().filter_map(read).collect()
}

/// The texts of one language. Clones share them.
#[derive(Clone)]
pub struct Texts(Arc<FluentBundle<FluentResource>>);

impl Texts {
    /// Parses the texts of a language, such as `de`.
    ///
    /// # Errors
    /// When the language lacks a file, or a file has a mistake.
    pub fn of(language: &str) -> anyhow::Result<Self> {
        let unknown = || {
            let known = Vec::from_iter(translations(FILES[0]).into_keys()).join(", ");
            format!("site.language = {language:?}: write one of {known}")
        };
        let tag = language.parse().ok().with_context(unknown)?;
        let mut bundle = FluentBundle::new_concurrent(vec![tag]);

        // Invisible marks around variables would become part of links.
        bundle.set_use_isolating(false);
        for file in FILES {
            let source = translations(file).remove(language).with_context(unknown)?;
            let path = format!("texts/{language}/{file}");
            let resource = FluentResource::try_new(source)
                .map_err(|(_, errors)| anyhow!("{path}: {errors:?}"))?;
            bundle.add_resource(resource).map_err(|errors| anyhow!("{path}: {errors:?}"))?;
        }
        Ok(Self(Arc::new(bundle)))
    }

    /// The BCP 47 tag.
    pub fn language(&self) -> String {
        self.0.locales.first().map(ToString::to_string).unwrap_or_default()
    }

    /// Whether there is a text with this name.
    pub fn has(&self, id: &str) -> bool {
        self.0.has_message(id)
    }

    /// A text without variables.
    pub fn get(&self, id: &str) -> String {
        self.format(id, &FluentArgs::new())
    }

    /// The text `name`, or `name.attribute`. If it or a variable is missing, a debug build panics,
    /// and a release shows its name.
    pub fn format(&self, id: &str, args: &FluentArgs<'_>) -> String {
        let pattern = match id.split_once('.') {
            Some((name, part)) => self
                .0
                .get_message(name)
                .and_then(|message| message.get_attribute(part))
                .map(|part| part.value()),
            None => self.0.get_message(id).and_then(|message| message.value()),
        };
        let mut errors = Vec::new();
        let text = pattern
            .map(|pattern| self.0.format_pattern(pattern, Some(args), &mut errors).into_owned());
        debug_assert!(
            text.is_some() && errors.is_empty(),
            "the text {id} is missing or incomplete: {errors:?}"
        );
        text.unwrap_or_else(|| id.to_owned())
    }

    /// Replaces the point in a number with the language's separator.
    pub fn decimal(&self, number: &str) -> String {
        number.replace('.', &self.get("decimal-separator"))
    }

    /// Such as `25.50 EUR`.
    pub fn money(&self, money: Money) -> String {
        self.format(
            "money",
            &args!(
                amount = self.decimal(&Decimal(money).to_string()),
                currency = money.currency.code()
            ),
        )
    }

    /// The date in an IANA time zone, such as `1 July 2027`.
    pub fn day(&self, at: Timestamp, zone: &str) -> String {
        self.date(zones::local(at, zone).date())
    }

    /// The same with weekday and time, such as `Thursday, 1 July 2027, 21:30`.
    pub fn moment(&self, at: Timestamp, zone: &str) -> String {
        let local = zones::local(at, zone);
        let [hour, minute] = [local.hour(), local.minute()].map(|number| format!("{number:02}"));
        self.format(
            "moment",
            &args!(
                weekday = local.weekday().to_monday_one_offset(),
                date = self.day(at, zone),
                hour,
                minute
            ),
        )
    }

    /// The same with the name of its zone, as every deadline needs it: `..., 21:30 CEST`.
    pub fn moment_with_zone(&self, at: Timestamp, zone: &str) -> String {
        let name = zones::local(at, zone).strftime("%Z").to_string();
        // A zone without an abbreviation has only its offset, such as `+04`.
        let name = if name.starts_with(['+', '-']) { format!("UTC{name}") } else { name };
        self.format("moment-with-zone", &args!(moment = self.moment(at, zone), zone = name))
    }

    /// The start of an event, and its last day if it has several:
    /// `Thursday, 1 July 2027, 14:00 – Sunday, 4 July 2027`. While the event waits for a new date,
    /// these are the old ones.
    pub fn span(&self, event: &Event, zone: &str) -> String {
        self.span_from(self.moment(event.starts_at, zone), event, zone)
    }

    /// The same with a start that the caller has written.
    pub fn span_from(&self, start: String, event: &Event, zone: &str) -> String {
        let Some(last) = days::last_of_several(event, zone) else { return start };
        let weekday = last.weekday().to_monday_one_offset();
        self.format("span", &args!(start, weekday, date = self.date(last)))
    }

    fn date(&self, date: jiff::civil::Date) -> String {
        self.format("day", &args!(day = date.day(), month = date.month(), year = date.year()))
    }

    /// The time of day in an IANA time zone, such as `21:30`.
    pub fn time(&self, at: Timestamp, zone: &str) -> String {
        let local = zones::local(at, zone);
        let [hour, minute] = [local.hour(), local.minute()].map(|number| format!("{number:02}"));
        self.format("time-of-day", &args!(hour, minute))
    }

    /// The name of a section or area. Only the default name of a standing area is translated.
    pub fn section(&self, name: &str) -> String {
        self.format("place-section", &args!(name))
    }

    /// What e-mails and tickets say about the seller.
    pub fn seller_lines(&self, site: &Site) -> Vec<String> {
        let seller: Vec<&str> =
            site.seller_name.iter().chain(&site.seller_address).map(String::as_str).collect();
        let seller = (!seller.is_empty()).then(|| seller.join(", "));
        let facts = [
            ("seller", &seller),
            ("seller-tax-id", &site.tax_id),
            ("seller-tax-note", &site.tax_note),
            ("seller-contact", &site.contact_email),
        ];
        facts
            .into_iter()
            .filter_map(|(id, fact)| Some(self.format(id, &args!(value = fact.as_ref()?))))
            .collect()
    }

    /// The title and the address of each legal page.
    pub fn legal_pages(&self, site: &Site) -> Vec<(String, String)> {
        let pages = [
            ("legal-terms", &site.terms_url),
            ("legal-privacy", &site.privacy_url),
            ("legal-notice", &site.legal_notice_url),
        ];
        pages.into_iter().filter_map(|(id, url)| Some((self.get(id), url.clone()?))).collect()
    }
}
