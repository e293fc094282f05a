// The form that makes a bundle from coming events with the same plan.

import { count, dateLabel, listOf, longDate } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { read, readAll, useLoad, write } from "../data.js";
import { useBinding } from "../editor/binding.js";
import { feeBody, splitText } from "../editor/fee.js";
import { FeeFold, Fold } from "../editor/sections.js";
import { Picker, useStaffSale } from "../event/picker.js";
import { fieldErrors, Head, hintOf, Input, reasonOf, Section, sum } from "../parts.js";
import { byStart } from "../series/dates.js";
import { Parser } from "../values.js";
import {
  blankBundle,
  bundleBody,
  bundleFee,
  bundleFieldFor,
  DISCOUNT_PERCENT,
  hasWeights,
  obstacleOf,
  offersOf,
  pricesOf,
  sharesOf,
  taxRatesOf,
  untilOf,
} from "./form.js";

/** @import { FullEvent, Schema } from "../../types.js" */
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

/**
 * The regular prices of dates by level, without early tiers and the steps of scarcity. Each date is
 * read once.
 * @param {string[]} ids
 */
function useRegularPrices(ids) {
  const [regular] = useState(/** @type {Choice["regular"]} */ ({}));
  const { error, reload } = useLoad(`regular prices of ${ids}`, async (isWanted) => {
    for (const id of ids) {
      if (regular[id] || !isWanted()) continue;
      /** @type {Schema<"Prices">} */
      const { levels } = await read(`/event/${id}/price`);
      regular[id] = levels.map(({ regular_price: price }) => price.amount);
    }
  });
  return { regular, error, reload };
}

/** @param {{offer: Offer, sale: StaffSale}} props */
function Form({ offer: { listed, dates, ticked }, sale }) {
  const { model, selection } = sale;
  const free = model.areas.map((_, area) => sale.freeIn(area));
  const binding = useBinding(() => blankBundle(ticked, free, model.count > 0));
  const { form, field, refuse } = binding;
  const chosen = dates.filter(({ id }) => form.dates[id]);
  const { regular, error, reload } = useRegularPrices(chosen.map(({ id }) => id));
  // The proposed times stay while the form is open.
  const [now] = useState(() => api.now());
  const choice = { dates, seats: [...selection.chosen], model, regular, now };
  const isLoading = chosen.some(({ id }) => !regular[id]);
  const { isBusy, run } = useAction();
  const publish = async () => {
    const { body, errors } = bundleBody(form, choice);
    refuse(errors);
    if (Object.keys(errors).length > 0) return;
    try {
      const { id } = await write("POST", "/event", body, { isQuiet: true });
      navigate(`/console/e/${id}/overview`, { replace: true });
    } catch (refusal) {
      const found = Object.entries(fieldErrors(refusal)).map(([path, text]) => [
        bundleFieldFor(path),
        text,
      ]);
      refuse(found.length > 0 ? Object.fromEntries(found) : { request: reasonOf(refusal) });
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
      <${Tax} binding=${binding} rates=${taxRatesOf(chosen)} />
      <${SaleTimes} binding=${binding} choice=${choice} />
      <div class="save-bar">
        <${Failure} error=${error} retry=${reload} />
        <${Failure} error=${binding.unplaced.join(" ")} />
        <button
          type="button"
          class="button"
          aria-disabled=${isBusy || isLoading}
          onClick=${() => isLoading || run(publish)}
        >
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
function Prices({ binding, choice, names }) {
  const { form, field } = binding;
  const { first, levels, types, isKnown } = pricesOf(form, choice);
  const { currency } = first.prices[0];
  const typed = bundleFee(form, first);
  const fee = feeBody(typed, new Parser(currency));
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
      hint: hintOf(
        isKnown && t("c-bundle-single", { amount: sum(single, currency) }),
        splitText(fee, text, currency),
      ),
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
        <div>
          <${FeeFold} ...${{ field, typed, fee, currency }} />
          <${Weights} binding=${binding} choice=${choice} />
        </div>
      `}
    <//>
  `;
}

/** @param {{binding: Binding, choice: Choice}} props */
function Weights({ binding: { form, field }, choice }) {
  const shares = sharesOf(form, choice);
  const dates = shares.map(({ date }) => date);
  const line = (/** @type {(typeof shares)[0]} */ { date, share }) =>
    field(`weights/${date.id}`, "c-date", {
      label: dateLabel(date, dates),
      inputmode: "numeric",
      hint: t("c-bundle-share", { percent: 100 * share }),
    });
  const text = t(hasWeights(form, dates) ? "c-bundle-weights-own" : "c-bundle-weights-usual");
  return html`
    <${Fold} name="weights" text=${text}>
      <p class="hint">${t("c-bundle-weights-text")}</p>
      <div class="fields">${shares.map(line)}</div>
    <//>
  `;
}

/** @param {{binding: Binding, rates: number[]}} props `rates` are those of the ticked dates */
function Tax({ binding: { field }, rates }) {
  if (rates.length < 2) return null;
  const texts = rates.map((rate) => t("c-rate", { percent: rate / 10_000 }));
  return html`
    <${Section} title=${t("c-fold-tax")} text=${t("c-bundle-tax-text", { rates: listOf(texts) })}>
      <div class="fields">
        ${field("tax", "c-tax-rate", { inputmode: "decimal", unit: "%", required: true })}
      </div>
    <//>
  `;
}

/** @param {{binding: Binding, choice: Choice}} props */
function SaleTimes({ binding: { form, field }, choice }) {
  const { first, text } = untilOf(form, choice);
  const date = first ? longDate(first.starts_at, first.time_zone) : "…";
  const options = ["now", "at", "hand"].map((name) => [name, t(`c-opening-${name}`)]);
  return html`
    <${Section} title=${t("c-fold-sale")} text=${t("c-bundle-sale-text")}>
      <div class="fields">
        ${field("opening", "c-opening", { options })}
        ${form.opening === "at" && field("opens", "c-opens", { type: "datetime-local" })}
        ${field("until", "c-bundle-until", {
          type: "datetime-local",
          value: text,
          required: true,
          hint: t("c-bundle-until-text", { date }),
        })}
      </div>
    <//>
  `;
}
