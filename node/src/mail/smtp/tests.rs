//! Tests against a mail server that has no extensions except AUTH, and refuses one command.

mod slow;

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use super::*;

type Inbox = Arc<Mutex<Vec<String>>>;

/// A mailer that logs in, and the lines that its server has received. The server gives `reply` to
/// the command that starts with `refused`.
async fn mailer(query: &str, refused: &'static str, reply: &'static str) -> (SmtpMailer, Inbox) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let inbox = Inbox::default();
    let password = tempfile::NamedTempFile::new().unwrap();
    let config = Mail {
        smtp: Some(format!("smtp://{}{query}", listener.local_addr().unwrap())),
        smtp_user: Some("tickets".into()),
        smtp_password_file: Some(password.path().into()),
        from: Some("Arena <tickets@example.net>".into()),
        ..Mail::default()
    };
    let lines = Arc::clone(&inbox);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let mut stream = BufReader::new(stream);
            let mut line = String::new();
            let mut is_data = false;
            let mut response = "220 ready\r\n";
            while stream.write_all(response.as_bytes()).await.is_ok()
                && stream.read_line(&mut line).await.is_ok_and(|read| read > 0)
            {
                response = match line.trim_end() {
                    line if line.starts_with(refused) => reply,
                    line if is_data && line != "." => "",
                    "DATA" => "354 go on\r\n",
                    line if line.starts_with("EHLO") => "250-test\r\n250 AUTH PLAIN\r\n",
                    _ => "250 ok\r\n",
                };
                is_data = response.is_empty() || response.starts_with("354");
                lines.lock().push(std::mem::take(&mut line).trim_end().to_owned());
            }
        }
    });
    (
        SmtpMailer::new(
            config.server().unwrap(),
            &config,
            Some("https://shop.example.net:8443/arena"),
            Sender::new(&config, &Default::default()).unwrap(),
        )
        .unwrap(),
        inbox,
    )
}

fn email(to: &str) -> Email {
    Email::new(to.into(), "Tickets", "M\u{fc}nchen\n".into())
}

#[tokio::test]
async fn a_plain_server_gets_our_name_and_punycode_over_one_connection() {
    let (mailer, inbox) = mailer("", "nothing", "").await;
    for to in ["buyer@m\u{fc}ller.example", "ada@example.org"] {
        mailer.send(email(to)).await.unwrap();
    }

    let unusable = mailer.send(email("j\u{fc}rgen@example.org")).await;
    assert!(matches!(unusable, Err(SendError::Refused(_, Refusal::Undeliverable))), "{unusable:?}");
    let inbox = inbox.lock().clone();
    assert_eq!(
        inbox.iter().filter(|line| line.starts_with("EHLO")).collect::<Vec<_>>(),
        ["EHLO shop.example.net"]
    );
    assert!(
        inbox.contains(&"RCPT TO:<buyer@xn--mller-kva.example>".to_owned())
            && inbox.concat().is_ascii(),
        "{inbox:?}"
    );
}

#[tokio::test]
async fn our_own_errors_are_not_blamed_on_the_recipient_and_the_probe_finds_them() {
    for (command, reply) in [
        ("EHLO", "550 go away\r\n"),
        ("AUTH", "535 wrong password\r\n"),
        ("MAIL", "553 not yours\r\n"),
    ] {
        let (mailer, _) = mailer("", command, reply).await;
        for result in [mailer.send(email("ada@example.org")).await, mailer.probe().await.map(drop)]
        {
            assert!(
                matches!(&result, Err(SendError::Unavailable(why)) if why.contains(&reply[..3])),
                "{command}: {result:?}"
            );
        }
    }
    for (reply, passes) in
        [("554 5.7.1 Sender address rejected\r\n", false), ("550 5.1.1 no such mailbox\r\n", true)]
    {
        assert_eq!(mailer("", "RCPT", reply).await.0.probe().await.is_ok(), passes, "{reply}");
    }
}

#[tokio::test]
async fn a_refusal_without_a_status_is_ours_if_the_postmaster_gets_it_too() {
    for (refused, expected) in [("RCPT", Refusal::Ours), ("RCPT TO:<ada", Refusal::Unexplained)] {
        let (mailer, _) = mailer("", refused, "550 exceeded hour limit\r\n").await;
        let sent = mailer.send(email("ada@example.org")).await;
        assert!(matches!(sent, Err(SendError::Refused(_, found)) if found == expected), "{sent:?}");
    }
}

#[tokio::test]
async fn the_password_is_not_sent_if_the_server_lacks_the_required_tls() {
    let (mailer, inbox) = mailer("?tls=required", "nothing", "").await;
    assert!(matches!(mailer.send(email("ada@example.org")).await, Err(SendError::Unavailable(_))));
    assert!(!inbox.lock().concat().contains("AUTH"));
}

#[tokio::test(start_paused = true)]
async fn a_server_that_stops_responding_does_not_block_e_mails_for_ever() {
    let (mailer, inbox) = mailer("", "MAIL", "").await;
    // Paused time stands still while a blocking task runs, so that it advances only once the server
    // has stopped.
    let (stopped, has_stopped) = std::sync::mpsc::channel::<()>();
    tokio::task::spawn_blocking(move || has_stopped.recv());
    let watch = async move {
        while !inbox.lock().concat().contains("MAIL") {
            tokio::task::yield_now().await;
        }
        drop(stopped);
    };
    let (sent, ()) = futures::join!(mailer.send(email("ada@example.org")), watch);
    assert!(
        matches!(&sent, Err(SendError::Unavailable(why)) if why.contains("did not respond")),
        "{sent:?}"
    );
}

#[test]
fn replies_say_whose_fault_a_refusal_is() {
    for (step, reply, expected) in [
        (Step::Recipient, "5.1.1 <sender@b>: User unknown in relay table", Refusal::Undeliverable),
        (Step::Recipient, "4.1.2 <a@gmial.example>: Domain not found", Refusal::Recipient),
        (Step::Recipient, "5.2.2 The account is over quota", Refusal::Recipient),
        (Step::Recipient, "Unrouteable address", Refusal::Unexplained),
        (Step::Recipient, "exceeded hour limit", Refusal::Unexplained),
        (Step::Recipient, "5.7.1 <a@b>: Relay access denied", Refusal::Ours),
        (Step::Recipient, "5.4.5 Daily user sending limit exceeded", Refusal::Ours),
        (Step::Data, "5.2.0 STOREDRV.Submission.Exception", Refusal::Ours),
        (Step::Data, "5.2.2 mailbox full", Refusal::Ours),
    ] {
        assert_eq!(refusal(step, reply), expected, "{reply}");
    }
}

#[test]
fn only_names_in_the_dns_are_used_in_the_greeting() {
    for url in ["http://127.0.0.1:7480", "http://[::1]:7480", "http://box1:7480"] {
        assert_eq!(public_host(url), None, "{url}");
    }
}
