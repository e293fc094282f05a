// The user's tickets, including those whose delivery is pending.

import { newKey } from "../api.js";
import { holdPlace } from "../checkout.js";
import { fill, h, icon } from "../dom.js";
import { dateParts, money, placeText, plural } from "../format.js";

/** Interval between requests while tickets are pending or missing, in milliseconds. */
const AGAIN = 1200;

/** @param {import("../app.js").App} app @param {string} token from the e-mail about an offered ticket; confirms the user's address */
export async function showTickets(app, token) {
  document.title = "My tickets - boxoffice";
  const offers = h("div", { class: "stubs" });
  const waits = h("div", { class: "stubs" });
  const body = h("div", { class: "stubs" });
  const page = h("div", { class: "home" }, h("div", { class: "intro" }, h("h1", null, "My tickets")), offers, waits, body);
  fill(app.main, page);
  let alive = true;
  let timer = 0;

  const ask = () =>
    fill(
      body,
      h("div", { class: "empty" }, h("p", null, "Log in to see your tickets."), h("button", { type: "button", class: "button primary", onclick: async () => (await app.logIn()) && load() }, "Log in"), h("p", null, "Bought as a guest? ", h("a", { class: "link", href: "#/forgot" }, "Get your tickets by e-mail"))),
    );

  const load = async () => {
    if (!alive) return;
    if (!app.session.user) return ask();
    if (!body.firstChild) fill(body, h("p", { class: "loading" }, "Loading ..."));
    if (token) await showOffers(app, offers, token, load);
    if (app.session.user.role !== "guest") showWaits(app, waits);
    try {
      const answer = await app.api.get("/user/ticket?limit=100");
      if (!alive) return;
      draw(answer);
      if (answer.complete === false || answer.data.some(waiting)) timer = setTimeout(load, AGAIN);
    } catch (error) {
      if (!alive) return;
      const message = error instanceof Error ? error.message : String(error);
      fill(body, h("p", { class: "notice error", role: "alert" }, message), h("button", { type: "button", class: "button", onclick: load }, "Try again"));
    }
  };

  /** @param {any} answer */
  const draw = (answer) => {
    const pending = answer.data.filter(waiting).length;
    fill(
      body,
      pending > 0 &&
        h("p", { class: "notice", role: "status" }, "Your order is confirmed. Tickets marked \"Delivery pending\" will be ready in a moment. This page updates automatically."),
      answer.complete === false &&
        h("p", { class: "notice", role: "status" }, "Some of your tickets may be missing because part of our system is not responding. This page updates automatically."),
      answer.data.length === 0 && answer.complete !== false
        ? h("div", { class: "empty" }, h("p", null, "No tickets yet."), h("a", { class: "button primary", href: "#/" }, "Find events"))
        : h("ul", { class: "tickets" }, answer.data.map((/** @type {any} */ ticket) => stub(app, ticket))),
    );
  };

  const watch = () => load();
  app.session.listeners.add(watch);
  await load();
  return () => {
    alive = false;
    clearTimeout(timer);
    app.session.listeners.delete(watch);
  };
}

/** Shows the tickets that are offered to the user's address. @param {import("../app.js").App} app @param {HTMLElement} place @param {string} token @param {() => void} accepted */
async function showOffers(app, place, token, accepted) {
  /** @param {unknown} error */
  const failed = (error) => fill(place, h("p", { class: "notice error", role: "alert" }, error instanceof Error ? error.message : String(error)));
  try {
    await app.api.post("/user/email/confirm", { token });
    const { data } = await app.api.get("/user/transfer");
    const accept = async (/** @type {any} */ ticket) => {
      await app.api.post(`/user/transfer/${ticket.id}/accept`, {});
      accepted();
    };
    const offer = (/** @type {any} */ ticket) =>
      h(
        "p",
        { class: "notice" },
        `Someone wants to transfer a ticket for ${ticket.event_summary?.name ?? "an event"} to you. `,
        h("button", { type: "button", class: "button primary", onclick: () => accept(ticket).catch(failed) }, "Accept"),
      );
    fill(place, data.map(offer));
  } catch (error) {
    failed(error);
  }
}

/** Shows the waiting lists that the user is on, and the seats that are held for them. @param {import("../app.js").App} app @param {HTMLElement} place */
async function showWaits(app, place) {
  /** @param {unknown} error */
  const failed = (error) => fill(place, h("p", { class: "notice error", role: "alert" }, error instanceof Error ? error.message : String(error)));
  try {
    const { data } = await app.api.get("/user/waitlist");
    const events = await Promise.all(data.map((/** @type {any} */ entry) => app.api.get(`/event/${entry.event}`)));
    const leave = async (/** @type {string} */ event) => {
      await app.api.request("DELETE", `/event/${event}/waitlist`, { key: newKey() });
      await showWaits(app, place);
    };
    const buy = (/** @type {string} */ event, /** @type {any} */ hold) => {
      localStorage.setItem(holdPlace(event), JSON.stringify({ hold }));
      location.hash = `#/event/${event}`;
    };
    const line = (/** @type {any} */ { event, quantity, position, offer }, /** @type {number} */ number) => {
      const what = `${plural(quantity, "ticket")} for ${events[number].name}`;
      return h(
        "p",
        { class: "notice" },
        offer ? `${what} ${quantity === 1 ? "is" : "are"} held for you until ${dateParts(offer.expires_at, events[number].time_zone).long}. ` : `You are on the waiting list for ${what}. Your position: ${position}. `,
        offer && h("button", { type: "button", class: "button primary", onclick: () => buy(event, offer) }, "Buy now"),
        " ",
        h("button", { type: "button", class: "link", onclick: () => leave(event).catch(failed) }, offer ? "Release the tickets" : "Leave the list"),
      );
    };
    fill(place, data.map(line));
  } catch (error) {
    failed(error);
  }
}

/** @param {any} ticket */
const waiting = (ticket) => ticket.pending === true;

/** Buttons for the ticket's QR code and PDF, which are fetched on demand. @param {import("../app.js").App} app @param {any} ticket */
function papers(app, ticket) {
  const place = h("div", { class: "code", hidden: true });
  const said = h("p", { class: "notice error", role: "alert", hidden: true });
  /** @param {() => Promise<void>} run */
  const tried = async (run) => {
    said.hidden = true;
    try {
      await run();
    } catch (error) {
      said.textContent = error instanceof Error ? error.message : String(error);
      said.hidden = false;
    }
  };
  const show = () =>
    tried(async () => {
      if (!place.firstChild) {
        const drawing = await (await app.api.file(`/user/ticket/${ticket.id}.svg`)).text();
        fill(place, h("img", { src: `data:image/svg+xml,${encodeURIComponent(drawing)}`, alt: "QR code of the ticket. Show it at the entrance." }));
      }
      place.hidden = !place.hidden;
      toggle.setAttribute("aria-expanded", String(!place.hidden));
    });
  const save = () =>
    tried(async () => {
      const url = URL.createObjectURL(await app.api.file(`/user/ticket/${ticket.id}.pdf`));
      h("a", { href: url, download: `${ticket.id}.pdf` }).click();
      setTimeout(() => URL.revokeObjectURL(url), 60_000);
    });
  const reissue = () =>
    tried(async () => {
      if (!confirm("Replace the QR code of this ticket? Printouts and screenshots of the old code will no longer work.")) return;
      await app.api.request("POST", `/user/ticket/${ticket.id}/reissue`, { key: newKey() });
      place.replaceChildren();
      place.hidden = true;
      await show();
    });
  const button = (/** @type {string} */ text, /** @type {() => void} */ onclick) => h("button", { type: "button", class: "button quiet", onclick }, text);
  const toggle = h("button", { type: "button", class: "button quiet", "aria-expanded": "false", onclick: show }, "Show QR code");
  return h("div", { class: "papers" }, toggle, button("Download PDF", save), !ticket.state?.startsWith("checked") && button("New code", reissue), said, place);
}

/** @param {import("../app.js").App} app @param {any} ticket */
function stub(app, ticket) {
  const event = ticket.event_summary ?? null;
  const when = event ? dateParts(event.starts_at, event.time_zone) : null;
  const { seat, area } = ticket;
  const where = seat ? placeText({ section: seat.section ?? seat.seat, row: seat.row, seat: seat.name }) : `${area?.area ?? "Area"} · general admission`;
  const over = { void: "No longer valid", transferred: "Transferred", offered: "Transfer pending" }[ticket.state];
  const state = over ? "void" : waiting(ticket) ? "pending" : "valid";
  const used = { checked_in: "Checked in", checked_out: "Checked out" }[ticket.state];
  const words = { void: over, pending: "Delivery pending", valid: used ?? "Valid" };
  return h(
    "li",
    { class: `stub ${state}` },
    h("div", { class: "date", "aria-hidden": "true" }, when && [h("small", null, when.month), h("b", null, when.day), h("small", null, when.year)]),
    h(
      "div",
      { class: "what" },
      h("strong", null, event?.name ?? "Event"),
      when && h("span", { class: "time" }, when.long),
      event?.venue && h("span", { class: "where" }, icon("place"), [event.venue, event.city].filter(Boolean).join(", ")),
      h("span", { class: "place" }, where),
      state === "valid" && papers(app, ticket),
    ),
    h(
      "div",
      { class: "side" },
      h("span", { class: `badge ${state}` }, words[state]),
      ticket.price && h("span", { class: "paid" }, money(ticket.price)),
      h("code", { title: ticket.id }, ticket.id.slice(-8)),
    ),
  );
}
