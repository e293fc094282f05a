"""The mail server of servers.sh. It demands TLS and the password, and writes e-mails to the folder `mailbox`."""

import signal
import ssl
from pathlib import Path

from aiosmtpd.controller import Controller
from aiosmtpd.handlers import Mailbox

tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
tls.load_cert_chain("internet.pem", "internet.key")
account = (b"tickets", Path("smtp-password").read_bytes().strip())
Controller(
    Mailbox("mailbox"),
    hostname="mail.example.net",
    port=465,
    ssl_context=tls,
    ready_timeout=60,
    auth_required=True,
    # This option means STARTTLS.
    auth_require_tls=False,
    auth_callback=lambda _mechanism, *given: given == account,
).start()
signal.pause()
