//! Tests against a mail server that the test plays by hand, and that takes its time.

use tokio::net::TcpStream;

use super::*;

/// One connection of the server.
struct Session(BufReader<TcpStream>);

impl Session {
    async fn accept(listener: &TcpListener) -> Self {
        Self(BufReader::new(listener.accept().await.unwrap().0))
    }

    async fn say(&mut self, reply: &str) {
        self.0.write_all(format!("{reply}\r\n").as_bytes()).await.unwrap();
    }

    async fn read_until(&mut self, start: &str) {
        let mut line = String::new();
        while !line.starts_with(start) {
            line.clear();
            assert_ne!(self.0.read_line(&mut line).await.unwrap(), 0, "the client has hung up");
        }
    }

    /// Greets, and takes a message without confirming it.
    async fn take_message(&mut self) {
        for (reply, next) in [
            ("220 ready", "EHLO"),
            ("250 test", "MAIL"),
            ("250 ok", "RCPT"),
            ("250 ok", "DATA"),
            ("354 go on", ".\r\n"),
        ] {
            self.say(reply).await;
            self.read_until(next).await;
        }
    }
}

async fn server(connections: usize) -> (SmtpMailer, TcpListener) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let smtp = Some(format!("smtp://{}", listener.local_addr().unwrap()));
    let config = Mail { smtp, connections, ..Mail::default() };
    let sender = Sender::new(&config, &Default::default()).unwrap();
    (SmtpMailer::new(config.server().unwrap(), &config, None, sender).unwrap(), listener)
}

/// Time is otherwise real, so that it does not run ahead of the sockets.
async fn skip(seconds: u64) {
    tokio::time::pause();
    tokio::time::advance(Duration::from_secs(seconds)).await;
    tokio::time::resume();
    tokio::task::yield_now().await;
}

#[tokio::test]
async fn a_server_may_take_minutes_to_greet_and_to_confirm() {
    for (greets_after, confirms_after) in [(20, 0), (0, 35), (240, 540)] {
        let (mailer, listener) = server(1).await;
        let serve = async {
            let mut session = Session::accept(&listener).await;
            // The client has then seen that the connection is open.
            tokio::task::yield_now().await;
            skip(greets_after).await;
            session.take_message().await;
            skip(confirms_after).await;
            session.say("250 queued").await;
            session
        };
        tokio::join!(mailer.send(email("ada@example.org")), serve).0.unwrap();
    }
}

#[tokio::test]
async fn a_message_without_a_reply_has_an_unknown_outcome() {
    for hangs_up in [false, true] {
        let (mailer, listener) = server(1).await;
        let serve = async {
            let mut session = Session::accept(&listener).await;
            session.take_message().await;
            if hangs_up {
                return None;
            }
            skip(3600).await;
            Some(session)
        };
        let (sent, _session) = tokio::join!(mailer.send(email("ada@example.org")), serve);
        assert!(matches!(sent, Err(SendError::Unconfirmed(_))), "{sent:?}");
    }
}

#[tokio::test]
async fn hung_messages_leave_a_connection_for_links_and_codes() {
    let (mailer, listener) = server(3).await;
    let hung = futures::future::join_all((0..5).map(|_| mailer.send(email("ada@example.org"))));
    let urgent = async {
        let mut sessions = Vec::new();
        for _ in 0..2 {
            sessions.push(Session::accept(&listener).await);
            sessions.last_mut().unwrap().take_message().await;
        }
        let serve = async {
            let mut session = Session::accept(&listener).await;
            session.take_message().await;
            session.say("250 queued").await;
            session
        };
        let code = Email { is_urgent: true, ..email("grace@example.org") };
        let (sent, _session) = tokio::join!(mailer.send(code), serve);
        sent
    };
    tokio::select! {
        sent = urgent => sent.unwrap(),
        ended = hung => panic!("{ended:?}"),
    }
}
