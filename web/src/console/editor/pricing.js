// How the price of one level moves: not at all, in tiers, or by scarcity. The server simulates the
// result for the chart.

import { count, money, shortDeadline } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { Chart } from "../chart.js";
import { Choices, reasonOf, sum, Table } from "../parts.js";
import { moneyOf } from "../values.js";
import { splitText } from "./fee.js";
import {
  blankPolicy,
  hasDoorTier,
  POLICY_TYPES,
  withDoorTier,
  withoutTier,
  withTier,
} from "./policy.js";

/** @import { Schema } from "../../types.js" */
/** @import { PolicyForm, TierBody, TierForm } from "./policy.js" */
/**
 * @typedef {object} PolicyProps
 * @property {import("./binding.js").Binding<any>} binding
 * @property {string} path
 * @property {string} pricePath the field of the level's price, which is also the first tier's
 * @property {string} [price] as it is typed in that field
 * @property {import("./fee.js").Fee | null} [fee]
 * @property {PolicyForm} [policy]
 * @property {string} currency
 * @property {string} zone
 * @property {string} doors when the doors open, as in a date input; empty if unknown
 * @property {unknown} [children] shown before the policy's own fields
 */

/** The points of a chart. */
const POINTS = 120;
const PACES = ["popular", "expected", "slow"];
const TIERS_MAX = 20;
const TIER_NAME_CHARS_MAX = 40;

/** @param {PolicyProps} props */
export function PolicyFields(props) {
  const { binding, path, currency, fee, children } = props;
  const { set, field } = binding;
  const policy = props.policy ?? blankPolicy();
  const { type } = policy;
  const amount = (/** @type {string} */ text) => ({
    inputmode: "decimal",
    unit: currency,
    hint: splitText(fee, text, currency),
  });
  return html`
    <div class="fields">
      <${Choices}
        label=${t("c-fold-pricing")}
        options=${POLICY_TYPES.map((name) => [name, t(`c-policy-${name}`)])}
        value=${type}
        set=${(/** @type {string} */ chosen) => set(path, { ...policy, type: chosen })}
      />
      ${type !== "fixed" && html`<p class="hint is-wide">${t(`c-policy-${type}-text`)}</p>`}
      ${children}
      ${type === "tiers" && html`<${TierFields} ...${props} tiers=${policy.tiers} />`}
      ${type === "scarcity" && html`
        ${field(`${path}/ceiling`, "c-ceiling", amount(policy.ceiling))}
        ${field(`${path}/mayFall`, "c-may-fall", { type: "checkbox" })}
        ${policy.mayFall && field(`${path}/floor`, "c-floor", amount(policy.floor))}
        <p class="hint is-wide">${t("c-rush-needs-queue")}</p>
      `}
    </div>
  `;
}

/** @param {PolicyProps & {tiers: TierForm[]}} props */
function TierFields(props) {
  const { binding, path, pricePath, tiers, fee, currency, zone, doors } = props;
  const { set, field } = binding;
  const setTiers = (/** @type {TierForm[]} */ next) => set(`${path}/tiers`, next);
  const remove = (/** @type {number} */ at) => {
    if (at === 0 && tiers[1].price) set(pricePath, tiers[1].price);
    setTiers(withoutTier(tiers, at));
  };
  const button = (/** @type {string} */ label, /** @type {() => void} */ onClick) => html`
    <button type="button" class="link" onClick=${onClick}>${t(label)}</button>
  `;
  const one = (/** @type {TierForm} */ { name, price }, /** @type {number} */ at) => {
    const own = `${path}/tiers/${at}`;
    return html`
      <div class="fields tier is-wide" role="group" aria-label=${tierName(name, at)}>
        ${field(`${own}/name`, "field-name", { maxlength: TIER_NAME_CHARS_MAX })}
        ${field(at === 0 ? pricePath : `${own}/price`, "c-price", {
          inputmode: "decimal",
          unit: currency,
          hint: splitText(fee, at === 0 ? props.price : price, currency),
        })}
        ${at < tiers.length - 1 && [
          field(`${own}/places`, "c-tier-places", { inputmode: "numeric" }),
          field(`${own}/until`, "c-tier-until", {
            type: "datetime-local",
            hint: t("c-zone-text", { zone }),
          }),
        ]}
        ${tiers.length > 1 && html`<p class="is-wide">${button("c-remove", () => remove(at))}</p>`}
      </div>
    `;
  };
  const addDoor = () => setTiers(withDoorTier(tiers, doors));
  return html`
    ${tiers.map(one)}
    ${tiers.length < TIERS_MAX && html`
      <p class="actions is-wide">
        ${button("c-add-tier", () => setTiers(withTier(tiers)))}
        ${!hasDoorTier(tiers) && button("c-add-door-price", addDoor)}
      </p>
    `}
  `;
}

/**
 * @param {string | undefined} name
 * @param {number} index from 0
 */
export const tierName = (name, index) => name || t("c-tier-number", { number: index + 1 });

/** @param {{tiers: TierBody[], currency: string, zone: string}} props */
export function TierList({ tiers, currency, zone }) {
  const endOf = (/** @type {TierBody} */ { places, until }) => {
    if (!until) return places ? t("c-tier-by-count", { places }) : t("c-tier-rest");
    const date = shortDeadline(until, zone);
    return places ? t("c-tier-by-both", { places, date }) : t("c-tier-by-time", { date });
  };
  const rows = tiers.map((tier, at) => [
    html`<b>${tierName(tier.name, at)}</b>`,
    endOf(tier),
    sum(tier.price ?? 0, currency),
  ]);
  const head = [t("field-name"), t("c-tier-applies"), t("c-price")];
  return html`<${Table} label=${t("c-tiers")} main=${0} head=${head} right=${[2]} rows=${rows} />`;
}

/**
 * @typedef {object} Question
 * @property {{id: string, version: number}} event the server takes dates and places from it
 * @property {number} level
 * @property {number} price in minor units
 * @property {object} policy exactly as it is saved
 */

/**
 * The prices and the revenue of a level at each pace.
 * @param {Question} question
 */
async function simulate({ event, ...body }) {
  const path = `/event/${event.id}/price/preview?consistency=linearizable`;
  /** @type {Schema<"PricePreview">[]} */
  const previews = await Promise.all(PACES.map((pace) => api.post(path, { ...body, pace })));
  const from = Date.parse(previews[0].from);
  const until = Math.max(...previews.map((preview) => Date.parse(preview.until)));
  const times = Array.from({ length: POINTS + 1 }, (_, at) =>
    Math.round(from + ((until - from) * at) / POINTS),
  );
  const series = previews.map(({ prices, sold, revenue }, index) => ({
    label: t(`c-sells-${PACES[index]}`),
    values: times.map(
      (time) => (prices.findLast(({ at }) => Date.parse(at) <= time) ?? prices[0]).price,
    ),
    sold,
    revenue,
  }));
  return { times, series };
}

/** @param {{question: Question, currency: string, zone: string}} props */
export function PolicyChart({ question, currency, zone }) {
  const [{ chart, error }, setState] = useState(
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
  if (!chart) return html`<${Failure} error=${error && reasonOf(error)} />`;

  const format = (/** @type {number} */ amount) =>
    money(moneyOf(Math.round(amount), currency), { exact: amount === 0 });
  const rows = chart.series.map(({ label, sold, revenue }, index) => [
    html`<b>${label}</b> <span class="soft">${t(`c-sells-${PACES[index]}-text`)}</span>`,
    count(sold),
    money(revenue, { exact: true }),
  ]);
  const head = [t("c-fold-sale"), t("c-sold"), t("c-revenue")];
  return html`
    <${Chart} label=${t("c-price-chart")} format=${format} zone=${zone} ...${chart} />
    <${Table} label=${t("c-revenue")} main=${0} head=${head} right=${[1, 2]} rows=${rows} />
    <p class="hint">${t("c-preview-text")}</p>
  `;
}
