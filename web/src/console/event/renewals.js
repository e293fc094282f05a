// Renewals: reserves the seats of an earlier bundle for those who bought it, and mails them a link.

import { longDeadline, money, startText } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { readAll, useLoad, useRead, write } from "../data.js";
import { fieldErrors, Fields, Input, Opens, reasonOf, Table } from "../parts.js";
import { localOf, Parser } from "../values.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/** @param {{event: FullEvent}} props */
export const Renewals = ({ event }) => html`
  <div class="actions">
    <${Opens} label=${t("c-renew")} draw=${() => html`<${Renew} event=${event} />`} />
  </div>
`;

/** @param {{event: FullEvent}} props */
function Renew({ event }) {
  const { data, error, reload } = useLoad(`bundles before ${event.id}`, async () => {
    /** @type {FullEvent[]} */
    const all = await readAll("/user/event");
    return all
      .filter(({ id, bundle, state }) => bundle && id !== event.id && state !== "draft")
      .sort((a, b) => Date.parse(b.starts_at) - Date.parse(a.starts_at));
  });
  const [from, setFrom] = useState("");
  if (error && !data) return html`<${Failure} error=${error} retry=${reload} />`;
  if (!data?.length) return html`<p role="status">${t(data ? "c-renew-none" : "c-searching")}</p>`;

  // Nothing is chosen at first, because a wrong choice sends many e-mails.
  const options = [["", ""], ...data.map((one) => [one.id, `${one.name}, ${startText(one)}`])];
  return html`
    <div class="stack renewals">
      <p>${t("c-renew-text")}</p>
      <${Input}
        name="from"
        label=${t("c-renew-from")}
        options=${options}
        value=${from}
        onChange=${(/** @type {any} */ input) => setFrom(input.target.value)}
      />
      ${from && html`<${Preview} key=${from} event=${event} from=${from} />`}
    </div>
  `;
}

/** @param {{event: FullEvent, from: string}} props */
function Preview({ event, from }) {
  const path = `/event/${event.id}/renewals`;
  const [done, setDone] = useState(/** @type {Schema<"Renewals"> | null} */ (null));
  /** @type {import("../data.js").Read<Schema<"Renewals">>} */
  const { data, error, reload, isFresh } = useRead(done ? null : `${path}?from=${from}`);
  if (done) {
    const text = t("c-renewed", { count: done.reserved, recipients: done.recipients });
    return html`
      <p class="notice good" role="status">${text}</p>
      <${LeftOut} from=${from} renewals=${done} />
    `;
  }
  if (fieldErrors(error).pricing) return html`<${Failure} error=${t("c-renew-pricing")} />`;
  if (!isFresh) return html`<p class="soft" role="status">${t("c-searching")}</p>`;
  if (!data) return html`<${Failure} error=${reasonOf(error)} retry=${reload} />`;

  const { reserved, recipients, lowest_price: lowest, highest_price: highest } = data;
  const { time_zone: zone, on_sale_at: opening = "" } = event;
  const send = async (/** @type {Record<string, string>} */ values) => {
    const parse = new Parser("", zone);
    const end = parse.done(parse.time("expires_at", values.expires_at, true));
    setDone(await write("POST", path, { from, expires_at: end }));
  };
  const deadline = {
    name: "expires_at",
    type: "datetime-local",
    label: t("c-renew-until"),
    hint: t("c-renew-until-text", { date: longDeadline(event.bundle?.until ?? "", zone) }),
    defaultValue: Date.parse(opening) > api.now() ? localOf(opening, zone) : "",
    required: true,
    wide: true,
  };
  const prices = t(lowest?.amount === highest?.amount ? "c-renew-price" : "c-renew-prices", {
    lowest: money(lowest, { exact: true }),
    highest: money(highest, { exact: true }),
  });
  return html`
    <${Fields}
      look="button"
      submit=${t("c-renew-send", { count: recipients })}
      fields=${[deadline]}
      send=${send}
    >
      <div class="notice" role="status">
        <p>${t("c-renew-places", { count: reserved })}</p>
        <p>${t("c-recipients", { count: recipients })}</p>
        ${lowest && html`<p>${prices}</p>`}
      </div>
    <//>
    <${LeftOut} from=${from} renewals=${data} />
  `;
}

/**
 * The buyers who get no e-mail, and the places that are not reserved.
 * @param {{from: string, renewals: Schema<"Renewals">}} props
 */
function LeftOut({ from, renewals: { skipped, without_address: unreachable } }) {
  // A new tab keeps the dialog.
  const link = (/** @type {(typeof unreachable)[0]} */ { order, receipt, buyer }) => html`
    <a class="link" target="_blank" href="/console/e/${from}/orders/${order}">
      ${buyer.name || buyer.email || t("c-order", { receipt })}
    </a>
  `;
  const why = (/** @type {(typeof skipped)[0]} */ { reason, instead: place }) =>
    [t(`c-renew-${reason}`), place && t("c-renew-instead", { place })].filter(Boolean).join(". ");
  const rows = skipped.map((one) => [link(one), one.place, why(one)]);
  const head = [t("field-name"), t("c-places"), t("c-reason")];
  const title = t("c-renew-skipped", { count: rows.length });
  return html`
    ${unreachable.length > 0 && html`
      <h3>${t("c-renew-no-address", { count: unreachable.length })}</h3>
      <p class="hint">${t("c-renew-no-address-text")}</p>
      <ul class="actions">${unreachable.map((one) => html`<li>${link(one)}</li>`)}</ul>
    `}
    ${rows.length > 0 && html`
      <h3>${title}</h3>
      <${Table} label=${title} main=${0} head=${head} rows=${rows} />
    `}
  `;
}
