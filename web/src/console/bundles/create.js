// The form that makes a bundle from the dates of a series.

import { count, dateLabel, longDate } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { read, useLoad, write } from "../data.js";
import { useBinding } from "../editor/binding.js";
import { Picker, useStaffSale } from "../event/picker.js";
import { fieldErrors, Head, Input, reasonOf, Section, sum } from "../parts.js";
import { datesOf } from "../series/dates.js";
import {
  blankBundle,
  bundleBody,
  bundleFieldFor,
  DISCOUNT_PERCENT,
  obstacleOf,
  pricesOf,
} from "./form.js";

/** @import { FullEvent } from "../../types.js" */
/** @import { StaffSale } from "../event/picker.js" */
/** @import { BundleForm, Choice } from "./form.js" */
/** @typedef {import("../editor/binding.js").Binding<BundleForm>} Binding */
/**
 * @typedef {object} Series
 * @property {FullEvent[]} coming the dates that have not started
 * @property {FullEvent[]} dates those of them that the bundle can have
 */

/**
 * @param {string} id of a date
 * @returns {Promise<Series>}
 */
async function readSeries(id) {
  const event = await read(`/event/${id}`);
  const coming = (await datesOf(event.series)).filter(
    (date) =>
      date.state !== "cancelled" && (date.date_unknown || Date.parse(date.starts_at) > api.now()),
  );
  return { coming, dates: coming.filter((date) => !obstacleOf(date, event)) };
}

/** @param {{id: string}} props `id` is that of a date */
export function NewBundle({ id }) {
  const { data, error, reload, isFresh } = useLoad(`bundle from ${id}`, () => readSeries(id));
  const series = isFresh ? data : undefined;
  return html`
    <${Head} title=${t("c-bundle-new")}>
      <a class="link" href="/console/e/${id}">${t("c-bundle-back")}</a>
    <//>
    <${Failure} error=${error} retry=${reload} />
    ${series && series.dates.length < 2 && html`<p class="lead">${t("c-bundle-too-few")}</p>`}
    ${series && series.dates.length > 1 && html`<${WithSeats} series=${series} />`}
  `;
}

/** @param {{series: Series}} props */
function WithSeats({ series }) {
  const { sale, error, load } = useStaffSale(series.dates[0]);
  if (!sale) return html`<${Failure} error=${error} retry=${load} />`;
  return html`<${Form} series=${series} sale=${sale} />`;
}

/** @param {{series: Series, sale: StaffSale}} props */
function Form({ series: { coming, dates }, sale }) {
  const { model, selection } = sale;
  const free = model.areas.map((_, area) => sale.freeIn(area));
  const binding = useBinding(() => blankBundle(dates, free, model.count > 0));
  const { form, field, refuse } = binding;
  const choice = { dates, seats: [...selection.chosen], model };
  const { isBusy, run } = useAction();
  const publish = async () => {
    const { body, errors } = bundleBody(form, choice);
    refuse(errors);
    if (Object.keys(errors).length > 0) return;
    try {
      const { id } = await write("POST", "/event", body, { isQuiet: true });
      navigate(`/console/e/${id}/overview`, { replace: true });
    } catch (error) {
      const found = Object.entries(fieldErrors(error)).map(([path, text]) => [
        bundleFieldFor(path),
        text,
      ]);
      refuse(found.length > 0 ? Object.fromEntries(found) : { request: reasonOf(error) });
    }
  };
  const line = (/** @type {FullEvent} */ date) => {
    const obstacle = obstacleOf(date, dates[0]);
    return field(`dates/${date.id}`, "c-date", {
      type: "checkbox",
      label: dateLabel(date, coming),
      disabled: Boolean(obstacle),
      hint: obstacle && t(`c-bundle-other-${obstacle}`),
    });
  };
  const hasAll = dates.every(({ id }) => form.dates[id]);
  const toggleAll = () =>
    binding.set("dates", Object.fromEntries(dates.map(({ id }) => [id, !hasAll])));
  // Enter in a field must not publish, so this is not a form element.
  return html`
    <div class="new-bundle" ref=${binding.root}>
      <${Section} title=${t("c-bundle")} text=${t("c-bundle-text")}>
        ${field("name", "field-name", {
          required: true,
          maxlength: 200,
          hint: t("c-bundle-name-text"),
        })}
      <//>
      <${Section} title=${t("c-bundle-dates")} text=${t("c-bundle-dates-text")}>
        <div class="checks">${coming.map(line)}</div>
        <p>
          <button type="button" class="link" onClick=${toggleAll}>
            ${t(hasAll ? "c-clear" : "c-bundle-all-dates")}
          </button>
        </p>
      <//>
      <${Places} binding=${binding} sale=${sale} />
      <${Prices}
        binding=${binding}
        choice=${choice}
        names=${model.levels.map(({ name }) => name)}
      />
      <${SaleTimes} binding=${binding} dates=${dates} />
      <div class="save-bar">
        <${Failure} error=${binding.unplaced.join(" ")} />
        <button type="button" class="button" aria-disabled=${isBusy} onClick=${() => run(publish)}>
          ${t(form.opening === "now" ? "c-publish-and-sell" : "c-publish")}
        </button>
        <p class="hint">${t("c-bundle-final")}</p>
      </div>
    </div>
  `;
}

/** @param {{binding: Binding, sale: StaffSale}} props */
function Places({ binding: { field }, sale }) {
  const { model, selection } = sale;
  const sections = model.sections.map(({ name, first, count: size }, at) => {
    const seats = Array.from({ length: size }, (_, offset) => first + offset);
    const chosen = seats.filter((seat) => selection.chosen.has(seat)).length;
    // This includes seats that are taken on the map's date, which the bundle may not have.
    const toggle = () => {
      for (const seat of seats) selection.chosen[chosen === size ? "delete" : "add"](seat);
      sale.notify([]);
    };
    return html`
      <${Input}
        type="checkbox"
        name="sections/${at}"
        label=${name}
        hint=${t("c-of", { part: count(chosen), whole: count(size) })}
        checked=${chosen === size}
        indeterminate=${chosen > 0 && chosen < size}
        onChange=${toggle}
      />
    `;
  });
  const areas = model.areas.map(({ name }, at) =>
    field(`areas/${at}`, "c-places", {
      unit: name,
      inputmode: "numeric",
      hint: t("c-bundle-free", { count: sale.freeIn(at) }),
    }),
  );
  return html`
    <${Section}
      title=${t(model.count > 0 ? "c-tab-seats" : "c-places")}
      text=${t("c-bundle-places-text")}
    >
      ${model.count > 0 && html`
        <div class="checks">${sections}</div>
        <${Picker} sale=${sale} tool="rectangle" />
        <p role="status"><b>${t("c-selected", { count: selection.chosen.size })}</b></p>
      `}
      ${areas.length > 0 && html`<div class="fields">${areas}</div>`}
    <//>
  `;
}

/** @param {{binding: Binding, choice: Choice, names: string[]}} props `names` are of the levels */
function Prices({ binding: { form, field }, choice, names }) {
  const { first, levels, types } = pricesOf(form, choice);
  const { currency } = first.prices[0];
  /**
   * @param {string} path
   * @param {string} label
   * @param {(typeof levels)[0]} line
   */
  const amount = (path, label, { at, single, text }) =>
    field(`${path}/${at}`, "c-price", {
      label,
      value: text,
      unit: currency,
      inputmode: "decimal",
      required: true,
      hint: t("c-bundle-single", { amount: sum(single, currency) }),
    });
  return html`
    <${Section}
      title=${t("c-prices")}
      text=${t("c-bundle-prices-text", { percent: DISCOUNT_PERCENT })}
    >
      ${levels.length === 0 && html`<p class="soft">${t("c-bundle-prices-later")}</p>`}
      ${levels.length > 0 && html`
        <div class="fields">
          ${levels.map((level) =>
            amount("prices", names.length > 1 ? names[level.at] : t("c-price"), level),
          )}
          ${types.map((type) => amount("types", type.name, type))}
        </div>
      `}
    <//>
  `;
}

/** @param {{binding: Binding, dates: FullEvent[]}} props */
function SaleTimes({ binding: { form, field }, dates }) {
  const first = dates.find((date) => form.dates[date.id] && !date.date_unknown) ?? dates[0];
  const options = ["now", "at", "hand"].map((name) => [name, t(`c-opening-${name}`)]);
  return html`
    <${Section} title=${t("c-fold-sale")} text=${t("c-bundle-sale-text")}>
      <div class="fields">
        ${field("opening", "c-opening", { options })}
        ${form.opening === "at" && field("opens", "c-opens", { type: "datetime-local" })}
        ${field("until", "c-bundle-until", {
          type: "datetime-local",
          hint: t("c-bundle-until-text", { date: longDate(first.starts_at, first.time_zone) }),
        })}
      </div>
    <//>
  `;
}
