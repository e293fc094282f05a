// What may become a ticket: transfers that are offered to the user, and their waiting lists.

import { newKey } from "../../shared/api.js";
import { shortDate, startText } from "../../shared/format.js";
import { loginUrl } from "../../shared/router.js";
import { api, useEvent, useGet, useInterval } from "../../shared/shop.js";
import { deviceStore, holdPlace, stored, tabStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { placeOf } from "../tickets.js";

/** @import { List, Schema } from "../../types.js" */
/** @import { MyTickets } from "./load.js" */

/** How often the lists are read again, in milliseconds. */
const REFRESH = 15_000;

/**
 * @param {{user: Schema<"Account">, token: string, mine: MyTickets}} props `token` is from the
 *   e-mail about an offer, and confirms the address
 */
export function Inbox({ user, token, mine }) {
  const isGuest = user.role === "guest";
  const [isConfirming, setConfirming] = useState(Boolean(token));
  /** @type {ReturnType<typeof useGet<List<Schema<"Ticket">>>>} */
  const offers = useGet(mine.isFresh && !isGuest && !isConfirming ? "/user/transfer" : null);
  /** @type {ReturnType<typeof useGet<List<Schema<"WaitlistEntry">>>>} */
  const waits = useGet(mine.isFresh && !isGuest ? "/user/waitlist" : null);
  const { error, run } = useAction();
  useInterval(
    () => void (document.hidden || (offers.data && offers.reload(), waits.reload())),
    REFRESH,
  );
  useEffect(() => {
    if (!token || isGuest) return;
    run(async () => {
      await api.post("/user/email/confirm", { token }).finally(() => setConfirming(false));
      tabStore.removeItem("boxoffice.link.offer");
    });
  }, []);
  if (isGuest)
    return html`
      <p class="notice">
        ${t("visitor-offered-text")} <a class="link" href=${loginUrl()}>${t("log-in")}</a>
      </p>
    `;

  const accept = async (/** @type {string} */ id) => {
    await api.post(`/user/transfer/${id}/accept`, {});
    offers.reload();
    mine.expect((tickets) =>
      tickets.some((ticket) => ticket.id === id && ticket.state === "issued"),
    );
  };
  const leave = async (/** @type {Schema<"WaitlistEntry">} */ { event, offer }) => {
    await api.request("DELETE", `/event/${event}/waitlist`, { key: newKey() });
    // Otherwise, every page would ask to pay for the offer until its time is over.
    if (offer && stored(deviceStore, holdPlace(event)).hold?.id === offer.id)
      deviceStore.removeItem(holdPlace(event));
    waits.reload();
  };
  const offer = (/** @type {Schema<"Ticket">} */ ticket) => html`
    <div class="inbox" key=${ticket.id}>
      <div>
        <h2>${t("offer-title", { event: ticket.event_summary?.name ?? "" })}</h2>
        ${ticket.event_summary && html`
          <p>${startText({ ...ticket.event_summary, state: "published" })}</p>
        `}
        <p>${placeOf(ticket)}</p>
      </div>
      <button type="button" class="button outline" onClick=${() => run(() => accept(ticket.id))}>
        ${t("accept-ticket")}
      </button>
    </div>
  `;
  return html`
    <${Failure} error=${error} /> ${offers.data?.data.map(offer)}
    ${waits.data?.data.map((entry) => html`
      <${Waiting} key=${entry.event} entry=${entry} leave=${() => run(() => leave(entry))} />
    `)}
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
            ? t("wait-offer", { count, until: shortDate(offer.expires_at) })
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
