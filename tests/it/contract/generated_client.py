"""Generates a client in the current folder, and buys and refunds a ticket with it."""

import json
import os
import subprocess
import sys
import time
import uuid
from pathlib import Path

import httpx

URL = os.environ["BASE_URL"]

Path("openapi.json").write_bytes(httpx.get(f"{URL}/openapi.json", timeout=60).content)
# The default hooks only format the code.
Path("config.json").write_text(json.dumps({"post_hooks": []}))
GENERATE = "generate --path openapi.json --config config.json --meta none --output-path boxoffice"
subprocess.run(["openapi-python-client", *GENERATE.split()], check=True)
sys.path.insert(0, os.getcwd())

from boxoffice import AuthenticatedClient, Client, models
from boxoffice.api.booking import create_hold, get_order, pay_hold, refund_order
from boxoffice.api.events import create_event
from boxoffice.api.guests import open_guest


def write(operation, client, body, *path):
    """Repeats a write with one key until it is decided."""
    key = str(uuid.uuid4())
    deadline = time.monotonic() + 60
    while True:
        reply = operation.sync_detailed(*path, client=client, body=body, idempotency_key=key)
        if reply.status_code not in (202, 429, 503, 504):
            return reply.parsed
        assert time.monotonic() < deadline, reply.content
        time.sleep(int(reply.headers.get("Retry-After", 1)))


def later_version(token, **changes):
    """A client whose responses are those of the node, with some fields changed."""

    def respond(request):
        with httpx.Client() as client:
            reply = client.send(request)
        return httpx.Response(reply.status_code, json=reply.json() | changes)

    return AuthenticatedClient(URL, token, httpx_args={"transport": httpx.MockTransport(respond)})


body = {
    "name": "An Evening of Quartets",
    "venue": {"name": "Old Hall", "city": "Berlin", "time_zone": "Europe/Berlin"},
    "plan": {"standing": {"capacity": 5}},
    "starts_at": f"{time.gmtime().tm_year + 2}-05-01T19:30:00+00:00",
    "currency": "EUR",
    "prices": 2500,
    "refunds": {"who": "buyer"},
}
staff = AuthenticatedClient(URL, os.environ["STAFF_TOKEN"])
event = write(create_event, staff, models.EventBody.from_dict(body))
assert event.state == "published", event

guest = models.GuestBody(email="ada@example.com")
token = open_guest.sync(client=Client(URL), body=guest).access_token
buyer = AuthenticatedClient(URL, token)
places = [models.PlacesBody(area=0, quantity=1)]
hold = write(create_hold, buyer, models.HoldBody(areas=places), event.id)
order = write(pay_hold, buyer, models.PayBody(payment_method="pm_test_ok"), event.id, hold.id)
assert len(order.tickets) == 1, order


def refund(client):
    return write(refund_order, client, models.RefundBody(), order.id)


assert refund(buyer).amount.amount == 2500
again = refund(buyer)
assert isinstance(again, models.ProblemWrongState) and again.reason == "void", again

assert get_order.sync(order.id, client=later_version(token, state="new", more=1)).state == "new"
reworded = refund(later_version(token, title="Other words", reason="new"))
assert isinstance(reworded, models.ProblemWrongState) and reworded.reason == "new", reworded
assert refund(later_version(token, code="new", type="/problem/new")).code == "new"
