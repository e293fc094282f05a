// Copies an event to a list of dates, such as a run of performances.

import { navigate } from "../shared/router.js";
import { t } from "../shared/texts.js";
import { Failure, useAction } from "../shared/ui.js";
import { html, useRef } from "../vendor/preact.js";
import { read, write } from "./data.js";
import { useBinding } from "./editor/binding.js";
import { beginningNow, bodyOf, formOf } from "./editor/form.js";
import { fieldErrors, Opens, reasonOf } from "./parts.js";
import { DAY, Parser } from "./values.js";

/** @import { FullEvent, Schema } from "../types.js" */

/** A time of a date input, some milliseconds later on the wall clock. @param {string} local @param {number} ms */
const later = (local, ms) => local && new Date(Date.parse(`${local}Z`) + ms).toISOString().slice(0, 16);

/** @param {{id: string, before?: () => Promise<unknown>}} props `before` saves the original */
export const Duplicate = ({ id, before }) =>
  html`<${Opens} label=${t("c-duplicate")} draw=${() => html`<${Dates} id=${id} before=${before} />`} />`;

/** @param {string} id */
async function originalOf(id) {
  /** @type {FullEvent} */
  const event = await read(`/event/${id}?expand=venue,performers`);
  /** @type {Schema<"Prices"> | null} */
  const prices = event.status !== "draft" && event.dynamic_pricing ? await read(`/event/${id}/price`) : null;
  return {
    event,
    form: formOf(
      event,
      await read(`/layout/${event.layout}/compact`),
      prices?.levels.map(({ policy }) => policy),
    ),
  };
}

/** @param {{id: string, before?: () => Promise<unknown>}} props */
function Dates({ id, before }) {
  const { form, set, field, refuse, root, unplaced } = useBinding(() => ({ dates: [""], publish: false }));
  const { isBusy, error, run } = useAction();
  const pricing = useRef(/** @type {ReturnType<typeof beginningNow> | null} */ (null));
  const copy = async () => {
    await before?.();
    const { event, form: original } = await originalOf(id);
    // Another attempt must send the same bodies, which then keep their keys.
    original.pricing = pricing.current ??= beginningNow(original.pricing);
    const parse = new Parser("", event.time_zone);
    form.dates.forEach((date, at) => parse.time(`dates/${at}`, date, true));
    if (Object.keys(parse.errors).length > 0) return refuse(parse.errors);
    for (const [at, start] of form.dates.entries()) {
      const shift = Date.parse(`${start}Z`) - Date.parse(`${original.start}Z`);
      const hasOpened = Date.parse(event.on_sale_at ?? "") < Date.now();
      const sale = { ...original.sale, ends: later(original.sale.ends, shift), opening: hasOpened ? "now" : original.sale.opening };
      const { body } = bodyOf({ ...original, start, end: later(original.end, shift), sale });
      const ids = { venue: event.venue.id, plan: event.layout, performers: event.performers.map((one) => one.id) };
      try {
        await write("POST", "/event", { ...body, ...ids, draft: !form.publish }, { isQuiet: true });
      } catch (cause) {
        // The dates that are done leave the list, so that another attempt does not repeat them.
        set("dates", form.dates.slice(at));
        return refuse({ "dates/0": Object.values(fieldErrors(cause))[0] ?? reasonOf(cause) });
      }
    }
    navigate("/console");
  };
  const { dates } = form;
  return html`<form class="form" ref=${root} onSubmit=${(/** @type {Event} */ event) => (event.preventDefault(), run(copy))}>
    <p>${t("c-duplicate-text")}</p>
    ${dates.map((_, at) => field(`dates/${at}`, "c-start", { type: "datetime-local", unit: String(at + 1) }))}
    <p class="actions">
      <button type="button" class="link" onClick=${() => set("dates", [...dates, later(dates[dates.length - 1], DAY)])}>
        ${t("c-add-date")}
      </button>
      ${
        dates.length > 1 &&
        html`<button type="button" class="link" onClick=${() => set("dates", dates.slice(0, -1))}>
        ${t("c-remove-date")}
      </button>`
      }
    </p>
    ${field("publish", "c-publish-copies", { type: "checkbox" })}
    <${Failure} error=${error ?? unplaced.join(" ")} />
    <p><button class="button" aria-disabled=${isBusy}>${t("c-create-copies", { count: dates.length })}</button></p>
  </form>`;
}
