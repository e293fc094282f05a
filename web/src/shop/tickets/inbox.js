// What may become a ticket: transfers that are offered to the user, and their waiting lists.

import { ApiError, newKey } from "../../shared/api.js";
import { shortDeadline, startText } from "../../shared/format.js";
import { loginUrl } from "../../shared/router.js";
import { api, useEvent, useGet, useInterval } from "../../shared/shop.js";
import { deviceStore, holdPlace, stored, tabStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { EditAnswers, placeOf } from "../tickets.js";
import { ALL_DATES, Skipped } from "./all-dates.js";
import { bySeat, isOwned } from "./stored.js";

/** @import { List, Schema } from "../../types.js" */
/** @import { AllDates } from "./all-dates.js" */
/** @import { MyTickets } from "./load.js" */
/** @typedef {ReturnType<typeof bySeat>[number]} Offered */

/** How often the lists are read again, in milliseconds. */
const REFRESH = 15_000;

/**
 * @param {{user: Schema<"Account">, token: string, event: string | null, mine: MyTickets}} props
 *   `token` and `event` are from the e-mail about an offer. The token confirms the address.
 */
export function Inbox({ user, token, event, mine }) {
  const isGuest = user.role === "guest";
  const [isConfirming, setConfirming] = useState(Boolean(token));
  /** @type {ReturnType<typeof useGet<List<Schema<"Ticket">> & {complete?: boolean}>>} */
  const offers = useGet(mine.isFresh && !isGuest && !isConfirming ? "/user/transfer" : null);
  /** @type {ReturnType<typeof useGet<List<Schema<"WaitlistEntry">>>>} */
  const waits = useGet(mine.isFresh && !isGuest ? "/user/waitlist" : null);
  const { error, run } = useAction();
  // Whether the link is for this account, or else why it opens no offer.
  const [link, setLink] = useState(/** @type {"" | "own" | "other-account" | "expired"} */ (""));
  // The offer that was gone when the user accepted it.
  const [missed, setMissed] = useState(/** @type {Schema<"Ticket"> | undefined} */ (undefined));
  // An acceptance that has stopped halfway continues if it is sent again as it was.
  const [unfinished] = useState(
    /** @type {Map<string, {path: string, key: string}>} */ (new Map()),
  );
  const [accepted, setAccepted] = useState(
    /** @type {Parameters<typeof Skipped>[0]} */ ({ tickets: [] }),
  );
  useInterval(
    () => void (document.hidden || (offers.data && offers.reload(), waits.reload())),
    REFRESH,
  );
  useEffect(() => {
    if (!token || isGuest) return;
    run(async () => {
      try {
        await api.post("/user/email/confirm", { token });
        setLink("own");
      } catch (error) {
        if (!(error instanceof ApiError && error.code === "link_expired")) throw error;
        // The link stays for the right account.
        if (error.problem.reason === "other_account") return setLink("other-account");
        setLink("expired");
      } finally {
        setConfirming(false);
      }
      tabStore.removeItem("boxoffice.link.offer");
    });
  }, []);
  if (isGuest)
    return html`
      <p class="notice">
        ${t("visitor-offered-text")} <a class="link" href=${loginUrl()}>${t("log-in")}</a>
      </p>
    `;

  const accept = async (/** @type {Offered} */ { key: seat, tickets }) => {
    const [{ id }] = tickets;
    const path = `/user/transfer/${id}/accept${tickets.length > 1 ? ALL_DATES : ""}`;
    const request = unfinished.get(seat) ?? { path, key: newKey() };
    unfinished.set(seat, request);
    /** @type {{all_dates?: AllDates} | null} */
    const done = await api.post(request.path, {}, { key: request.key }).catch((error) => {
      if (!(error instanceof ApiError) || error.isTemporary || error.unknown) throw error;
      unfinished.delete(seat);
      if (error.status !== 404) throw error;
      return null;
    });
    unfinished.delete(seat);
    setMissed(done ? undefined : tickets[0]);
    if (!done) return void (offers.reload(), mine.reload());
    setLink("");
    const result = done.all_dates;
    setAccepted({ result, tickets });
    offers.reload();
    const ids = result?.changed.map(({ ticket }) => ticket) ?? [id];
    mine.expect((all) =>
      ids.every((id) => all.some((ticket) => ticket.id === id && ticket.state === "issued")),
    );
  };
  const leave = async (/** @type {Schema<"WaitlistEntry">} */ { event, offer }) => {
    await api.request("DELETE", `/event/${event}/waitlist`, { key: newKey() });
    // Otherwise, every page would ask to pay for the offer until its time is over.
    if (offer && stored(deviceStore, holdPlace(event)).hold?.id === offer.id)
      deviceStore.removeItem(holdPlace(event));
    waits.reload();
  };
  // One form serves all dates of a bundle. The doors of the first may be open already.
  const received = accepted.tickets
    .flatMap(({ id }) => mine.tickets?.find((one) => one.id === id && isOwned(one)) ?? [])
    .at(-1);
  const isLinked = (/** @type {Pick<Schema<"Ticket">, "bundle"> & {event: unknown}} */ one) =>
    [one.bundle?.event, Object(one.event).id ?? one.event].includes(event);
  const open = bySeat(offers.data?.data ?? []).filter(
    ({ tickets: [{ id, epoch }] }) => id !== missed?.id || epoch !== missed.epoch,
  );
  const isGone = missed
    ? !mine.tickets?.some((one) => one.id === missed.id && isOwned(one))
    : link === "own" &&
      event &&
      offers.data?.complete &&
      ![...offers.data.data, ...(mine.tickets ?? [])].some(isLinked);
  return html`
    <${Failure} error=${error} />
    ${link === "expired" && html`<${Failure} error=${t("offer-expired")} />`}
    ${link === "other-account" && html`
      <p class="notice error" role="alert">
        ${t("offer-other-account", { email: user.email })}${" "}
        <a class="link" href=${loginUrl()}>${t("log-in")}</a>
      </p>
    `}
    ${isGone && html`<${Gone} event=${missed?.event ?? event} offer=${missed?.offer} />`}
    <${Skipped} ...${accepted} />
    ${received && html`<${EditAnswers} key=${received.id} ticket=${received} mine=${mine} isNew />`}
    ${open.map((one) => html`
      <${Offer} key=${one.key} tickets=${one.tickets} accept=${() => run(() => accept(one))} />
    `)}
    ${waits.data?.data.map((entry) => html`
      <${Waiting} key=${entry.event} entry=${entry} leave=${() => run(() => leave(entry))} />
    `)}
  `;
}

/**
 * Says why an offer is no longer open.
 * @param {{event: string, offer?: Schema<"Offer">}} props
 */
function Gone({ event: id, offer }) {
  /** @type {ReturnType<typeof useGet<Schema<"Event">>>} */
  const { data: event, error } = useGet(`/event/${encodeURIComponent(id)}`);
  if (!event && !error) return null;
  const isExpired = offer && Date.parse(offer.expires_at) <= api.now();
  const why = isExpired ? "offer-expired" : "offer-taken-back";
  return html`<${Failure} error=${t(event?.state === "cancelled" ? "offer-cancelled" : why)} />`;
}

/**
 * One ticket, or the dates of one seat of a bundle.
 * @param {{tickets: Schema<"Ticket">[], accept: () => void}} props
 */
function Offer({ tickets, accept }) {
  const [{ event_summary: first, bundle }] = tickets;
  const count = tickets.length;
  const title =
    count > 1
      ? t("offer-dates-title", { count, name: bundle?.name ?? "" })
      : t("offer-title", { event: first?.name ?? "" });
  const date = (/** @type {Schema<"Ticket">} */ { event_summary: one }) =>
    one && html`<p>${startText({ ...one, state: "published" })}${count > 1 && `, ${one.name}`}</p>`;
  return html`
    <div class="inbox">
      <div>
        <h2>${title}</h2>
        <p><b>${[...new Set(tickets.map(placeOf))].join("; ")}</b></p>
        ${tickets.map(date)}
      </div>
      <button type="button" class="button outline" onClick=${accept}>
        ${count > 1 ? t("accept-dates", { count }) : t("accept-ticket")}
      </button>
    </div>
  `;
}

/** @param {{entry: Schema<"WaitlistEntry">, leave: () => void}} props */
function Waiting({ entry: { event: id, quantity: count, position = 0, offer }, leave }) {
  const { data: event } = useEvent(id);
  if (!event) return null;
  return html`
    <div class="inbox">
      <div>
        <h2><a href="/e/${id}">${event.name}</a></h2>
        <p class=${offer ? "signal" : ""}>
          ${offer
            ? t("wait-offer", { count, until: shortDeadline(offer.expires_at, event.time_zone) })
            : t("wait-position", { count, position })}
        </p>
      </div>
      <button type="button" class="link" onClick=${leave}>
        ${t(offer ? "wait-release" : "wait-leave")}
      </button>
      ${offer && html`
        <a class="button outline" href="/checkout/${id}/${offer.id}">${t("pay-now")}</a>
      `}
    </div>
  `;
}
