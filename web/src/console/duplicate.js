// Adds dates to an event, as copies of it. A date that exists is left out, so the
// form can be sent again.

import { datePart } from "../shared/format.js";
import { navigate } from "../shared/router.js";
import { t } from "../shared/texts.js";
import { Failure, useAction } from "../shared/ui.js";
import { html } from "../vendor/preact.js";
import { read, readAll, useRead, write } from "./data.js";
import { useBinding } from "./editor/binding.js";
import { schedule } from "./schedule.js";
import { fieldErrors, Opens, reasonOf } from "./parts.js";
import { useDates } from "./series/dates.js";
import { DAY, localOf, nextWeek, shifted } from "./values.js";

/** @import { FullEvent } from "../types.js" */
/**
 * @typedef {{
 *   id: string,
 *   draft?: import("./editor/draft.js").Draft,
 *   publish?: () => Promise<void>,
 * }} Props the editor passes all three
 */

const QUIET = { isQuiet: true };
const startOf = (/** @type {FullEvent} */ date) =>
  date.state === "cancelled" || date.date_unknown ? "" : localOf(date.starts_at, date.time_zone);

/** @param {Props} props */
export const Duplicate = (props) => html`
  <${Opens} label=${t("c-duplicate")} draw=${() => html`<${Dates} ...${props} />`} />
`;

/**
 * Returns an error for each failed date.
 * @param {Props} props
 * @param {{
 *   dates: string[],
 *   names: string[],
 *   hasNames: boolean,
 *   publish: boolean,
 *   isSeries: boolean,
 * }} form a date without a name gets that of the original
 */
async function addDates({ id, draft }, { dates, names, hasNames, publish, isSeries }) {
  const event = await read(`/event/${id}`);
  const series = isSeries ? (event.series ?? id) : null;
  if (series && !event.series)
    await (draft?.send({ series }) ??
      write("PATCH", `/event/${id}`, { series }, { version: event.version }));
  const atVenue = (await readAll("/user/event?when=upcoming")).filter(
    ({ venue, bundle }) => venue.id === event.venue && !bundle,
  );
  const errors = /** @type {Record<string, string>} */ ({});
  for (const [at, start] of dates.entries()) {
    const name = (hasNames && names[at]?.trim()) || event.name;
    const known = atVenue.find(
      (date) => startOf(date) === start && (series ? date.series === series : date.name === name),
    );
    try {
      if (!known)
        await schedule(
          "POST",
          "/event",
          { copy_of: id, name, series, starts_local: start, draft: !publish },
          QUIET,
        );
      else if (publish && known.state === "draft" && known.id !== id)
        await schedule("POST", `/event/${known.id}/publish`, {}, QUIET);
    } catch (error) {
      errors[`dates/${at}`] = Object.values(fieldErrors(error))[0] ?? reasonOf(error);
    }
  }
  return { series, errors };
}

/** @param {Props} props */
function Dates({ id, draft, publish }) {
  const { form, set, field, refuse, root, unplaced } = useBinding(() => ({
    dates: [""],
    names: [""],
    hasNames: false,
    publish: false,
    isSeries: true,
  }));
  const { dates } = form;
  const { isBusy, error, run } = useAction();
  const event = /** @type {FullEvent | undefined} */ (
    useRead(`/event/${id}?expand=venue,performers`).data
  );
  const series = useDates(event?.series);
  const existing = (series.data ?? []).concat(event ?? []).map(startOf);
  const copy = async () => {
    if (await draft?.save(true)) return refuse({ request: t("c-duplicate-unsaved") });
    const wrong = dates.findIndex((start, at) => !start || dates.indexOf(start) < at);
    if (wrong >= 0)
      return refuse({ [`dates/${wrong}`]: t(dates[wrong] ? "c-date-twice" : "c-invalid-time") });
    const { series: key, errors } = await addDates({ id, draft }, form);
    if (Object.keys(errors).length > 0)
      return refuse({ ...errors, request: t("c-duplicate-failed") });
    if (form.publish) await publish?.();
    navigate(key ? `/console#${key}` : "/console");
  };
  const typed = dates.filter(Boolean);
  const all = [...existing, ...typed].filter(Boolean).sort();
  const names = dates.map((_, at) => form.names[at] ?? "");
  const add = (/** @type {string[]} */ more) =>
    set("", { ...form, dates: [...typed, ...more], names: names.filter((_, at) => dates[at]) });
  const remove = (/** @type {number} */ at) =>
    set("", { ...form, dates: dates.toSpliced(at, 1), names: names.toSpliced(at, 1) });
  const link = (/** @type {string} */ text, /** @type {() => void} */ change) => html`
    <button type="button" class="link" onClick=${() => isBusy || change()}>
      ${t(text)}
    </button>
  `;
  const line = (/** @type {string} */ start, /** @type {number} */ at) => {
    const unit = [
      at + 1,
      ...(shifted(start, 0) && [datePart(`${start}Z`, "UTC", { weekday: "long" })]),
    ].join(", ");
    return html`
      <div class="date-line">
        ${field(`dates/${at}`, "c-start", {
          type: "datetime-local",
          unit,
          hint: start && existing.includes(start) && t("c-date-exists"),
        })}
        ${dates.length > 1 && link("c-remove-date", () => remove(at))}
        ${form.hasNames &&
          field(`names/${at}`, "field-name", {
            unit: at + 1,
            placeholder: event?.name,
            wide: true,
          })}
      </div>
    `;
  };
  return html`
    <form
      class="form"
      ref=${root}
      onSubmit=${(/** @type {Event} */ event) => (event.preventDefault(), run(copy))}
    >
      <p>${t("c-duplicate-text")}</p>
      ${dates.map(line)}
      <p class="actions">
        ${link("c-add-date", () => add([shifted(typed.at(-1) ?? all.at(-1) ?? "", DAY)]))}
        ${event &&
          series.isFresh &&
          all.length > 0 &&
          link("c-add-week", () => add(nextWeek(all)))}
      </p>
      ${field("hasNames", "c-name-dates", { type: "checkbox", hint: t("c-name-dates-text") })}
      ${field("isSeries", "c-as-series", { type: "checkbox", hint: t("c-as-series-text") })}
      ${field("publish", "c-publish-copies", {
        type: "checkbox",
        hint: draft && t("c-publish-original"),
      })}
      <${Failure} error=${error ? reasonOf(error) : unplaced.join(" ")} />
      <p>
        <button class="button" aria-disabled=${isBusy}>
          ${t("c-create-copies", { count: dates.length })}
        </button>
      </p>
    </form>
  `;
}
