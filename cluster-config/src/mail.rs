//! The section `[mail]`: the mail server and the sender of e-mails.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// The section. The password is in a separate file, never in the configuration.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Mail {
    /// The mail server: `smtps://host` for TLS on port 465, `smtp://host?tls=required` for STARTTLS
    /// on port 587, or `smtp://host` for no encryption on port 25. Write `host:port` for another
    /// port. Without a server, e-mails are written to `mail.dir`.
    pub smtp: Option<String>,
    /// The user name at the mail server. It needs `mail.smtp_password_file`.
    pub smtp_user: Option<String>,
    /// A file with the password of `mail.smtp_user`.
    pub smtp_password_file: Option<PathBuf>,
    /// Whether the password may be sent without TLS, such as to a mail server on the same machine.
    pub insecure_password: bool,
    /// The most connections of each node to the mail server, 1 to 1,000. Each sends one e-mail at a
    /// time.
    pub connections: usize,
    /// The most e-mails that each node sends per minute, of all kinds together, at least 1.
    /// Default: no limit.
    pub emails_per_minute: Option<u32>,
    /// The directory for e-mails as `.eml` files if there is no mail server. Default: `mail` in
    /// `data_dir`.
    pub dir: Option<PathBuf>,
    /// The sender, such as `tickets@example.net` or `Arena Tickets <tickets@example.net>`. Required
    /// with `mail.smtp`. An address without a name gets that of the house.
    pub from: Option<String>,
    /// The address that gets replies, with or without a name. Default: `mail.from`.
    pub reply_to: Option<String>,
}

/// The parts of `mail.smtp`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MailServer {
    /// A name or an IP address, without brackets.
    pub host: String,
    pub port: u16,
    pub encryption: Encryption,
    /// The URL's path: the name with which nodes greet the server, instead of the usual one.
    pub hello_name: Option<String>,
}

/// How the connection to the mail server is encrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encryption {
    /// `smtps://`: TLS from the first byte.
    Tls,
    /// `?tls=required`: STARTTLS.
    StartTls,
    /// `?tls=opportunistic`: STARTTLS if the server offers it. An attacker on the network can
    /// remove the offer.
    IfOffered,
    /// `smtp://`.
    None,
}

impl Default for Mail {
    fn default() -> Self {
        Self {
            smtp: None,
            smtp_user: None,
            smtp_password_file: None,
            insecure_password: false,
            connections: 20,
            emails_per_minute: None,
            dir: None,
            from: None,
            reply_to: None,
        }
    }
}

impl Mail {
    /// The mail server; `None` if there is none, or its URL is not valid.
    pub fn server(&self) -> Option<MailServer> {
        let url = self.smtp.as_deref().filter(|url| {
            url.bytes().all(|byte| byte.is_ascii_graphic() && !b"@#".contains(&byte))
        })?;
        let (url, query) = url.split_once('?').unwrap_or((url, ""));
        let (scheme, rest) = url.split_once("://")?;
        let (encryption, usual_port) = match (scheme, query) {
            ("smtps", "" | "tls=required") => (Encryption::Tls, 465),
            ("smtp", "tls=required") => (Encryption::StartTls, 587),
            ("smtp", "tls=opportunistic") => (Encryption::IfOffered, 587),
            ("smtp", "") => (Encryption::None, 25),
            _ => return None,
        };
        let (authority, path) = rest.split_once('/').unwrap_or((rest, ""));
        let (host, port) = match authority.rsplit_once(':').filter(|_| !authority.ends_with(']')) {
            Some((host, port)) => (host, port.parse().ok()?),
            None => (authority, usual_port),
        };
        let hello_name = (!path.is_empty()).then(|| path.to_owned());
        (!host.is_empty()).then(|| MailServer {
            host: host.trim_matches(['[', ']']).to_owned(),
            port,
            encryption,
            hello_name,
        })
    }

    /// All mistakes in the section. The node checks `from` and `reply_to` in detail.
    pub(crate) fn errors(&self) -> Vec<String> {
        let mut found = Vec::new();
        let server = self.server();
        if self.smtp.is_some() && server.is_none() {
            // The URL is not repeated, because it may contain a password.
            found.push(
                "mail.smtp: write smtps://host or smtp://host?tls=required, without a user name \
                 or password"
                    .into(),
            );
        }
        if self.smtp_user.is_some() != self.smtp_password_file.is_some() {
            found.push("mail: set both smtp_user and smtp_password_file, or neither".into());
        }

        let is_open = server.is_some_and(|server| {
            matches!(server.encryption, Encryption::IfOffered | Encryption::None)
        });
        if is_open && self.smtp_user.is_some() && !self.insecure_password {
            let advice = "write smtps://host or smtp://host?tls=required, or allow it with \
                          insecure_password = true";
            found.push(format!("mail.smtp: the password could be sent without TLS: {advice}"));
        }
        if self.smtp.is_some() && self.from.is_none() {
            found.push(
                "mail.from: missing: name the sender, such as \"Arena Tickets \
                 <tickets@example.net>\""
                    .into(),
            );
        }

        for (name, text) in [("from", &self.from), ("reply_to", &self.reply_to)] {
            if let Some(text) =
                text.as_ref().filter(|text| !text.contains('@') || text.contains(char::is_control))
            {
                found.push(format!("mail.{name} = {text:?}: write name@host, or Name <name@host>"));
            }
        }
        if !(1..=1_000).contains(&self.connections) {
            found.push("mail.connections: write 1 to 1000".into());
        }
        if self.emails_per_minute == Some(0) {
            found.push("mail.emails_per_minute = 0: use at least 1, or leave it out".into());
        }
        found
    }
}

/// Whether a text can be the address of a web site.
pub(crate) fn is_site(text: &str) -> bool {
    (text.starts_with("http://") || text.starts_with("https://"))
        && !text.contains(|letter: char| letter.is_control() || letter.is_whitespace())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn errors(text: &str) -> String {
        toml::from_str::<Mail>(text).unwrap().errors().join("\n")
    }

    #[test]
    fn a_password_needs_tls_unless_that_is_waived() {
        let with = |url: &str, more: &str| {
            errors(&format!(
                "smtp = '{url}'\nsmtp_user = 'u'\nsmtp_password_file = 'f'\nfrom = 'a@b'\n{more}"
            ))
        };
        for url in ["smtp://host", "smtp://host:587?tls=opportunistic"] {
            assert!(with(url, "").contains("without TLS"), "{url}");
            assert_eq!(with(url, "insecure_password = true"), "");
        }
        assert_eq!(with("smtps://host", "") + &with("smtp://host?tls=required", ""), "");
        let in_url = errors("smtp = 'smtp://user:hunter2@host'\nfrom = 'a@b'");
        assert!(in_url.contains("mail.smtp") && !in_url.contains("hunter2"), "{in_url}");
    }

    #[test]
    fn a_mail_server_needs_a_sender_who_may_have_a_name() {
        assert!(errors("smtp = 'smtps://host'").contains("mail.from: missing"));
        assert_eq!(
            errors(
                "smtp = 'smtps://host'\nfrom = 'Arena Tickets <tickets@example.net>'\n\
                 reply_to = 'help@example.net'"
            ),
            ""
        );
        assert!(errors("reply_to = 'nobody'").contains("mail.reply_to"));
    }

    #[test]
    fn the_url_names_host_port_and_encryption() {
        let parts = |url: &str| {
            let server = Mail { smtp: Some(url.into()), ..Mail::default() }.server()?;
            Some(format!(
                "{} {} {:?} {:?}",
                server.host, server.port, server.encryption, server.hello_name
            ))
        };
        assert_eq!(parts("smtps://mail.example/").unwrap(), "mail.example 465 Tls None");
        assert_eq!(parts("smtp://[::1]").unwrap(), "::1 25 None None");
        assert_eq!(
            parts("smtp://[::1]:2525/box.example?tls=required").unwrap(),
            "::1 2525 StartTls Some(\"box.example\")"
        );

        for bad in
            ["host", "smtp://", "smtp://host:x", "smtp://host?tls=yes", "smtp://a b", "http://host"]
        {
            assert_eq!(parts(bad), None, "{bad}");
        }
    }
}
