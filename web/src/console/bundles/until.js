// After a date is postponed: offers to let its bundles sell for longer.

import { isUndated, longDate, longDeadline } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { read, useLoad, write } from "../data.js";
import { Ask } from "../parts.js";
import { localOf, Parser } from "../values.js";
import { proposedUntil } from "./form.js";
import { hasStopped } from "./loans.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/** @param {{event: FullEvent}} props a date */
export function MoveUntil({ event }) {
  const { data, error, reload } = useLoad(`bundles of ${event.id}`, async () => {
    /** @type {Schema<"ListOfLoan">} */
    const loans = await read(`/event/${event.id}/loan`);
    /** @type {FullEvent[]} */
    const bundles = await Promise.all(loans.data.map(({ bundle }) => read(`/event/${bundle}`)));
    return bundles.filter((bundle) => bundle.state !== "cancelled" && !hasStopped(bundle));
  });
  return html`
    ${data?.map((bundle) => html`<${Offer} key=${bundle.id} event=${bundle} />`)}
    <${Failure} error=${error} retry=${reload} />
  `;
}

/** @param {{event: FullEvent}} props a bundle */
function Offer({ event: { id, name, bundle, sale, version, time_zone: zone } }) {
  if (!bundle) return null;
  const first = bundle.dates.find((date) => date.state !== "cancelled" && !isUndated(date));
  const proposed =
    first && proposedUntil(Date.parse(first.starts_at), sale?.seats !== 0, api.now());
  const field = {
    name: "bundle/until",
    type: "datetime-local",
    label: t("c-bundle-until"),
    hint: t("c-bundle-until-text", { date: first ? longDate(first.starts_at, zone) : "…" }),
    defaultValue: localOf(Math.max(proposed ?? 0, Date.parse(bundle.until)), zone),
    required: true,
    wide: true,
  };
  const send = (/** @type {Record<string, string>} */ values) => {
    const parse = new Parser("", zone);
    const until = parse.done(parse.time(field.name, values[field.name], true));
    return write("PATCH", `/event/${id}`, { bundle: { until } }, { version });
  };
  return html`
    <div class="actions">
      <p>${t("c-bundle-stops", { name, date: longDeadline(bundle.until, zone) })}</p>
      <${Ask}
        look="link"
        label=${t("c-bundle-move-until")}
        submit=${t("c-save")}
        fields=${[field]}
        send=${send}
      />
    </div>
  `;
}
