//! Turns an e-mail into a message as RFC 5322 defines it.

use anyhow::Context as _;
use boxoffice_cluster_config::mail::Mail;
use boxoffice_cluster_config::site::Site;
use lettre::Address;
use lettre::address::Envelope;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, Mailbox, Message, MultiPart, SinglePart};

use super::{Email, Refusal, RenderedEmail, SendError, html};
use crate::new_id;
use crate::texts::{Languages, Texts, args};

/// The longest line of a message, in bytes.
const LINE_BYTES_MAX: usize = 998;

/// The sender of all e-mails.
pub struct Sender {
    from: Mailbox,
    reply_to: Option<Mailbox>,
    site: Site,
    languages: Languages,
}

impl Sender {
    /// # Errors
    /// When `from`, `reply_to` or the language is not valid.
    pub fn new(config: &Mail, site: &Site) -> anyhow::Result<Self> {
        let from = mailbox("from", config.from.as_deref().unwrap_or("boxoffice@localhost"))?;
        let reply_to =
            config.reply_to.as_deref().map(|text| mailbox("reply_to", text)).transpose()?;
        Ok(Self { from, reply_to, site: site.clone(), languages: Languages::load(&site.language)? })
    }

    pub fn address(&self) -> &Address {
        &self.from.email
    }

    pub fn render(&self, email: &Email) -> Result<RenderedEmail, SendError> {
        let to = recipient(email)?;
        let message = self.message(&to, email, false)?.into();
        Ok(RenderedEmail {
            to: to.to_string(),
            message,
            is_urgent: Some(email.is_urgent),
            send_before: email.send_before,
        })
    }

    /// The complete message. `allows_8bit` says whether its text may have bytes that are not ASCII.
    pub fn message(
        &self,
        to: &Address,
        email: &Email,
        allows_8bit: bool,
    ) -> Result<Vec<u8>, SendError> {
        let mut message = Message::builder()
            .envelope(
                Envelope::new(Some(self.address().clone()), vec![to.clone()])
                    .map_err(undeliverable)?,
            )
            .from(self.named_for(email))
            .to(to.clone().into())
            .subject(header_text(&email.subject))
            .message_id(Some(format!(
                "<{}@{}>",
                &fingerprint(email).to_hex()[..32],
                self.address().domain()
            )))
            .raw_header(HeaderValue::new(
                HeaderName::new_from_ascii_str("Auto-Submitted"),
                "auto-generated".into(),
            ));
        if let Some(reply_to) = &self.reply_to {
            message = message.reply_to(reply_to.clone());
        }

        let text = SinglePart::builder()
            .header(ContentType::TEXT_PLAIN)
            .body(body(&self.text(email), allows_8bit));
        let forms = MultiPart::alternative().singlepart(text).multipart(self.html(email)?);
        Ok(message
            .multipart(with_attachments(self.languages.of(email.language), forms, email)?)
            .map_err(undeliverable)?
            .formatted())
    }

    /// The sender, with the house's name unless `mail.from` has one.
    fn named_for(&self, email: &Email) -> Mailbox {
        let site = email.letterhead.brand.site(&self.site);
        let name = self.from.name.clone().or(site.is_named().then(|| header_text(&site.name)));
        Mailbox::new(name, self.address().clone())
    }

    /// The plain text and the names on its tickets. The signature has the seller and legal pages.
    fn text(&self, email: &Email) -> String {
        let texts = self.languages.of(email.language);
        let mut lines = texts.seller_lines(&self.site);
        lines.extend(
            texts.legal_pages(&self.site).iter().map(|(title, url)| format!("{title}: {url}")),
        );

        let mut text = email.text.clone();
        let named = email.tickets.iter().filter_map(|ticket| {
            let name = ticket.name.as_ref()?;
            Some(format!("{}: {name}\n", ticket.place))
        });
        let names: String = named.collect();
        if !names.is_empty() {
            text = format!("{}\n\n{names}", text.trim_end());
        }
        if lines.is_empty() {
            text
        } else {
            format!("{}\n\n-- \n{}\n", text.trim_end(), lines.join("\n"))
        }
    }

    /// The HTML form, with the codes of its tickets and the logo as inline images.
    fn html(&self, email: &Email) -> Result<MultiPart, SendError> {
        let codes = email.tickets.iter().map(|ticket| &ticket.png[..]);
        let logo = email.letterhead.logo.as_ref().map(|logo| &logo.png[..]);
        let images: Vec<&[u8]> = codes.chain(logo).collect();
        let ids: Vec<String> = images
            .iter()
            .map(|_| format!("{:032x}@{}", new_id::entropy(), self.address().domain()))
            .collect();
        let html = SinglePart::builder().header(ContentType::TEXT_HTML);
        let mut parts = MultiPart::related().singlepart(html.body(base64(
            html::render(self.languages.of(email.language), &self.site, email, &ids).as_bytes(),
        )));
        for (png, id) in images.into_iter().zip(ids) {
            parts = parts.singlepart(
                Attachment::new_inline(id)
                    .body(base64(png), ContentType::parse("image/png").map_err(undeliverable)?),
            );
        }
        Ok(parts)
    }
}

/// The unique part of the `Message-ID`. Receivers drop a message whose id they know, so a retry
/// that says something else needs another one (RFC 5322, 3.6.4). The letterhead does not count.
fn fingerprint(email: &Email) -> blake3::Hash {
    let tickets = email.tickets.iter().flat_map(|ticket| {
        let name = ticket.name.as_deref().unwrap_or_default();
        [ticket.when_and_where.as_bytes(), ticket.place.as_bytes(), name.as_bytes(), &ticket.png]
    });
    let mut hasher = blake3::Hasher::new();
    hasher.update(&email.id.to_le_bytes());
    for part in
        [&email.to, &email.subject, &email.text].map(String::as_bytes).into_iter().chain(tickets)
    {
        hasher.update(&(part.len() as u64).to_le_bytes()).update(part);
    }
    hasher.finalize()
}

/// Attaches the pages of an e-mail's tickets. Each is a file, so that buyers can pass them on one
/// by one.
fn with_attachments(
    texts: &Texts,
    forms: MultiPart,
    email: &Email,
) -> Result<MultiPart, SendError> {
    if email.tickets.is_empty() {
        return Ok(forms);
    }
    let mut parts = MultiPart::mixed().multipart(forms);
    for (at, ticket) in email.tickets.iter().enumerate() {
        let kind = ContentType::parse("application/pdf").map_err(undeliverable)?;
        parts = parts.singlepart(
            Attachment::new(texts.format("ticket-file", &args!(number = at + 1)))
                .body(base64(&ticket.pdf), kind),
        );
    }
    Ok(parts)
}

/// The address of an e-mail's recipient, as mail servers need it.
pub fn recipient(email: &Email) -> Result<Address, SendError> {
    let address = email.to.parse().ok().and_then(|address| with_ascii_domain(&address));
    address.ok_or_else(|| undeliverable("the recipient's address is not valid"))
}

pub fn undeliverable(why: impl std::fmt::Display) -> SendError {
    SendError::Refused(why.to_string(), Refusal::Undeliverable)
}

fn mailbox(setting: &str, text: &str) -> anyhow::Result<Mailbox> {
    let parsed = text
        .parse::<Mailbox>()
        .ok()
        .and_then(|mailbox| Some(Mailbox::new(mailbox.name, with_ascii_domain(&mailbox.email)?)));
    parsed.with_context(|| {
        format!(
            "mail.{setting} = {text:?}: write name@host, or Name <name@host>; put a name with a \
             comma in quotes"
        )
    })
}

/// The address with its domain in punycode, which every mail server understands.
fn with_ascii_domain(address: &Address) -> Option<Address> {
    Address::new(address.user(), idna::domain_to_ascii(address.domain()).ok()?).ok()
}

fn base64(bytes: &[u8]) -> Body {
    Body::new_with_encoding(bytes.to_vec(), ContentTransferEncoding::Base64)
        .unwrap_or_else(Body::new)
}

/// The text is encoded only if it must be. An encoding splits long lines, and people copy links
/// from the files of a development cluster.
fn body(text: &str, allows_8bit: bool) -> Body {
    let is_plain = |line: &str| {
        line.len() <= LINE_BYTES_MAX
            && !line.contains(['\r', '\0'])
            && (allows_8bit || line.is_ascii())
    };
    if !text.split('\n').all(is_plain) {
        return Body::new(text.to_owned());
    }
    let encoding = if text.is_ascii() {
        ContentTransferEncoding::SevenBit
    } else {
        ContentTransferEncoding::EightBit
    };
    Body::dangerous_pre_encoded(text.replace('\n', "\r\n").into_bytes(), encoding)
}

/// Keeps users' text from being read as more than text. Mail programs decode whatever looks like an
/// encoded word (RFC 2047), so a word joiner, which has no width, breaks its start.
fn header_text(text: &str) -> String {
    text.replace(char::is_control, " ").replace("=?", "=\u{2060}?")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(config: &Mail, to: &str, subject: &str, text: &str) -> Result<String, SendError> {
        let email = Email::new(to.into(), subject, text.into());
        Ok(String::from_utf8(Sender::new(config, &Site::default()).unwrap().message(
            &recipient(&email)?,
            &email,
            false,
        )?)
        .unwrap())
    }

    #[test]
    fn both_forms_name_the_seller() {
        let site = Site {
            seller_name: Some("Arena Ltd".into()),
            tax_note: Some("Exempt from VAT.".into()),
            legal_notice_url: Some("https://x/legal".into()),
            ..Site::default()
        };
        let email = Email::new("a@b".into(), "x", String::new());
        for (language, seller) in [("en", "Seller: Arena Ltd"), ("de", "Verk\u{e4}ufer: Arena Ltd")]
        {
            let sender =
                Sender::new(&Mail::default(), &Site { language: language.into(), ..site.clone() })
                    .unwrap();
            let html = html::render(sender.languages.house(), &sender.site, &email, &[]);
            assert!(html.contains(&format!("<html lang=\"{language}\">")));
            for form in [sender.text(&email), html] {
                assert!(form.contains(seller) && form.contains("https://x/legal"), "{form}");
                assert!(form.contains("Exempt from VAT."), "{form}");
            }
        }
    }

    #[test]
    fn only_a_retry_with_the_same_content_has_the_same_message_id() {
        let sender = Sender::new(&Mail::default(), &Site::default()).unwrap();
        let id_of = |email: &Email| {
            let message = sender.message(&recipient(email).unwrap(), email, false).unwrap();
            let message = String::from_utf8(message).unwrap();
            message.lines().find(|line| line.starts_with("Message-ID: <")).unwrap().to_owned()
        };
        let new = || Email::new("a@b".into(), "x", "Seat 1".into());
        let email = new();
        assert_eq!(id_of(&email), id_of(&email.clone()));
        for other in [
            new(),
            Email { to: "c@b".into(), ..email.clone() },
            Email { subject: "y".into(), ..email.clone() },
            Email { text: "Seat 2".into(), ..email.clone() },
        ] {
            assert_ne!(id_of(&email), id_of(&other), "{other:?}");
        }
    }

    #[test]
    fn headers_cannot_be_forged() {
        assert!(written(&Mail::default(), "a@b\r\nBcc: all@b", "x", "").is_err());
        assert!(
            !written(&Mail::default(), "a@b", "x\r\nBcc: all@b", "").unwrap().contains("\nBcc")
        );
    }

    #[test]
    fn a_name_that_looks_like_an_encoded_word_stays_text() {
        const FORGED: &str = "=?utf-8?q?Cancelled?=";
        for subject in [FORGED.to_owned(), format!("Your tickets for ({FORGED})")] {
            let message = written(&Mail::default(), "a@b", &subject, "").unwrap();
            let (head, _) = message.split_once("\r\n\r\n").unwrap();
            assert!(!head.contains(FORGED), "{head}");
        }
    }

    #[test]
    fn the_sender_has_a_name_and_replies_go_elsewhere() {
        let config = Mail {
            from: Some("Arena Tickets <tickets@example.net>".into()),
            reply_to: Some("help@example.org".into()),
            ..Mail::default()
        };
        let message = written(&config, "a@b", "x", "").unwrap();
        for line in [
            "Arena Tickets",
            " <tickets@example.net>\r\n",
            "Reply-To: help@example.org\r\n",
            "@example.net>\r\nAuto-Submitted",
        ] {
            assert!(message.contains(line), "{line} is missing in {message}");
        }
        assert!(
            Sender::new(
                &Mail { from: Some("Arena <tickets@>".into()), ..Mail::default() },
                &Site::default()
            )
            .is_err()
        );
    }

    #[test]
    fn a_sender_without_a_name_gets_that_of_the_house() {
        for (from, setting, brand, expected) in [
            ("a@b", "boxoffice", None, "a@b"),
            ("a@b", "Arena", None, "Arena <a@b>"),
            ("a@b", "Arena", Some("Globe"), "Globe <a@b>"),
            ("a@b", "Arena", Some("B\u{fc}hne"), "=?utf-8?b?QsO8aG5l?= <a@b>"),
            ("a@b", "Arena", Some("x\" <c@d>, \"y"), "=?utf-8?b?eCIgPGNAZD4sICJ5?= <a@b>"),
            ("Tickets <a@b>", "Arena", Some("Globe"), "Tickets <a@b>"),
        ] {
            let config = Mail { from: Some(from.into()), ..Mail::default() };
            let site = Site { name: setting.into(), ..Site::default() };
            let mut email = Email::new("e@f".into(), "x", String::new());
            email.letterhead.brand.name = brand.map(Into::into);
            let sender = Sender::new(&config, &site).unwrap();
            let message = sender.message(&recipient(&email).unwrap(), &email, false).unwrap();
            let message = String::from_utf8(message).unwrap();
            assert!(message.contains(&format!("From: {expected}\r\n")), "{message}");
        }
    }

    #[test]
    fn a_server_without_extensions_gets_short_lines_of_ascii() {
        let config =
            Mail { from: Some("B\u{fc}hne <karten@b\u{fc}hne.example>".into()), ..Mail::default() };
        for text in ["Gr\u{fc}\u{df}e".to_owned(), "long ".repeat(300)] {
            let message =
                written(&config, "buyer@m\u{fc}ller.example", &"\u{4e16}".repeat(60), &text)
                    .unwrap();
            assert!(
                message.is_ascii() && message.lines().all(|line| line.len() <= 78),
                "{message}"
            );
            assert!(message.contains("To: buyer@xn--mller-kva.example\r\n"), "{message}");
        }
    }
}
