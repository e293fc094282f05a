// The queue of an event, for its organisers: they create it, watch it, and decide who enters.

import { ApiError } from "../api.js";
import { count } from "../format.js";
import { loginUrl } from "../router.js";
import { api, session, useEvent, useGet, useInterval, useTitle, useUser } from "../shop.js";
import { t } from "../texts.js";
import { announce, Failure, Field, Form } from "../ui.js";
import { html, useEffect, useLayoutEffect, useRef } from "../vendor/preact.js";
import { PROOFS, proposedEnd, stage, termsOf } from "./queue/terms.js";

/** @import { FullEvent, Schema, ViewProps } from "../types.js" */
/** @import { ComponentChildren } from "../vendor/preact.js" */

export const assets = ["views/account/account.css", "queue.ftl"];

/** The interval between updates, in milliseconds. */
const REFRESH = 3000;

/** @param {string} event @param {string} part */
const freshPath = (event, part) => `/event/${event}/queue${part}?consistency=linearizable`;

/** @param {ViewProps} props */
export default function Queue({ params: { id } }) {
  useUser();
  useTitle(t("queue-title"));
  const { data: event, error, reload } = useEvent(id);
  /** @type {ReturnType<typeof useGet<Schema<"QueueDraw">>>} */
  const draw = useGet(session.isStaff ? freshPath(id, "/draw") : null);
  const isAbsent = draw.error instanceof ApiError && draw.error.status === 404;
  const content = () => {
    if (!session.isStaff) return html`<p class="empty">${t("staff-only")} <a class="link" href=${loginUrl()}>${t("log-in")}</a></p>`;
    if (draw.data) return html`<${Control} id=${id} draw=${draw.data} reloadDraw=${draw.reload} />`;
    if (isAbsent && event) return html`<${Creation} event=${event} created=${draw.reload} />`;
    return html`<${Failure} error=${error ?? (!isAbsent && draw.error)} retry=${() => (reload(), draw.reload())} />`;
  };
  return html`<div class="page">
    <div class="account-head"><div><h1>${t("queue-title")}</h1>${event && html`<p><a class="link" href="/e/${id}">${event.name}</a></p>`}</div></div>
    ${content()}
  </div>`;
}

/** @param {{text: string} & Record<string, unknown>} props */
const Choice = ({ text, ...input }) =>
  html`<label class="choice"><input type="checkbox" ...${input} /><span>${t(`choice-${text}`)}<small>${t(`choice-${text}-text`)}</small></span></label>`;

/** @param {{event: FullEvent, created: () => void}} props */
function Creation({ event, created }) {
  const send = async (/** @type {unknown} */ _, /** @type {FormData} */ data) => (await api.post(`/event/${event.id}/queue/create`, termsOf(data)), created());
  const field = (/** @type {string} */ name, /** @type {object} */ input) =>
    html`<${Field} label=${t(`terms-${name}`)} hint=${t(`terms-${name}-text`)} name=${name} ...${input} />`;
  return html`<section class="setting">
    <div><h2>${t("creation")}</h2><p>${t("creation-text")}</p><p><b>${t("creation-warning")}</b></p></div>
    <div>
      <${Form} submit=${t("creation-submit")} send=${send}>
        ${field("closes_at", { type: "datetime-local", defaultValue: proposedEnd(event, api.now()) })}
        <fieldset>
          <legend>${t("proofs")}</legend>
          ${Object.entries(PROOFS).map(([name, isUsual]) => html`<${Choice} text=${name} name="identities" value=${name} defaultChecked=${isUsual} />`)}
        </fieldset>
        ${field("active_max", { type: "number", min: 1 })} ${field("rate_max", { type: "number", min: 1 })}
        <${Choice} text="beacon" name="beacon" defaultChecked />
      <//>
    </div>
  </section>`;
}

/** @param {{id: string, draw: Schema<"QueueDraw">, reloadDraw: () => void}} props */
function Control({ id, draw, reloadDraw }) {
  /** @type {ReturnType<typeof useGet<Schema<"Queue">>>} */
  const { data: queue, error, reload } = useGet(freshPath(id, ""));
  /** @type {ReturnType<typeof useGet<Schema<"QueueStatus">>>} */
  const status = useGet(freshPath(id, "/status"));
  const update = () => (reload(), status.reload(), reloadDraw());
  useInterval(update, REFRESH);
  const heading = useRef(/** @type {HTMLElement | null} */ (null));
  const [title, text] = queue ? stage(queue, draw) : [];
  useEffect(() => void (title && announce(`${title}. ${text}`)), [title]);
  useLayoutEffect(() => heading.current?.focus(), [Boolean(queue && status.data)]);
  if (!queue || !status.data) return html`<${Failure} error=${error ?? status.error} retry=${update} />`;

  const command = (/** @type {string} */ verb, /** @type {ComponentChildren} */ fields, /** @type {ComponentChildren} */ about = t(`command-${verb}-text`)) => {
    const send = async (/** @type {object} */ values) => {
      await api.post(`/event/${id}/queue/${verb}`, values);
      update();
      // Only this form is still there afterwards.
      if (verb !== "bypass") heading.current?.focus();
      return t("command-done");
    };
    return html`<section class="setting" id=${verb} key=${verb}>
      <div><h2>${t(`command-${verb}`)}</h2><p>${about}</p></div>
      <div><${Form} outline submit=${t(`command-${verb}`)} send=${send}>${fields}<//></div>
    </section>`;
  };
  const field = (/** @type {string} */ name, type = "text") => html`<${Field} label=${t(`input-${name}`)} name=${name} type=${type} maxlength="254" autocomplete="off" />`;
  const { state } = queue;
  const { beacon_round: round, beacon_url: url } = draw.closing ?? {};
  // The nodes fetch the number themselves, if they know the source.
  const needsBeacon = state === "drawing" && draw.beacon && (queue.beacon_late || !round);
  const source = round
    ? html`${t("beacon-known")} <a class="link" href=${url} target="_blank" rel="noreferrer">${t("beacon-round", { round: String(round) })}</a>`
    : t("beacon-unknown", { beacon: draw.beacon ?? "" });
  const numbers = { joined: queue.count, entered: status.data.entered, rate: queue.per_minute, free: queue.free, holding: status.data.holding };
  return html`
    <section class="setting">
      <div><h2 ref=${heading} tabindex="-1">${title}</h2><p>${text}</p><p><a class="link" href="/event/${id}/wait">${t("open-waiting-page")}</a></p></div>
      <div>
        <dl class="numbers">${Object.entries(numbers).map(([name, value]) => html`<div><dt>${t(`number-${name}`)}</dt><dd class="headline">${count(value)}</dd></div>`)}</dl>
        <${Failure} error=${error ?? status.error} />
      </div>
    </section>
    ${needsBeacon && command("beacon", field("value"), source)}
    ${(state === "ready" || state === "open") && command("pause", field("reason"))} ${state === "paused" && command("resume", field("reason"))}
    ${state !== "drained" && command("bypass", [field("email", "email"), field("reason")])}
    ${state !== "drained" && command("drain", [html`<${Choice} text="sure" required />`, field("reason")])}
    <section class="setting">
      <div><h2>${t("keys")}</h2></div>
      <div>
        <p>${t("keys-commitment")}<br /><code>${draw.commitment}</code></p>
        ${draw.identities.includes("partner") && html`<details><summary>${t("keys-partner")}</summary><code>${status.data.partner_key}</code></details>`}
      </div>
    </section>
  `;
}
