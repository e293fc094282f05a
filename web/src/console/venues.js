// The venues of the cluster. Every coordinator can use and correct them.

import { count } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { html } from "../vendor/preact.js";
import { useList, write } from "./data.js";
import { Ask, Head, ListEnd, ownZone, Table, zoneOptions } from "./parts.js";
import { Invalid } from "./values.js";

/** @import { Schema } from "../types.js" */

/** @param {Partial<Schema<"Venue">>} venue */
const fieldsOf = ({ name, city, address, time_zone: zone = ownZone() }) => [
  { name: "name", label: t("field-name"), defaultValue: name, required: true, maxlength: 200 },
  { name: "city", label: t("c-city"), defaultValue: city, required: true },
  { name: "address", label: t("c-address"), defaultValue: address, wide: true },
  {
    name: "time_zone",
    label: t("c-time-zone"),
    defaultValue: zone,
    options: zoneOptions(zone),
    wide: true,
  },
];

/**
 * @param {Schema<"Venue">} venue
 * @param {object} values
 */
const change = ({ id, version }, values) =>
  write("PATCH", `/venue/${id}`, values, { version }).catch((error) => {
    throw error.code === "field_frozen" ? new Invalid("time_zone", t("c-zone-fixed")) : error;
  });

export function Venues() {
  /** @type {ReturnType<typeof useList<Schema<"Venue">>>} */
  const list = useList("/venue");
  const rows = (list.data ?? [])
    .toSorted((a, b) => a.name.localeCompare(b.name))
    .map((venue) => [
      html`<b>${venue.name}</b>`,
      venue.address ?? venue.city,
      venue.time_zone,
      venue.layout && count(venue.capacity),
      html`
        <${Ask}
          key=${venue.id}
          look="link"
          label=${t("c-change")}
          title=${venue.name}
          submit=${t("c-save")}
          fields=${fieldsOf(venue)}
          send=${(/** @type {object} */ values) => change(venue, values)}
        />
      `,
    ]);
  const head = [t("field-name"), t("c-address"), t("c-time-zone"), t("c-places"), ""];
  return html`
    <${Head} title=${t("c-nav-venues")}>
      <${Ask}
        look="button"
        label=${t("c-add-venue")}
        fields=${fieldsOf({})}
        send=${(/** @type {object} */ values) => write("POST", "/venue", values)}
      />
    <//>
    <div class="stack">
      ${rows.length > 0 && html`
        <${Table} label=${t("c-nav-venues")} main=${0} head=${head} right=${[3, 4]} rows=${rows} />
      `}
      <${ListEnd} list=${list} empty=${t("c-no-venues")} />
    </div>
  `;
}
