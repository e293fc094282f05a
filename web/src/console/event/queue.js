// The queue of an event: organisers create it, watch it, and decide who enters.

import { ApiError } from "../../shared/api.js";
import { count, shortDeadline } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html, useEffect, useLayoutEffect, useRef } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { Ask, Fields, Figures, Input, reasonField, Section } from "../parts.js";
import { Invalid, localOf, Parser } from "../values.js";
import { Crowd } from "./queue-crowd.js";
import { PROOFS, proposedEnd, stage, termsOf } from "./queue-terms.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { Read } from "../data.js" */

const REFRESH_MS = 3000;

/**
 * @param {string} text
 * @param {object} input
 */
const choice = (text, input) => ({
  type: "checkbox",
  name: text,
  label: t(`choice-${text}`),
  hint: t(`choice-${text}-text`),
  ...input,
});

/**
 * @param {string} name
 * @param {object} input
 */
const term = (name, input) => ({
  name,
  label: t(`terms-${name}`),
  hint: t(`terms-${name}-text`),
  required: true,
  ...input,
});

/** @param {Partial<Schema<"QueueDraw">>} draw */
const paceFields = (draw) =>
  /** @type {const} */ (["active_max", "rate_max"]).map((name) =>
    term(name, { type: "number", min: 1, defaultValue: draw[name] }),
  );

/** @param {import("../event.js").TabProps} props */
export function Queue({ event }) {
  /** @type {Read<Schema<"QueueDraw">>} */
  const {
    data: draw,
    error,
    reload,
  } = useRead(`/event/${event.id}/queue/draw`, event.sale?.queue ? REFRESH_MS : null);
  if (error instanceof ApiError && error.status === 404)
    return html`<${Creation} event=${event} />`;
  if (draw) return html`<${Control} event=${event} draw=${draw} />`;
  return html`<${Failure} error=${error} retry=${reload} />`;
}

/** @param {{event: FullEvent}} props */
function Creation({ event }) {
  const send = (/** @type {unknown} */ _, /** @type {FormData} */ data) =>
    write("POST", `/event/${event.id}/queue`, termsOf(data, event.time_zone));
  const end = useRef(proposedEnd(event, api.now())).current;
  const fields = [
    term("closes_at", { type: "datetime-local", defaultValue: end, wide: true }),
    ...paceFields({}),
    choice("beacon", { defaultChecked: true }),
  ];
  const proofs = Object.entries(PROOFS).map(([name, isUsual]) =>
    choice(name, { name: "identities", value: name, defaultChecked: isUsual }),
  );
  return html`
    <${Section} title=${t("creation")} text=${t("creation-text")}>
      <${Fields} look="button" submit=${t("creation-submit")} fields=${fields} send=${send}>
        <p class="notice">${t("creation-warning")}</p>
        <fieldset class="stack">
          <legend>${t("proofs")}</legend>
          ${proofs.map((proof) => html`<${Input} ...${proof} />`)}
        </fieldset>
      <//>
    <//>
  `;
}

/** @param {{event: FullEvent, draw: Schema<"QueueDraw">}} props */
function Control({ event: { id, time_zone: zone }, draw }) {
  /** @type {Read<Schema<"Queue">>} */
  const { data: queue, error, reload } = useRead(`/event/${id}/queue`, REFRESH_MS);
  /** @type {Read<Schema<"QueueStatus">>} */
  const status = useRead(`/event/${id}/queue/status`, REFRESH_MS);
  const heading = useRef(/** @type {HTMLElement | null} */ (null));
  const [title, text] = queue ? stage(queue, draw, zone) : [];
  useEffect(() => void (title && announce(`${title}. ${text}`)), [title]);
  useLayoutEffect(
    () => heading.current?.focus({ preventScroll: true }),
    [Boolean(queue && status.data)],
  );
  const failure = html`
    <${Failure} error=${error ?? status.error} retry=${() => (reload(), status.reload())} />
  `;
  if (!queue || !status.data) return failure;
  if (queue.state === "removed") return html`<${Section} title=${title} text=${text} />`;

  const command = (
    /** @type {string} */ verb,
    /** @type {object[]} */ fields,
    /** @type {unknown} */ about = t(`command-${verb}-text`),
  ) => {
    const send = async (/** @type {Record<string, string>} */ { sure, ...values }) => {
      await write("POST", `/event/${id}/queue/${verb}`, values);
      // Only this form is still there afterwards.
      if (verb !== "bypass") heading.current?.focus();
      return t("command-done");
    };
    return html`
      <${Section} id=${verb} key=${verb} title=${t(`command-${verb}`)} text=${about}>
        <${Fields} submit=${t(`command-${verb}`)} fields=${fields} send=${send} clears />
      <//>
    `;
  };
  const field = (/** @type {string} */ name, type = "text") => ({
    name,
    type,
    label: t(`input-${name}`),
    required: true,
    wide: true,
  });
  const { state } = queue;
  const { beacon_round: round, beacon_url: url } = draw.closing ?? {};
  // Usually, the nodes fetch the signature themselves.
  const needsBeacon = state === "drawing" && queue.beacon_late;
  const source = html`
    ${t("beacon-known")}${" "}
    <a class="link" href=${url} target="_blank" rel="noreferrer">
      ${t("beacon-round", { round: String(round) })}
    </a>
  `;
  // The heading already says that the queue is paused.
  const limit = state === "open" && status.data.limited_by;
  const numbers = {
    joined: queue.count,
    entered: status.data.entered,
    rate: queue.per_minute,
    free: queue.free,
    holding: status.data.holding,
    voided: status.data.voided,
  };
  return html`
    <div class="stack">
      <div>
        <h2 ref=${heading} tabindex="-1">${title}</h2>
        <p>${text} <a class="link" href="/event/${id}/wait">${t("open-waiting-page")}</a></p>
      </div>
      <${Figures}
        items=${Object.entries(numbers).map(([name, value]) => [t(`number-${name}`), count(value)])}
      />
      ${limit && html`
        <p class="notice"><strong>${t(`limit-${limit}`)}</strong> ${t(`limit-${limit}-text`)}</p>
      `}
      ${failure}
    </div>
    ${needsBeacon && command("beacon", [field("signature")], source)}
    ${state === "joining" && html`<${Postpone} id=${id} end=${queue.closes_at} zone=${zone} />`}
    ${state !== "joining" && state !== "drawing" && html`<${Crowd} id=${id} />`}
    ${state !== "drained" && html`<${Pace} id=${id} draw=${draw} />`}
    ${(state === "ready" || state === "open") && command("pause", [reasonField()])}
    ${state === "paused" && command("resume", [reasonField()])}
    ${state !== "drained" && command("bypass", [field("email", "email"), reasonField()])}
    ${state !== "drained" && command("drain", [choice("sure", { required: true }), reasonField()])}
    <${Removal} id=${id} queue=${queue} />
    <${Keys} draw=${draw} partnerKey=${status.data.partner_key} />
  `;
}

/** @param {{id: string, queue: Schema<"Queue">}} props */
function Removal({ id, queue }) {
  const people = queue.count === 0 ? "empty" : queue.state === "drained" ? "drained" : "waiting";
  const title = t("command-remove");
  const text = t(`command-remove-${people}`);
  const ask = html`
    <div>
      <${Ask} label=${title} send=${() => write("DELETE", `/event/${id}/queue`)}><p>${text}</p><//>
    </div>
  `;
  return html`
    <${Section} id="remove" title=${title} text=${text}>${people !== "waiting" && ask}<//>
  `;
}

/** @param {{draw: Schema<"QueueDraw">, partnerKey: string}} props */
const Keys = ({ draw, partnerKey }) => html`
  <${Section} title=${t("keys")}>
    <p>${t("keys-commitment")}<br /><code>${draw.commitment}</code></p>
    ${draw.identities.includes("partner") && html`
      <details><summary>${t("keys-partner")}</summary><code>${partnerKey}</code></details>
    `}
  <//>
`;

/** @param {{id: string, end: string, zone: string}} props `end` is when early joining ends now */
function Postpone({ id, end, zone }) {
  const send = async (/** @type {Record<string, string>} */ { closes_at: typed, reason }) => {
    const parse = new Parser("", zone);
    const later = parse.done(parse.time("closes_at", typed, true)) ?? "";
    const earliest = Math.max(Date.parse(end), api.now());
    if (Date.parse(later) <= earliest)
      throw new Invalid("closes_at", t("later-invalid", { end: shortDeadline(earliest, zone) }));
    await write("PATCH", `/event/${id}/queue`, { closes_at: later, reason });
    return t("later-done", { end: shortDeadline(later, zone) });
  };
  const time = {
    name: "closes_at",
    type: "datetime-local",
    label: t("later-end"),
    hint: t("later-end-text"),
    required: true,
    wide: true,
  };
  const fields = [{ ...time, defaultValue: localOf(end, zone) }, reasonField()];
  return html`
    <${Section} id="postpone" title=${t("later")} text=${t("later-text")}>
      <${Fields} submit=${t("later-submit")} fields=${fields} send=${send} />
    <//>
  `;
}

/** @param {{id: string, draw: Schema<"QueueDraw">}} props */
function Pace({ id, draw }) {
  const setPace = async (/** @type {Record<string, string>} */ values) => {
    // A colleague may just have changed the other limit.
    const changes = Object.entries(values)
      .map(([name, text]) => /** @type {const} */ ([name, Number(text)]))
      .filter(([name, limit]) => limit !== Reflect.get(draw, name));
    if (changes.length > 0) await write("PATCH", `/event/${id}/queue`, Object.fromEntries(changes));
    return t("c-saved");
  };
  return html`
    <${Section} id="pace" title=${t("c-pace")} text=${t("c-pace-text")}>
      <${Fields} submit=${t("c-save")} fields=${paceFields(draw)} send=${setPace} clears />
    <//>
  `;
}
