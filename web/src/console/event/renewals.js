// Renewals: reserves the seats of an earlier bundle for those who bought it.

import { startText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { readAll, useLoad, write } from "../data.js";
import { Fields, Opens, Table } from "../parts.js";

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
  const [done, setDone] = useState({
    from: "",
    skipped: /** @type {Schema<"SkippedRenewal">[]} */ ([]),
  });
  if (error && !data) return html`<${Failure} error=${error} retry=${reload} />`;
  if (!data?.length) return html`<p role="status">${t(data ? "c-renew-none" : "c-searching")}</p>`;

  const send = async (/** @type {Record<string, string>} */ { from }) => {
    const { reserved, skipped } = await write("POST", `/event/${event.id}/renewals`, { from });
    setDone({ from, skipped });
    return t("c-renewed", { count: reserved });
  };
  // Nothing is chosen at first, because a wrong choice makes many reservations.
  const options = [["", ""], ...data.map((one) => [one.id, `${one.name}, ${startText(one)}`])];
  const fields = [{ name: "from", label: t("c-renew-from"), options, required: true, wide: true }];
  const rows = done.skipped.map(({ order, receipt, buyer, place, reason }) => [
    html`
      <a class="link" target="_blank" href="/console/e/${done.from}/orders/${order}">
        ${buyer.name || buyer.email || receipt}
      </a>
    `,
    place,
    t(`c-renew-${reason}`),
  ]);
  const head = [t("field-name"), t("c-places"), t("c-reason")];
  const title = t("c-renew-skipped", { count: rows.length });
  return html`
    <div class="stack renewals">
      <${Fields} look="button" submit=${t("c-reserve")} fields=${fields} send=${send}>
        <p>${t("c-renew-text")}</p>
      <//>
      ${rows.length > 0 && html`
        <h3>${title}</h3>
        <${Table} label=${title} main=${0} head=${head} rows=${rows} />
      `}
    </div>
  `;
}
