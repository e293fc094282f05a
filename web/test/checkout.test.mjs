// Holding, paying and the buyer's address, without a browser.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { typoIn } from "../src/shared/address.js";
import { ApiError } from "../src/shared/api.js";
import { Checkout } from "../src/shared/sale/checkout.js";
import { hasText } from "../src/shared/texts.js";
import { holdBodyOf, linesOf } from "../src/shop/buy/reserved.js";
import "./support/english.mjs";
import { euros, held, problem, scripted } from "./support/plans.mjs";
import "./support/seeded.mjs";

const SEATS = { seats: [2, 3] };
const PAID = { id: "ord_1", $status: 200 };
const QUEUE = "boxoffice.queue.evt_1";

function begin(...answers) {
  const { api, calls, kept, store } = scripted(...answers);
  const reload = () => new Checkout(api, { id: "evt_1", name: "Show" }, store);
  return { checkout: reload(), reload, calls, kept };
}

/** A checkout with a hold. `calls` starts after it. */
async function holding(...answers) {
  const begun = begin(held(), ...answers);
  await begun.checkout.holdWith(SEATS);
  begun.calls.length = 0;
  return begun;
}

/** Lets the polling run: the scripted API never waits. */
const polled = () => new Promise((done) => setImmediate(done));

test("hold, pay", async () => {
  const { checkout, kept } = await holding(PAID);
  assert.deepEqual(JSON.parse(kept.get("boxoffice.hold.evt_1")), {
    hold: held(),
    intent: null,
    name: "Show",
  });
  await checkout.pay("pm_test_ok");
  assert.deepEqual([checkout.phase, checkout.order, kept.size], ["done", "ord_1", 0]);
});

test("a form that lists PayPal is replaced, however its payment fails", async () => {
  const code = "payment_methods_changed";
  const pending = { ...held(), state: "paying", $status: 202 };
  const failed = (error_code, payment_methods) => ({ ...held(), error_code, payment_methods });
  const refusal = problem(422, "invalid", { errors: [{ pointer: "/payment_method", code }] });
  for (const [answers, isCardOnly, notice] of [
    [[refusal], true, "pay-paypal-gone"],
    [[pending, failed(code, ["card", "paypal"])], true, "pay-paypal-gone"],
    [[pending, failed("provider_error", ["card"])], true, "pay-unavailable"],
    [[pending, failed("provider_error", ["card", "paypal"])], false, "pay-unavailable"],
  ]) {
    const { checkout } = await holding(...answers);
    await checkout.pay("ctoken_1");
    await polled();
    assert.deepEqual(
      [checkout.phase, checkout.isCardOnly, checkout.notice.id, checkout.intent],
      ["held", isCardOnly, notice, null],
    );
  }
});

test("a payment names the total that was shown, and a higher one needs another", async () => {
  const raised = { ...held(), total: { ...euros(300), decimals: 2 } };
  const refusal = problem(409, "price_changed", { total: raised.total });
  const { checkout, calls } = await holding(refusal, raised, PAID);
  await checkout.pay("pm_test_ok");
  assert.deepEqual([checkout.phase, checkout.notice.args], ["held", { total: "€3.00" }]);
  await checkout.pay("pm_test_ok");
  assert.deepEqual(
    calls.map(({ body }) => body?.expect_total.amount),
    [200, undefined, 300],
  );
});

test("the notice about a higher total goes when the total changes again", async () => {
  const { checkout } = await holding({ ...held(), total: euros(300) }, held());
  await checkout.look();
  assert.equal(checkout.notice.id, "pay-raised");
  await checkout.setTypes([null, "Child"]);
  assert.equal(checkout.notice, null);
});

test("every way in which a hold ends has its own text, however the page learns of it", async () => {
  const api = JSON.parse(readFileSync(new URL("../../docs/openapi.json", import.meta.url)));
  const reasons = api.components.schemas.Hold.properties.end_reason["x-extensible-enum"];
  const texts = new Set(["hold-ended", "hold-revoked"]);
  for (const reason of reasons) {
    const ended = { ...held("revoked"), end_reason: reason };
    const looked = await holding(ended);
    await looked.checkout.look();
    const { id } = looked.checkout.notice;
    assert.ok(hasText(id) && !texts.has(id), reason);
    texts.add(id);
    const declined = problem(402, "payment_declined", { hold: ended });
    for (const answers of [[problem(410, "hold_ended"), ended], [declined]]) {
      const { checkout } = await holding(...answers);
      await checkout.pay("pm_test_ok");
      assert.equal(checkout.notice.id, id);
    }
  }
});

test("a hold of unknown outcome keeps its key while the cluster is down", async () => {
  const down = new ApiError("down", { status: 503, code: "no_quorum", isTemporary: true });
  const { checkout, calls } = begin(new ApiError("lost", { unknown: true }), down, held());
  for (const _ of [1, 2, 3]) await checkout.holdWith(SEATS);
  assert.deepEqual(
    [checkout.phase, calls.length, new Set(calls.map(({ key }) => key)).size],
    ["held", 3, 1],
  );
});

test("holds carry the pass of the queue until it is over", async () => {
  const own = { pass: "ada", place: { number: 1 }, session: { pass: "inside" } };
  const { checkout, reload, calls, kept } = begin(held(), PAID, problem(403, "admission_required"));
  kept.set(QUEUE, JSON.stringify(own));
  await checkout.holdWith(SEATS);
  await checkout.pay("pm_test_ok");
  assert.deepEqual([calls[0].pass, calls[1].pass], ["inside", undefined]);
  assert.deepEqual(JSON.parse(kept.get(QUEUE)), { pass: "ada" }, "a purchase uses up the place");
  kept.set(QUEUE, JSON.stringify(own));
  await reload().holdWith(SEATS);
  assert.deepEqual(
    [checkout.pass(), JSON.parse(kept.get(QUEUE)).place],
    [undefined, { number: 1 }],
  );
});

test("a buyer joins the waiting list with the place in the queue, if it is theirs", async () => {
  const entry = { object: "waitlist_entry", quantity: 2, position: 3 };
  const foreign = problem(422, "validation_failed", { errors: [{ code: "other_person" }] });
  const { checkout, calls, kept } = begin(problem(503, "overloaded"), entry, foreign, entry);
  await checkout.joinWaitlist({ quantity: 2, max_price: 500 });
  assert.deepEqual([checkout.waiting, checkout.notice.error.code], [null, "overloaded"]);
  kept.set(QUEUE, JSON.stringify({ pass: "ada" }));
  await checkout.joinWaitlist({ quantity: 2 });
  assert.deepEqual([checkout.waiting, checkout.notice], [entry, null]);
  await checkout.joinWaitlist({ quantity: 2 });
  assert.deepEqual(
    calls.map(({ path, pass }) => [path, pass]),
    [undefined, "ada", "ada", ""].map((pass) => ["/event/evt_1/waitlist", pass]),
  );
  assert.deepEqual(
    [calls[0].body, new Set(calls.map(({ key }) => key)).size],
    [{ quantity: 2, max_price: 500 }, 4],
  );
});

test("in a new sale round, the hold is sent again for that round, with a new key", async () => {
  const { checkout, calls } = begin(
    problem(409, "sale_round_changed", { sale_round: "0.3" }),
    problem(409, "sold_out"),
  );
  checkout.round = "0.1";
  const refusal = await checkout.holdWith(SEATS);
  assert.deepEqual(
    [refusal.code, ...calls.map(({ body }) => body.sale_round)],
    ["sold_out", "0.1", "0.3"],
  );
  assert.notEqual(calls[0].key, calls[1].key);
});

test("a declined card keeps the hold and can prolong it; the last one ends it", async () => {
  const declined = (hold) => problem(402, "payment_declined", { hold });
  const { checkout, calls, kept } = await holding(
    declined({ ...held(), expires_at: "2030-01-01T00:08:00Z" }),
    declined({ ...held("released"), end_reason: "payments_failed" }),
  );
  await checkout.pay("pm_test_declined");
  assert.deepEqual(
    [checkout.phase, checkout.hold.expires_at, checkout.notice.error.code],
    ["held", "2030-01-01T00:08:00Z", "payment_declined"],
  );
  await checkout.pay("pm_test_declined");
  assert.deepEqual(
    [checkout.phase, checkout.notice.id, checkout.ended.id, kept.size],
    ["choosing", "pay-declined-last", "hld_1", 0],
  );
  assert.notEqual(calls[0].key, calls[1].key);
});

test("a retry after an unknown outcome has the same key, even after a reload", async () => {
  const { checkout, reload, calls } = await holding(problem(504, "outcome_unknown"), held(), PAID);
  await checkout.pay("pm_test_ok");
  const again = reload();
  await again.look();
  await again.pay("pm_test_ok");
  assert.deepEqual([again.phase, calls[2].key], ["done", calls[0].key]);
});

test("a payment whose response was lost ends with its order", async () => {
  const converted = { ...held("converted"), order: "ord_1" };
  const second = await holding(
    problem(0, "network"),
    problem(410, "hold_ended", { state: "converted" }),
    converted,
  );
  await second.checkout.pay("ctoken_1");
  await second.checkout.pay("ctoken_2");
  await polled();
  assert.deepEqual([second.checkout.phase, second.checkout.order], ["done", "ord_1"]);
  const late = await holding(problem(0, "network"), problem(0, "network"), converted);
  await late.checkout.pay("ctoken_1");
  await late.checkout.expired();
  assert.equal(
    late.checkout.phase,
    "held",
    "the time is not up while the payment may have succeeded",
  );
  await late.checkout.expired();
  assert.equal(late.checkout.order, "ord_1");
});

test("an expired hold can be held again, and a higher price needs another call", async () => {
  const dearer = problem(409, "price_changed", { total: euros(240) });
  const { checkout, calls, kept } = await holding(held("expired"), dearer, {
    ...held(),
    id: "hld_2",
  });
  await checkout.expired();
  assert.deepEqual([checkout.phase, checkout.notice.id, kept.size], ["choosing", "hold-over", 0]);
  await checkout.holdAgain();
  await checkout.holdAgain();
  assert.deepEqual(
    calls.slice(1).map(({ body }) => [body.seats, body.expect_total.amount]),
    [
      [[2, 3], 200],
      [[2, 3], 240],
    ],
  );
  assert.deepEqual([checkout.phase, checkout.hold.id, checkout.ended], ["held", "hld_2", null]);
});

test("the page of an old hold leaves a newer one in the store", async () => {
  const { reload } = await holding(problem(410, "hold_expired"));
  await reload().look("hld_0");
  assert.equal(reload().hold.id, "hld_1");
});

test("the bank's page, if a web address, is offered until the payment is decided", async () => {
  for (const [url, shown] of [
    ["https://bank.example/1", true],
    ["javascript:alert(1)", false],
  ]) {
    const paying = { ...held("paying"), next_action: { url } };
    const { checkout } = await holding({ ...paying, $status: 202 }, paying, {
      ...held(),
      decline_code: "authentication_failed",
    });
    const seen = [];
    checkout.changed = () => seen.push(checkout.bankPage());
    await checkout.pay("pm_test_3ds");
    await polled();
    assert.deepEqual(
      [seen.includes(url), checkout.phase, checkout.notice.id, checkout.bankPage()],
      [shown, "held", "pay-failed", null],
    );
  }
});

test("nothing is paid while the total of a choice of types is unknown", async () => {
  const { checkout, calls } = await holding(new ApiError("lost", { unknown: true }), held(), {
    ...held(),
    total: euros(1),
  });
  await checkout.setTypes([null, "Child"]);
  await checkout.pay("pm_test_ok");
  await checkout.setTypes(["Child", "Child"]);
  assert.deepEqual(
    calls.map(({ body }) => body.ticket_types[0]),
    [null, null, "Child"],
  );
  assert.deepEqual(
    [calls[0].key, checkout.wanted, checkout.hold.total],
    [calls[1].key, null, euros(1)],
  );
});

test("the user changes only after their hold is released", async () => {
  const { checkout, calls } = await holding(new ApiError("lost", { unknown: true }), {}, held());
  await checkout.holdAs(assert.fail);
  assert.equal(checkout.phase, "held");
  await assert.rejects(checkout.holdAs(() => Promise.reject(problem(422, "validation_failed"))));
  await checkout.holdAs(async () => {});
  assert.deepEqual([checkout.phase, calls.length, calls[2].body.seats], ["held", 3, SEATS.seats]);
});

test("a reservation is held with its link, also again, and leaves the queue alone", async () => {
  const { checkout, calls, kept } = begin(held(), held("expired"), held(), PAID);
  const turn = JSON.stringify({ session: { pass: "turn" } });
  kept.set(QUEUE, turn);
  checkout.reservation = "token";
  await checkout.holdWith(SEATS);
  await checkout.look();
  await checkout.holdAgain();
  await checkout.pay("pm_test_ok");
  const holds = calls.filter(({ path }) => path.endsWith("/hold"));
  assert.deepEqual(
    holds.map(({ body, pass }) => [body.reservation_link, pass]),
    [
      ["token", undefined],
      ["token", undefined],
    ],
  );
  assert.deepEqual([checkout.phase, kept.get(QUEUE)], ["done", turn]);
});

const PLACES = {
  seats: [
    { index: 0, price: euros(3000) },
    { index: 1, price: euros(2000) },
  ],
  areas: [{ index: 0, quantity: 3, price: euros(100) }],
};
const bodyFor = (wanted) => holdBodyOf(linesOf(PLACES, wanted));

test("all places are taken unless the buyer leaves some out", () => {
  assert.deepEqual(bodyFor(), {
    seats: [0, 1],
    areas: [{ area: 0, quantity: 3 }],
    expect_total: euros(5300),
  });
  assert.deepEqual(bodyFor({ "seat-0": 0, "area-0": 0 }), {
    seats: [1],
    areas: [],
    expect_total: euros(2000),
  });
});

test("a choice shrinks with its reservation", () => {
  assert.deepEqual(bodyFor({ "seat-7": 1, "area-0": 5 }), bodyFor());
});

test("a mistyped address names the one that was meant", () => {
  for (const [meant, typos] of Object.entries({
    "gmail.com":
      "gmailcom gmail gmial.com gmai.com gnail.com gmail.con gmail.de gmail.co gmial.con",
    "hotmail.com": "hotmial.com hotmail.co hotmal.com Hotmail.COMM",
    "yahoo.com": "yaho.com yahooo.com",
    "icloud.com": "iclould.com icoud.com",
    "t-online.de": "tonline.de t-onlinede t-online.ed",
    "gmx.de": "gmxde gmx.d",
    "web.de": "webde web",
    "example.com": "examplecom example.cmo",
    "example.co.uk": "example.couk",
  }))
    for (const typo of typos.split(" "))
      assert.deepEqual(typoIn(`kay@${typo}`), { meant: `kay@${meant}` }, typo);
  assert.deepEqual(typoIn("kay..lee.@example.org"), { meant: "kay.lee@example.org" });
});

test("an address without a proper ending is incomplete", () => {
  for (const domain of ["localhost", "example.x", "example.12"])
    assert.deepEqual(typoIn(`kay@${domain}`), { meant: "" }, domain);
});

test("real domains cause no question", () => {
  const domains = `gmail.com GMAIL.com mail.com ymail.com email.com gmx.at gmx.com gmx.ch web.de wdr.de
    hotmail.fr hotmail.dk yahoo.ca yahoo.co.jp outlook.es live.de me.com example.co uni-koeln.de
    aon.com online.de mail.example.museum xn--mller-kva.de example.xn--p1ai`;
  for (const domain of domains.split(/\s+/)) assert.equal(typoIn(`k.l+m@${domain}`), null, domain);
});
