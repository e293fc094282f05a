// How the price of one level moves: not at all, in steps, or by demand. The server simulates the
// result for the chart.

import { money } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { Chart } from "../chart.js";
import { Choices } from "../parts.js";
import { DAY, moneyOf } from "../values.js";
import { placesIn, policyForm } from "./form.js";

/** @import { Schema } from "../../types.js" */

/** The points of a chart. */
const POINTS = 60;
/** The most steps that a simulation may take. */
const STEPS = 400;

/**
 * @param {{
 *   binding: import("./binding.js").Binding<any>,
 *   path: string,
 *   policy?: import("./form.js").PolicyForm,
 *   currency: string,
 * }} props
 */
export function PolicyFields({ binding: { set, field }, path, policy: given, currency }) {
  const policy = given ?? policyForm(undefined, 0);
  const { type, steps } = policy;
  const amount = { inputmode: "decimal", unit: currency };
  const options = ["fixed", "tiers", "demand"].map((name) => [name, t(`c-policy-${name}`)]);
  const button = (/** @type {string} */ label, /** @type {unknown} */ next) => html`
    <button type="button" class="link" onClick=${() => set(`${path}/steps`, next)}>${label}</button>
  `;
  return html`
    <div class="fields">
      <${Choices}
        label=${t("c-fold-pricing")}
        options=${options}
        value=${type}
        set=${(/** @type {string} */ chosen) => set(path, { ...policy, type: chosen })}
      />
      ${type !== "fixed" && html`<p class="hint is-wide">${t(`c-policy-${type}-text`)}</p>`}
      ${type === "tiers" && html`
        ${steps.map((_, at) => [
          field(`${path}/steps/${at}/after`, "c-step-after", { inputmode: "numeric" }),
          field(`${path}/steps/${at}/price`, "c-step-price", amount),
        ])}
        <p class="actions is-wide">
          ${button(t("c-add-step"), [...steps, { after: "", price: "" }])}
          ${steps.length > 1 && button(t("c-remove-step"), steps.slice(0, -1))}
        </p>
      `}
      ${type === "demand" && [
        field(`${path}/floor`, "c-floor", amount),
        field(`${path}/ceiling`, "c-ceiling", amount),
      ]}
    </div>
  `;
}

/**
 * @typedef {{
 *   event: string,
 *   layout: string,
 *   level: number,
 *   policy: object,
 *   from: number,
 *   until: number,
 * }} Question
 */

/**
 * The prices of a level if it sells out in half the time, and if only half of it sells.
 * @param {Question} question
 */
async function simulate({ event, layout, level, policy, from, until }) {
  const places = placesIn(await api.get(`/layout/${layout}/compact`))[level];
  const times = Array.from({ length: POINTS + 1 }, (_, at) =>
    Math.round(from + ((until - from) * at) / POINTS),
  );
  // With its real interval, a sale of months has more steps than the server simulates.
  const interval = "curve" in policy && {
    interval_s: Math.min(7 * (DAY / 1000), Math.max(300, Math.ceil((until - from) / 1000 / STEPS))),
  };
  const run = async (/** @type {string} */ label, /** @type {number} */ pace) => {
    const sales = times.map((at, point) => ({
      at: new Date(at),
      sold: Math.min(places, Math.round((places * pace * point) / POINTS)),
    }));
    /** @type {Schema<"PricePreview">} */
    const { prices } = await api.post(`/event/${event}/price/preview`, {
      level,
      policy: { ...policy, ...interval },
      sales,
    });
    return {
      label,
      values: times.map(
        (time) => (prices.findLast(({ at }) => Date.parse(at) <= time) ?? prices[0]).price,
      ),
    };
  };
  return {
    times,
    series: await Promise.all([run(t("c-sells-fast"), 2), run(t("c-sells-slowly"), 0.5)]),
  };
}

/** @param {{question: Question, currency: string, zone: string}} props */
export function PolicyChart({ question, currency, zone }) {
  const [state, setState] = useState(
    /** @type {{chart?: Awaited<ReturnType<typeof simulate>>, error?: unknown}} */ ({}),
  );
  useEffect(() => {
    let isCurrent = true;
    const ask = () =>
      simulate(question)
        .then(
          (chart) => ({ chart }),
          (error) => ({ error }),
        )
        .then((next) => isCurrent && setState(next));
    const timer = setTimeout(ask, 300);
    return () => ((isCurrent = false), clearTimeout(timer));
  }, [JSON.stringify(question)]);
  const format = (/** @type {number} */ amount) =>
    money(moneyOf(Math.round(amount), currency), { exact: amount === 0 });
  return html`
    <${Failure} error=${state.error} />
    ${state.chart && html`
      <${Chart} label=${t("c-price-chart")} format=${format} zone=${zone} ...${state.chart} />
    `}
  `;
}
