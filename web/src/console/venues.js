// The venues of the cluster. Everyone can use a venue, but only its owner can correct it; others propose a correction.

import { ApiError } from "../shared/api.js";
import { count } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { html, useState } from "../vendor/preact.js";
import { useList, write } from "./data.js";
import { Ask, Fields, Head, ListEnd, Opens, ownZone, Table, zoneOptions } from "./parts.js";

/** @import { Schema } from "../types.js" */

/** @param {Partial<Schema<"Venue">>} venue */
const fieldsOf = ({ name, city, address, time_zone: zone = ownZone() }) => [
  { name: "name", label: t("field-name"), defaultValue: name, required: true, maxlength: 200 },
  { name: "city", label: t("c-city"), defaultValue: city, required: true },
  { name: "address", label: t("c-address"), defaultValue: address, wide: true },
  { name: "time_zone", label: t("c-time-zone"), defaultValue: zone, options: zoneOptions(zone), wide: true },
];

export function Venues() {
  /** @type {ReturnType<typeof useList<Schema<"Venue">>>} */
  const list = useList("/venue");
  const rows = (list.data?.data ?? [])
    .toSorted((a, b) => a.name.localeCompare(b.name))
    .map((venue) => [
      html`<b>${venue.name}</b>`,
      venue.address ?? venue.city,
      venue.time_zone,
      venue.layout && count(venue.capacity),
      html`<${Opens} key=${venue.id} look="link" label=${t("c-change")} title=${venue.name}
      draw=${(/** @type {() => void} */ close) => html`<${Correction} venue=${venue} close=${close} />`} />`,
    ]);
  const head = [t("field-name"), t("c-address"), t("c-time-zone"), t("c-places"), ""];
  return html`<${Head} title=${t("c-nav-venues")}>
      <${Ask} look="button" label=${t("c-add-venue")} fields=${fieldsOf({})}
        send=${(/** @type {object} */ values) => write("POST", "/venue", values)} />
    <//>
    <div class="stack">
      ${rows.length > 0 && html`<${Table} label=${t("c-nav-venues")} main=${0} head=${head} right=${[3, 4]} rows=${rows} />`}
      <${ListEnd} list=${list} empty=${t("c-no-venues")} />
    </div>`;
}

/** @param {{venue: Schema<"Venue">, close: () => void}} props */
function Correction({ venue, close }) {
  const [proposal, setProposal] = useState("");
  const save = async (/** @type {Record<string, string>} */ values) => {
    try {
      await write("PATCH", `/venue/${venue.id}`, values, { version: venue.version });
      close();
    } catch (error) {
      if (!(error instanceof ApiError && [403, 404].includes(error.status))) throw error;
      setProposal(Object.values(values).filter(Boolean).join(", "));
    }
  };
  if (!proposal) return html`<${Fields} look="button" submit=${t("c-save")} fields=${fieldsOf(venue)} send=${save} />`;
  const propose = async (/** @type {object} */ values) => (await write("POST", `/venue/${venue.id}/correction`, values), t("c-proposed"));
  const fields = [{ name: "text", label: t("c-proposal"), rows: 4, defaultValue: proposal, required: true, wide: true }];
  return html`<${Fields} key="proposal" look="button" submit=${t("c-propose")} fields=${fields} send=${propose}>
    <p class="notice" role="alert">${t("c-foreign-venue")}</p>
  <//>`;
}
