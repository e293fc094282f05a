// The prices of a published event, and their correction.

import { ApiError } from "../../shared/api.js";
import { count, money } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useRef, useState } from "../../vendor/preact.js";
import { read, useRead, write } from "../data.js";
import { useBinding } from "../editor/binding.js";
import { splitText, storedFee } from "../editor/fee.js";
import { levelForm, policyBody } from "../editor/policy.js";
import { PolicyChart, PolicyFields, TierList, tierName } from "../editor/pricing.js";
import { fieldErrors, Opens, reasonOf, Section, Table } from "../parts.js";
import { isSame, priceOf } from "../series/changes.js";
import { offerToLaterDates } from "../series/later.js";
import { localOf, Parser } from "../values.js";
import { noteWarnings } from "../warnings.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/** @param {{event: FullEvent}} props */
export function Prices({ event }) {
  /** @type {import("../data.js").Read<Schema<"Prices">>} */
  const { data, error, reload } = useRead(`/event/${event.id}/price`);
  const split = (/** @type {Schema<"Money">} */ { amount, currency }) => {
    const text = splitText(storedFee(event), amount, currency);
    return text && html`<span class="soft">${text} = </span>`;
  };
  const rows = (data?.levels ?? []).map((level) => [
    html`<b>${level.name}</b>`,
    level.tier === undefined
      ? t(`c-policy-${level.policy.type}`)
      : t("c-tier-current", {
          name: tierName(level.policy.tiers?.[level.tier]?.name, level.tier),
          left: level.remaining_tiers?.[0].places ?? 0,
        }),
    count(level.taken),
    [split(level.price), money(level.price, { exact: true })],
    html`
      <${Opens}
        look="link"
        label=${t("c-correct")}
        title=${level.name}
        draw=${(/** @type {() => void} */ close) => html`
          <${Correction} event=${event} level=${level} close=${close} />
        `}
      />
    `,
  ]);
  const head = [t("c-by-level"), t("c-fold-pricing"), t("c-sold-or-held"), t("c-price"), ""];
  return html`
    <${Section} title=${t("c-prices")} text=${t("c-correct-text")}>
      <${Table} label=${t("c-prices")} main=${0} head=${head} right=${[2, 3, 4]} rows=${rows} />
      <${Failure} error=${error} retry=${reload} />
    <//>
  `;
}

/**
 * A correction, as it is offered to the later dates of a series.
 * @param {FullEvent} event
 * @param {Schema<"LevelPrice">} level
 * @param {ReturnType<typeof levelForm>} before
 * @param {ReturnType<typeof levelForm>} after
 */
function changeOf(event, level, before, after) {
  const start = localOf(event.starts_at, event.time_zone);
  return {
    path: ["prices", `${level.price.currency} ${level.name}`],
    from: priceOf(before.price, before.policy, start),
    to: priceOf(after.price, after.policy, start),
  };
}

/** @param {{event: FullEvent, level: Schema<"LevelPrice">, close: () => void}} props */
function Correction({ event, level, close }) {
  const { currency } = level.price;
  const { id, version, time_zone: zone } = event;
  const [base, setBase] = useState(() => levelForm(level, zone));
  const binding = useBinding(() => ({ ...base, reason: "" }));
  const { form, field, refuse } = binding;
  const [needsPause, setNeedsPause] = useState(false);
  const hasPaused = useRef(false);
  const { isBusy, run } = useAction();
  const parse = new Parser(currency, zone);
  const price = parse.amount("price", form.price, true);
  const policy = policyBody(form.policy, price, parse, "policy");
  const isValid = Object.keys(parse.errors).length === 0;
  const hasTimeLeft =
    !event.date_unknown && api.now() < Date.parse(event.sales_end_at ?? event.starts_at);
  const move = (/** @type {string} */ verb) => write("POST", `/event/${event.id}/${verb}`);
  const correct = async () => {
    const reason = parse.text("reason", form.reason);
    refuse({ ...parse.errors });
    if (Object.keys(parse.errors).length > 0) return;
    // The request replaces the whole policy, with all its tiers.
    const { levels } = await read(`/event/${event.id}/price`);
    const newest = levelForm(levels[level.level], zone);
    if (!isSame(newest, base) && !isSame({ ...newest, reason: form.reason }, form)) {
      setBase(newest);
      binding.set("", { ...newest, reason: form.reason });
      return refuse({ request: t("c-colleague-won") });
    }
    if (needsPause && !hasPaused.current) (await move("pause"), (hasPaused.current = true));
    try {
      // Tiers have their own prices.
      const body = {
        level: level.level,
        price: policy.type === "tiers" ? undefined : price,
        policy,
        reason,
      };
      const { warnings } = await write("PATCH", `/event/${event.id}/price`, body);
      noteWarnings({ ...event, warnings });
    } finally {
      if (hasPaused.current) (await move("resume"), (hasPaused.current = false));
    }
    close();
    const change = changeOf(event, level, base, form);
    if (!isSame(change.from, change.to))
      offerToLaterDates(event, { changes: [change], reason: form.reason.trim() });
  };
  const failed = (/** @type {unknown} */ error) => {
    if (error instanceof ApiError && error.code === "field_frozen" && !needsPause)
      return setNeedsPause(true);
    refuse(
      Object.keys(fieldErrors(error)).length > 0
        ? fieldErrors(error)
        : { request: reasonOf(error) },
    );
  };
  const onSubmit = (/** @type {Event} */ submit) => (
    submit.preventDefault(),
    run(() => correct().catch(failed))
  );
  const question = { event: { id, version }, level: level.level, price, policy };
  const fee = storedFee(event);
  const units = { currency, zone };
  return html`
    <form class="form" ref=${binding.root} onSubmit=${onSubmit}>
      <${PolicyFields}
        binding=${binding}
        path="policy"
        pricePath="price"
        policy=${form.policy}
        price=${form.price}
        fee=${fee}
        doors=${localOf(event.entry.doors_open_at ?? event.starts_at, zone)}
        ...${units}
      >
        ${!policy.tiers && field("price", "c-price", {
          inputmode: "decimal",
          unit: currency,
          hint: splitText(fee, price, currency),
        })}
      <//>
      ${isValid && policy.tiers && html`<${TierList} tiers=${policy.tiers} ...${units} />`}
      ${isValid && policy.type === "scarcity" && hasTimeLeft && html`
        <${PolicyChart} question=${question} ...${units} />
      `}
      ${field("reason", "c-reason", { hint: t("c-reason-public"), maxlength: 255 })}
      <${Failure} error=${binding.unplaced.join(" ")} />
      ${needsPause && html`<p class="notice" role="alert">${t("c-needs-pause")}</p>`}
      <p>
        <button class="button" aria-disabled=${isBusy}>
          ${t(needsPause ? "c-pause-and-correct" : "c-correct-price")}
        </button>
      </p>
    </form>
  `;
}
