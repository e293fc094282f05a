// The prices of a published event, and their correction.

import { ApiError } from "../../shared/api.js";
import { count, money } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useRef, useState } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { useBinding } from "../editor/binding.js";
import { levelForm, policyBody } from "../editor/form.js";
import { PolicyChart, PolicyFields } from "../editor/pricing.js";
import { fieldErrors, Opens, reasonOf, Section, Table } from "../parts.js";
import { isSame, priceOf } from "../series/changes.js";
import { offerToLaterDates } from "../series/later.js";
import { Parser } from "../values.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/** @param {{event: FullEvent}} props */
export function Prices({ event }) {
  /** @type {import("../data.js").Read<Schema<"Prices">>} */
  const { data, error, reload } = useRead(`/event/${event.id}/price`);
  const rows = (data?.levels ?? []).map((level) => [
    html`<b>${level.name}</b>`,
    t(`c-policy-${level.policy.type}`),
    count(level.taken),
    money(level.price, { exact: true }),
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

/** @param {{event: FullEvent, level: Schema<"LevelPrice">, close: () => void}} props */
function Correction({ event, level, close }) {
  const { currency } = level.price;
  const [base] = useState(() => levelForm(level));
  const binding = useBinding(() => ({ ...base, reason: "" }));
  const { form, field, refuse } = binding;
  const [needsPause, setNeedsPause] = useState(false);
  const hasPaused = useRef(false);
  const { isBusy, run } = useAction();
  const parse = new Parser(currency, event.time_zone);
  const price = parse.amount("price", form.price, true);
  const policy = policyBody(
    form.policy,
    price,
    { opens: null, start: event.starts_at },
    parse,
    "policy",
  );
  const from = Date.parse(form.policy.since);
  const until = Date.parse(event.starts_at);
  const canDraw = policy.type !== "fixed" && Object.keys(parse.errors).length === 0 && from < until;
  const move = (/** @type {string} */ verb) => write("POST", `/event/${event.id}/${verb}`);
  const correct = async () => {
    const reason = parse.text("reason", form.reason);
    refuse({ ...parse.errors });
    if (Object.keys(parse.errors).length > 0) return;
    if (needsPause && !hasPaused.current) (await move("pause"), (hasPaused.current = true));
    try {
      // With steps, the number of sold tickets decides the price.
      const body = {
        level: level.level,
        price: policy.type === "tiers" ? undefined : price,
        policy,
        reason,
      };
      await write("PATCH", `/event/${event.id}/price`, body);
    } finally {
      if (hasPaused.current) (await move("resume"), (hasPaused.current = false));
    }
    close();
    const change = {
      path: ["prices", `${currency} ${level.name}`],
      from: priceOf(base.price, base.policy),
      to: priceOf(form.price, form.policy),
    };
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
  const question = {
    event: event.id,
    layout: event.layout,
    level: level.level,
    policy,
    from,
    until,
  };
  return html`
    <form class="form" ref=${binding.root} onSubmit=${onSubmit}>
      ${field("price", "c-price", { inputmode: "decimal", unit: currency })}
      <${PolicyFields}
        binding=${binding}
        path="policy"
        policy=${form.policy}
        currency=${currency}
      />
      ${canDraw && html`
        <${PolicyChart} question=${question} currency=${currency} zone=${event.time_zone} />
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
