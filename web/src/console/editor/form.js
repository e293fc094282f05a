// What an organiser has typed about an event, and how it becomes a request. Pure. Errors are named
// by the path of their field in the form.

import { ownColors } from "../../shared/map/colors.js";
import { t } from "../../shared/texts.js";
import {
  currencyIn,
  decimalsOf,
  localOf,
  MINUTE,
  Parser,
  rateText,
  scaled,
  unscaled,
} from "../values.js";
import { FEE_FIELDS, feeBody, feeForm, storedFee } from "./fee.js";
import { movedTiers, POLICY_TYPES, policyBody, policyForm, startingPrice } from "./policy.js";
import { blankLine, layoutOf } from "./rows.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { PolicyForm } from "./policy.js" */
/** @typedef {ReturnType<typeof blankForm>} EventForm */
/** @typedef {ReturnType<typeof questionForm>} QuestionForm */
/**
 * @typedef {object} StoredPlan
 * @property {string} id
 * @property {string[]} levels
 * @property {string[]} [colors] the plan's own, by level
 * @property {number[]} [places] by level
 * @property {string} source
 * @property {{pointer: string, detail: string}[]} [warnings]
 */
/**
 * @typedef {{
 *   name: string,
 *   unit: string,
 *   value: string,
 *   most: string,
 *   note: string,
 *   accompanied: boolean,
 *   isTied: boolean,
 *   active: boolean,
 * }} TypeForm
 */

/**
 * Ground, shape and text, as in api/src/pages/palette.rs. The preview needs them
 * before anything is saved.
 */
export const PALETTES = /** @type {Record<string, string>} */ ({
  vermilion: "#ef4d26 #f7ede2 #1b1b1e",
  petrol: "#0b3c49 #f0c808 #fff1d0",
  indigo: "#2b2a6b #ff9baa #fff4e4",
  forest: "#0e6b4f #f5b700 #f3f0e6",
  black: "#141414 #d7f205 #ffffff",
  wine: "#74193a #f6a58f #fbefe6",
  cobalt: "#1e4dd8 #ffb39c #f4f1ea",
  rose: "#ebb3cf #c1121f #2b0a18",
});

/** @param {string} palette */
export function colorsIn(palette) {
  const [background, shape, text] = PALETTES[palette].split(" ");
  return { background, shape, text };
}

/** @param {string} zone */
export const blankForm = (zone, palette = "petrol") => ({
  name: "",
  start: "",
  /** The last complete start, while another one is being typed. */
  lastStart: "",
  end: "",
  /** Null unless the event is a bundle. */
  bundle: /** @type {{until: string} | null} */ (null),
  description: "",
  category: "concert",
  performers: "",
  palette,
  age: "",
  images: /** @type {Schema<"Image">[]} */ ([]),
  organiser: { name: "", email: "" },
  /**
   * `created` is the venue that this form has made from the fields, and corrects when they change.
   */
  venue: {
    id: "",
    name: "",
    city: "",
    address: "",
    time_zone: zone,
    created: /** @type {Schema<"Venue"> | null} */ (null),
  },
  plan: {
    kind: "standing",
    capacity: "",
    lines: [blankLine()],
    marks: /** @type {Record<string, string>} */ ({}),
    stored: /** @type {StoredPlan | null} */ (null),
    replacesVenuePlan: false,
  },
  currency: currencyIn(zone),
  /** True until the organiser chooses the currency. */
  isCurrencyGuessed: true,
  /** By price level. */
  prices: /** @type {string[]} */ ([]),
  pricing: /** @type {(PolicyForm | null)[]} */ ([]),
  /** The prices of levels that have left the plan, in case they come back. */
  removed: /** @type {{name: string, price: string, policy: PolicyForm | null}[]} */ ([]),
  types: /** @type {TypeForm[]} */ ([]),
  questions: /** @type {QuestionForm[]} */ ([]),
  tax: "",
  fee: { fixed: "", percent: "", tax: "" },
  /** True until the organiser changes the fee. */
  isFeeGuessed: true,
  sale: {
    opening: "now",
    opens: "",
    ends: "",
    limit: "8",
    minutes: "10",
    offer: "",
    orphans: true,
  },
  refunds: { who: "staff", hours: "", percent: "", fixed: "" },
  exchange: { on: false, hours: "", fixed: "" },
  /** The deadlines that were set as a time, with the API. Empty hours keep them. */
  timed: /** @type {string[]} */ ([]),
  entry: { before: "60", after: "", reentry: "", times: "2", transfer: true },
});

/**
 * Whether a form that the device has kept has the fields and the policies of this version.
 * @param {EventForm} form
 */
export const isUsable = (form) =>
  Object.keys(blankForm("UTC")).every((field) => field in form) &&
  [...form.pricing, ...form.removed.map(({ policy }) => policy)].every(
    (policy) => !policy || POLICY_TYPES.includes(policy.type),
  );

/**
 * `choices` has one in each line. A question has no `id` until it is saved.
 * @param {Partial<Schema<"Question">>} question
 */
export const questionForm = ({
  id,
  label = "",
  kind = "text",
  per = "order",
  choices = [],
  required = false,
  active = true,
  first_label: origin,
}) => ({
  id,
  label,
  kind,
  per,
  choices: choices.join("\n"),
  required,
  active,
  ...(origin && { origin }),
});

/** @param {string} text */
const distinctLines = (text) =>
  [...new Set(text.split("\n").map((line) => line.trim()))].filter(Boolean);

/**
 * @param {QuestionForm[]} questions
 * @param {Parser} parse
 */
export const questionsBody = (questions, parse = new Parser()) =>
  questions.map((question, at) => {
    const path = `questions/${at}`;
    const label = parse.text(`${path}/label`, question.label.replace(/\s*\n\s*/g, " ")) ?? "";
    const alike = questions.filter(
      (other) => other.active && other.per === question.per && other.label.trim() === label,
    );
    if (label && question.active && alike.length > 1)
      parse.errors[`${path}/label`] = t("c-invalid-duplicate");
    const choices = question.kind === "choice" ? distinctLines(question.choices) : undefined;
    if (choices && (choices.length < 2 || choices.length > 20))
      parse.errors[`${path}/choices`] = t("c-invalid-choices");
    const { origin: _, ...sent } = question;
    return { ...sent, label, choices };
  });

/**
 * What the API makes a plan from; null if it already has the plan.
 * @param {EventForm["plan"]} plan
 * @param {Parser} parse
 */
export function planSource({ kind, capacity, lines, marks }, parse) {
  if (kind === "rows") {
    const { layout, errors } = layoutOf(lines, marks);
    Object.assign(parse.errors, errors);
    return layout;
  }
  return kind === "standing"
    ? { standing: { capacity: parse.whole("plan/capacity", capacity, true) } }
    : null;
}

/**
 * The uploaded plan, if it still is what the form describes.
 * @param {EventForm["plan"]} plan
 */
export function storedPlan(plan) {
  const source = planSource(plan, new Parser());
  return plan.stored?.source === (source ? JSON.stringify(source) : plan.kind) ? plan.stored : null;
}

/**
 * The names of the price levels, as far as they are known.
 * @param {EventForm["plan"]} plan
 */
export function levelsOf(plan) {
  const typed =
    plan.kind === "rows" ? layoutOf(plan.lines, {}).layout.levels.map(({ name }) => name) : null;
  const levels = typed ?? storedPlan(plan)?.levels ?? [];
  return levels.length > 0 ? levels : [""];
}

/**
 * The number of places of each level.
 * @param {{
 *   levels: unknown[],
 *   sections: {rows: {seats: unknown[][]}[]}[],
 *   areas?: {level: number, capacity: number}[],
 * }} layout
 */
function placesIn({ levels, sections, areas = [] }) {
  const places = levels.map(() => 0);
  for (const { rows } of sections)
    for (const { seats } of rows) for (const [, level] of seats) places[Number(level)]++;
  for (const { level, capacity } of areas) places[level] += capacity;
  return places;
}

/**
 * The levels that need a price, each with its index. A plan from a file may also have
 * levels without places.
 * @param {EventForm["plan"]} plan
 * @returns {{name: string, at: number, places?: number}[]}
 */
export function usedLevels(plan) {
  const places =
    plan.kind === "rows" ? placesIn(layoutOf(plan.lines, {}).layout) : storedPlan(plan)?.places;
  const levels = levelsOf(plan).map((name, at) => ({ name, at, places: places?.[at] }));
  return plan.kind === "rows" ? levels : levels.filter((level) => level.places !== 0);
}

/**
 * What a `StoredPlan` knows about the levels of its layout.
 * @param {import("../../shared/map/model.js").Layout | Schema<"CompactLayout">} layout
 */
export const levelsIn = (layout) => ({
  levels: layout.levels.map(({ name }) => name),
  colors: ownColors(layout.levels),
  places: placesIn(layout),
});

/**
 * The price of each level, in minor units; null if it is missing or not valid.
 * @param {EventForm} form
 * @param {Parser} parse
 */
export function levelPrices({ plan, prices }, parse) {
  const typed = new Map(
    usedLevels(plan).map(({ at }) => [at, parse.amount(`prices/${at}`, prices[at], true)]),
  );
  // The API wants a price for a level without places, too. The highest one leaves the event's
  // range of prices as it is.
  const highest = Math.max(...[...typed.values()].map(Number));
  return levelsOf(plan).map((_, at) => (typed.has(at) ? (typed.get(at) ?? null) : highest));
}

/**
 * Keeps each price and policy with its level's name when the plan changes.
 * @param {EventForm} form
 * @param {EventForm} before
 */
export function withPricesMoved(form, before) {
  if (form.plan === before.plan) return form;
  const names = levelsOf(form.plan);
  const oldNames = levelsOf(before.plan);
  if (JSON.stringify(names) === JSON.stringify(oldNames)) return form;
  const mayRename =
    names.length === oldNames.length &&
    (names.length === 1 || [form, before].every(({ plan }) => plan.kind === "rows"));
  const known = oldNames.map((name, at) => ({
    name: mayRename && !names.includes(name) && !oldNames.includes(names[at]) ? names[at] : name,
    price: before.prices[at] ?? "",
    policy: before.pricing[at] ?? null,
  }));
  const all = [...known, ...(before.removed ?? [])];
  const found = names.map((name) => all.find((one) => one.name === name));
  return {
    ...form,
    prices: found.map((one) => one?.price ?? ""),
    pricing: found.map((one) => one?.policy ?? null),
    removed: all.filter(({ name, price }) => price && !names.includes(name)),
  };
}

/**
 * Moves the tiers' times when the start changes.
 * @param {EventForm} form
 * @param {EventForm} before
 * @returns {EventForm}
 */
export function withTiersMoved(form, before) {
  if (form.start === before.start) return form;
  const isComplete = (/** @type {string} */ start) => /^2\d{3}-/.test(start);
  const lastStart = isComplete(before.start) ? before.start : before.lastStart;
  if (!lastStart || !isComplete(form.start)) return { ...form, lastStart };
  const pricing = form.pricing.map(
    (policy) => policy && { ...policy, tiers: movedTiers(policy.tiers, lastStart, form.start) },
  );
  return { ...form, pricing };
}

/**
 * The API names its limits in seconds, so they are checked here.
 * @param {string | undefined} text
 * @param {Parser} parse
 */
function offerMinutes(text = "", parse) {
  const minutes = scaled(text) ?? 0;
  return parse.checked(
    "sale/offer",
    text,
    minutes >= 2 && minutes <= 7 * 24 * 60 ? minutes : null,
    t("c-invalid-offer"),
    false,
  );
}

/**
 * @param {EventForm} form
 * @param {Parser} parse
 * @param {string | null} start
 * @param {string | null} end
 */
function termsBody({ sale, refunds, exchange, entry, types }, parse, start, end) {
  const seconds = (/** @type {number | null} */ minutes) =>
    minutes === null ? null : minutes * 60;
  const isLong = start && end && Date.parse(end) - Date.parse(start) > 24 * 60 * MINUTE;
  const buyer = refunds.who === "buyer" && {
    until_hours_before: parse.whole("refunds/hours", refunds.hours),
    keep_bps: parse.percent("refunds/percent", refunds.percent) ?? 0,
    keep_fixed: parse.amount("refunds/fixed", refunds.fixed) ?? 0,
  };
  return {
    open_sale: sale.opening !== "hand",
    on_sale_at: sale.opening === "at" ? parse.time("sale/opens", sale.opens, true) : null,
    sales_end_at: parse.time("sale/ends", sale.ends),
    per_user_limit: parse.whole("sale/limit", sale.limit) ?? 0,
    hold_ttl_s: seconds(parse.whole("sale/minutes", sale.minutes, true)),
    offer_ttl_s: seconds(offerMinutes(sale.offer, parse)),
    orphan_rule: sale.orphans,
    refunds: { who: refunds.who, ...buyer },
    exchange: exchange.on
      ? {
          until_hours_before: parse.whole("exchange/hours", exchange.hours),
          keep_fixed: parse.amount("exchange/fixed", exchange.fixed) ?? 0,
        }
      : null,
    entry: {
      doors_before_s: seconds(parse.whole("entry/before", entry.before, true)),
      doors_after_s: seconds(parse.whole("entry/after", entry.after)),
      reentry: entry.reentry || (isLong ? "daily" : "none"),
      times: entry.reentry === "times" ? parse.whole("entry/times", entry.times, true) : undefined,
      transfer: entry.transfer,
    },
    ticket_types: types.map((type, at) => ({
      name: parse.text(`types/${at}/name`, type.name),
      ...(type.unit === "percent"
        ? { percent_bps: parse.percent(`types/${at}/value`, type.value, true) }
        : { amount: parse.amount(`types/${at}/value`, type.value, true) }),
      per_order_max: parse.whole(`types/${at}/most`, type.most) ?? undefined,
      gate_note: type.note,
      accompanied: type.accompanied,
      companion_seats_only: type.isTied || undefined,
      active: type.active,
    })),
  };
}

/**
 * The body of `POST /event` without venue and plan, and what is wrong with the form.
 * @param {EventForm} form
 */
export function bodyOf(form) {
  const parse = new Parser(form.currency, form.venue.time_zone);
  const { organiser, venue, plan } = form;
  const start = parse.time("start", form.start, true);
  const end = parse.time("end", form.end);
  if (!venue.id)
    for (const name of /** @type {const} */ (["name", "city"]))
      parse.text(`venue/${name}`, venue[name]);
  if (!planSource(plan, parse) && !storedPlan(plan)) parse.errors.plan = t("c-invalid-plan");
  const terms = termsBody(form, parse, start, end);
  const prices = levelPrices(form, parse);
  const used = new Set(usedLevels(plan).map(({ at }) => at));
  const hasOrganiser = organiser.name.trim() || organiser.email.trim();
  const body = {
    name: parse.text("name", form.name),
    starts_at: start,
    ends_at: end,
    description: form.description,
    category: form.category,
    performers: distinctLines(form.performers),
    palette: form.palette,
    min_age: parse.whole("age", form.age) ?? 0,
    images: form.images.map(({ id }) => id),
    organiser: hasOrganiser
      ? {
          name: parse.text("organiser/name", organiser.name),
          email: parse.text("organiser/email", organiser.email),
        }
      : null,
    currency: form.currency,
    prices,
    pricing: prices.map((price, at) =>
      policyBody(used.has(at) ? form.pricing[at] : null, price, parse, `pricing/${at}`),
    ),
    tax_ppm: parse.percent("tax", form.tax, false, 4) ?? 0,
    booking_fee: feeBody(form.fee, parse),
    questions: questionsBody(form.questions, parse),
    ...terms,
    ...(form.bundle && { bundle: { until: parse.time("bundle/until", form.bundle.until, true) } }),
  };
  return { body, errors: parse.errors };
}

/**
 * That body without the fields that a bundle leaves to its dates.
 * @param {EventForm} form
 */
export function requestOf(form) {
  const { starts_at, ends_at, entry, exchange, ...own } = bodyOf(form).body;
  return { ...own, ...(form.bundle ? {} : { starts_at, ends_at, entry, exchange }) };
}

/** The fields of the form whose names differ from those of the API. */
const FIELDS = /** @type {Record<string, string>} */ ({
  starts_at: "start",
  ends_at: "end",
  min_age: "age",
  tax_ppm: "tax",
  ...FEE_FIELDS,
  prices: "prices/0",
  open_sale: "sale/opening",
  on_sale_at: "sale/opens",
  sales_end_at: "sale/ends",
  per_user_limit: "sale/limit",
  hold_ttl_s: "sale/minutes",
  offer_ttl_s: "sale/offer",
  refunds: "refunds/who",
  "refunds/until_hours_before": "refunds/hours",
  "refunds/keep_bps": "refunds/percent",
  "refunds/keep_fixed": "refunds/fixed",
  exchange: "exchange/on",
  "exchange/until_hours_before": "exchange/hours",
  "exchange/keep_fixed": "exchange/fixed",
  "entry/doors_before_s": "entry/before",
  "entry/doors_after_s": "entry/after",
});

/**
 * The field of the form for a field of the API.
 * @param {string} path
 */
export const fieldFor = (path) =>
  FIELDS[path] ??
  path
    .replace(/^performers.*/, "performers")
    .replace(/choices\/\d+$/, "choices")
    .replace("ticket_types", "types")
    .replace(/(percent_bps|amount)$/, "value")
    .replace("per_order_max", "most")
    .replace("gate_note", "note");

/**
 * The form of a stored event.
 * @param {FullEvent} event
 * @param {Schema<"CompactLayout">} layout
 * @returns {EventForm}
 */
export function formOf(event, layout) {
  const { time_zone: zone, entry, refunds, venue, pricing: policies = [] } = event;
  const blank = blankForm(zone, event.palette);
  const { currency } = event.prices[0];
  const decimals = decimalsOf(currency);
  const until = event.bundle?.until ?? event.starts_at;
  const isStanding = layout.sections.length === 0 && layout.areas.length === 1;
  const capacity = isStanding ? layout.areas[0].capacity : undefined;
  const source = isStanding ? JSON.stringify({ standing: { capacity } }) : "kept";
  const stored = { id: event.layout, ...levelsIn(layout), source };
  const minutes = (/** @type {number | undefined} */ seconds) =>
    seconds === undefined ? "" : String(Math.round(seconds / 60));
  const before = !entry.doors_open_at
    ? 3600
    : (Date.parse(event.starts_at) - Date.parse(entry.doors_open_at)) / 1000;
  return {
    ...blank,
    name: event.name,
    start: localOf(event.starts_at, zone),
    end: event.date_unknown ? "" : localOf(event.ends_at, zone),
    bundle: event.bundle ? { until: localOf(until, zone) } : null,
    description: event.description,
    category: event.category,
    performers: event.performers.map(({ name }) => name).join("\n"),
    age: unscaled(event.min_age),
    images: event.images,
    organiser: event.organiser ?? blank.organiser,
    venue: { ...blank.venue, id: venue.id, name: venue.name, city: venue.city },
    plan: {
      ...blank.plan,
      kind: isStanding ? "standing" : "kept",
      capacity: unscaled(capacity),
      stored,
    },
    currency,
    isCurrencyGuessed: false,
    prices: event.prices.map(({ amount }, at) =>
      unscaled(startingPrice(policies[at], amount), decimals),
    ),
    pricing: policies.map((policy) => policyForm(policy, decimals, zone)),
    types: (event.ticket_types ?? []).map((type) => ({
      name: type.name,
      unit: type.amount === undefined ? "percent" : "amount",
      value:
        type.amount === undefined ? unscaled(type.percent_bps, 2) : unscaled(type.amount, decimals),
      most: unscaled(type.per_order_max),
      note: type.gate_note,
      accompanied: type.accompanied,
      isTied: type.companion_seats_only ?? false,
      active: type.active,
    })),
    questions: (event.questions ?? []).map(questionForm),
    tax: rateText(event.tax_ppm),
    fee: feeForm(storedFee(event), currency),
    isFeeGuessed: false,
    sale: {
      opening: event.on_sale_at ? "at" : event.open_sale ? "now" : "hand",
      opens: localOf(event.on_sale_at, zone),
      ends:
        event.sales_end_at === until || event.date_unknown ? "" : localOf(event.sales_end_at, zone),
      limit: unscaled(event.per_user_limit || null),
      minutes: minutes(event.hold_ttl_s),
      offer: minutes(event.offer_ttl_s),
      orphans: event.orphan_rule,
    },
    refunds: {
      who: refunds.who,
      hours: unscaled(refunds.until_hours_before || null),
      percent: unscaled(refunds.keep_bps || null, 2),
      fixed: unscaled(refunds.keep_fixed.amount || null, decimals),
    },
    exchange: {
      on: Boolean(event.exchange),
      hours: unscaled(event.exchange?.until_hours_before || null),
      fixed: unscaled(event.exchange?.keep_fixed.amount || null, decimals),
    },
    timed: Object.entries({ refunds, exchange: event.exchange })
      .filter(([, terms]) => terms?.until && terms.until_hours_before === undefined)
      .map(([name]) => name),
    entry: {
      before: minutes(before),
      after: minutes(entry.doors_after_s),
      reentry: entry.reentry,
      times: String(entry.times ?? 2),
      transfer: entry.transfer,
    },
  };
}

/**
 * The fields of a body that differ from an earlier one, also within objects.
 * @param {Record<string, any>} body
 * @param {Record<string, any>} before
 */
export function changesOf(body, before) {
  const differs = (/** @type {[string, unknown]} */ [name, value]) =>
    JSON.stringify(value) !== JSON.stringify(before[name]);
  const changes = Object.fromEntries(Object.entries(body).filter(differs));
  // The API would move these with the start, although the form still shows them.
  for (const name of ["ends_at", "sales_end_at"])
    if (changes.starts_at && body[name]) changes[name] = body[name];
  for (const name of ["prices", "pricing", "ticket_types", "booking_fee", "refunds", "exchange"])
    if (changes.currency) changes[name] = body[name];
  if (changes.exchange && before.exchange && !changes.currency)
    changes.exchange = changesOf(body.exchange, before.exchange);
  if (changes.entry) {
    const { reentry, times } = body.entry;
    changes.entry = { ...changesOf(body.entry, before.entry), reentry, times };
  }
  return changes;
}
