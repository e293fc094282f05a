// The form that makes a bundle from coming events with the same plan.

import { count, dateLabel, longDate } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { readAll, useLoad, write } from "../data.js";
import { useBinding } from "../editor/binding.js";
import { Picker, useStaffSale } from "../event/picker.js";
import { fieldErrors, Head, Input, reasonOf, Section, sum } from "../parts.js";
import { byStart } from "../series/dates.js";
import {
  blankBundle,
  bundleBody,
  bundleFieldFor,
  DISCOUNT_PERCENT,
  obstacleOf,
  offersOf,
  pricesOf,
} from "./form.js";

/** @import { FullEvent } from "../../types.js" */
/** @import { StaffSale } from "../event/picker.js" */
/** @import { BundleForm, Choice, Offer } from "./form.js" */
/** @typedef {import("../editor/binding.js").Binding<BundleForm>} Binding */

/** @returns {Promise<FullEvent[]>} the events that have not started, without bundles */
async function readComing() {
  const events = await readAll("/user/event?when=upcoming");
  const isComing = (/** @type {FullEvent} */ event) =>
    event.state !== "cancelled" && (event.date_unknown || Date.parse(event.starts_at) > api.now());
  return events.filter((event) => !event.bundle && isComing(event)).sort(byStart);
}

/** @param {{id?: string}} props `id` is that of the date on whose page the organiser began */
export function NewBundle({ id }) {
  const { data, error, reload, isFresh } = useLoad("dates for a bundle", readComing);
  const [chosen, setChosen] = useState(0);
  const offers = isFresh && data ? offersOf(data, id) : undefined;
  const offer = offers?.[chosen];
  const options = (offers ?? []).map(({ dates }, at) => [
    String(at),
    t("c-bundle-plan-option", { venue: dates[0].venue.name, count: dates.length }),
  ]);
  const onChange = (/** @type {Event} */ { target }) =>
    setChosen(Number(/** @type {HTMLSelectElement} */ (target).value));
  return html`
    <${Head} title=${t("c-bundle-new")}>
      ${id && html`<a class="link" href="/console/e/${id}">${t("c-bundle-back")}</a>`}
    <//>
    <${Failure} error=${error} retry=${reload} />
    ${offers?.length === 0 && html`<p class="lead">${t("c-bundle-too-few")}</p>`}
    ${options.length > 1 && html`
      <${Section} title=${t("c-bundle-plan")} text=${t("c-bundle-plan-text")}>
        <${Input}
          name="plan"
          label=${t("c-venue")}
          options=${options}
          value=${String(chosen)}
          onChange=${onChange}
        />
      <//>
    `}
    ${offer && html`<${WithSeats} key=${chosen} offer=${offer} />`}
  `;
}

/** @param {{offer: Offer}} props */
function WithSeats({ offer }) {
  const { sale, error, load } = useStaffSale(offer.ticked[0] ?? offer.dates[0]);
  if (!sale) return html`<${Failure} error=${error} retry=${load} />`;
  return html`<${Form} offer=${offer} sale=${sale} />`;
}

/** @param {{offer: Offer, sale: StaffSale}} props */
function Form({ offer: { listed, dates, ticked }, sale }) {
  const { model, selection } = sale;
  const free = model.areas.map((_, area) => sale.freeIn(area));
  const binding = useBinding(() => blankBundle(ticked, free, model.count > 0));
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
      label: dateLabel(date, listed),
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
        <div class="checks">${listed.map(line)}</div>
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
