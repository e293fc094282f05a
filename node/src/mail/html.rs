//! The HTML form of an e-mail. It is derived from the plain text, so the two cannot disagree. It
//! loads nothing from the network.

use askama::Template;
use boxoffice_api::color::{Color, Shades};
use boxoffice_cluster_config::site::Site;

use super::{Email, MailedTicket};
use crate::texts::Texts;

#[derive(Template)]
#[template(path = "email.html")]
struct Layout<'a> {
    site: &'a Site,
    email: &'a Email,
    /// The colours of the button.
    shades: Shades,
    /// The content id of the logo.
    logo_id: &'a str,
    language: String,
    seller: Vec<String>,
    legal_pages: Vec<(String, String)>,
    /// The alternative text of a QR code.
    code_label: String,
    /// The paragraphs before the button and the tickets, and those after them.
    before: Vec<&'a str>,
    after: Vec<&'a str>,
    tickets: Vec<(&'a MailedTicket, &'a str)>,
}

impl Layout<'_> {
    /// The style of headlines, with fonts that most devices have.
    const HEADLINE: &'static str = "font-family:'Avenir Next Condensed','Arial \
                                    Narrow',sans-serif-condensed,Arial,sans-serif;font-weight:800;\
                                    line-height:1";
}

/// `images` has the content id of each ticket's code, and then that of the logo.
pub fn render(texts: &Texts, settings: &Site, email: &Email, images: &[String]) -> String {
    let site = &email.letterhead.brand.site(settings);
    let (before, after) = match email
        .button
        .as_ref()
        .and_then(|button| Some((button, email.text.rsplit_once(&button.url)?)))
    {
        // The button replaces the line with its link, and a line that only announces it.
        Some((button, (before, after))) => {
            let before = before.rsplit_once('\n').map_or("", |(lines, _)| lines).trim_end();
            (before.strip_suffix(&format!("{}:", button.label)).unwrap_or(before), after)
        }
        None => (email.text.as_str(), ""),
    };
    let tickets = email.tickets.iter().zip(images.iter().map(String::as_str)).collect();
    let seller = texts.seller_lines(site);
    let legal_pages = texts.legal_pages(site);
    let code_label = texts.get("ticket-code");
    Layout {
        site,
        email,
        shades: email.letterhead.brand.color.unwrap_or(Color::TEXT).on(Color::WHITE),
        logo_id: images.last().map_or("", String::as_str),
        language: texts.language(),
        seller,
        legal_pages,
        code_label,
        before: paragraphs(before),
        after: paragraphs(after),
        tickets,
    }
    .to_string()
}

fn paragraphs(text: &str) -> Vec<&str> {
    text.split("\n\n").map(str::trim).filter(|paragraph| !paragraph.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mail::Compose;
    use crate::texts::args;
    use crate::texts::tests::english;

    #[test]
    fn the_link_becomes_a_button_and_text_stays_text() {
        let closing = english().format("guest-link", &args!(link = "https://x/#/guest/t"));
        let orders = "<b>Aida</b>\nhttps://evil.example\n\n";
        let email = english().email(
            "a@b".into(),
            "guest-tickets",
            &args!(reason = "", link = "https://x/#/guest/t", orders, closing),
        );
        let html = render(&english(), &Site::default(), &email, &[]);
        assert!(
            html.contains("<a href=\"https://x/#/guest/t\"") && html.matches("<a ").count() == 1,
            "{html}"
        );
        assert!(
            html.contains("Aida")
                && !html.contains("<b>")
                && html.contains("<br/>https://evil.example"),
            "{html}"
        );
        assert!(
            html.matches("View your tickets").count() == 1
                && html.contains("Anyone with this link"),
            "{html}"
        );
    }
}
