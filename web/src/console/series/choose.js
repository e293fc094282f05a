// Puts a date into a series, or takes it out.

import { startText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { readAll, refresh, useLoad, write } from "../data.js";
import { Fields, Opens } from "../parts.js";

/** @import { FullEvent } from "../../types.js" */
/** @typedef {{series: string | null}} Change */
/** @typedef {{event: FullEvent, change?: (body: Change) => Promise<unknown>}} Props */

/**
 * @param {FullEvent} event
 * @param {Change} body
 */
const patch = ({ id, version }, body) => write("PATCH", `/event/${id}`, body, { version });

/** @param {Props} props `change` saves the event, if an editor has it open */
export const ChooseSeries = (props) => html`
  <${Opens}
    label=${t("c-choose-series")}
    draw=${(/** @type {() => void} */ close) => html`<${Choice} ...${props} close=${close} />`}
  />
`;

/** @returns {Promise<FullEvent[]>} */
const loadUpcoming = () => readAll("/user/event?when=upcoming");

/** @param {Props & {close: () => void}} props */
function Choice({ event, change = (body) => patch(event, body), close }) {
  const { data, error, reload, isFresh } = useLoad("series to choose", loadUpcoming);
  if (!data || !isFresh) return html`<${Failure} error=${error} retry=${reload} />`;
  const others = data.filter(
    ({ id, bundle, state }) => id !== event.id && !bundle && state !== "cancelled",
  );
  // An event without a series starts one, whose key is its id.
  const dates = [...others, ...(event.series ? [event] : [])];
  const firsts = new Map(dates.toReversed().map((date) => [date.series ?? date.id, date]));
  const options = [...firsts]
    .toReversed()
    .map(([key, first]) => [
      key,
      first.series
        ? t("c-series-from", { name: first.name, date: startText(first) })
        : `${first.name}, ${startText(first)}`,
    ]);
  const send = async (/** @type {Record<string, string>} */ { series }) => {
    const first = firsts.get(series);
    if (first && !first.series) await patch(first, { series });
    await change({ series: series || null });
    refresh();
    close();
    announce(t("command-done"));
  };
  const field = {
    name: "series",
    label: t("c-import-series"),
    hint: t("c-choose-series-text"),
    options: [["", t("c-no-series")], ...options],
    defaultValue: event.series ?? "",
    wide: true,
  };
  return html`<${Fields} look="button" submit=${t("c-save-changes")} fields=${[field]} send=${send} />`;
}
