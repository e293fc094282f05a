// The people who are inside a queue's sale, by network. Staff select some, and void their places.

import { t } from "../../shared/texts.js";
import { announce, bottomBar, Dialog, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { Fields, Input, reasonField, Section } from "../parts.js";
import { byNetwork } from "./queue-terms.js";

/** @import { List, Schema } from "../../types.js" */
/** @typedef {Schema<"QueueVisitor">} Visitor */

/** The list costs a node more than the queue's figures do. */
const REFRESH_MS = 10_000;

/** The API lists at most this many people. */
const LISTED_MAX = 500;

/** How many networks are shown at first, and added by each "Show more". */
const NETWORKS_STEP = 5;

/** @param {{id: string}} props */
export function Crowd({ id }) {
  /** @type {import("../data.js").Read<List<Visitor>>} */
  const { data: list, error, reload } = useRead(`/event/${id}/queue/inside`, REFRESH_MS);
  const [selected, setSelected] = useState(/** @type {string[]} */ ([]));
  // The list keeps changing, but the dialog is about those who were selected when it opened.
  const [asked, setAsked] = useState(/** @type {Visitor[] | null} */ (null));
  const [shown, setShown] = useState(NETWORKS_STEP);
  const [said, setSaid] = useState("");
  const inside = list?.data ?? [];
  const groups = byNetwork(inside);
  const chosen = inside.filter(({ person }) => selected.includes(person));
  const select = (/** @type {Visitor[]} */ people, /** @type {boolean} */ isOn) => {
    const ids = people.map(({ person }) => person);
    setSelected((last) => [
      ...last.filter((person) => !ids.includes(person)),
      ...(isOn ? ids : []),
    ]);
    setSaid("");
  };
  const send = async (/** @type {Record<string, string>} */ { reason }) => {
    const people = asked?.map(({ person }) => person) ?? [];
    await write("POST", `/event/${id}/queue/void`, { people, reason });
    const text = t("void-done", { count: people.length });
    setAsked(null);
    setSelected([]);
    setSaid(text);
    announce(text);
  };
  const group = (/** @type {ReturnType<typeof byNetwork>[number]} */ { network, people }) => html`
    <${Network}
      key=${network}
      network=${network}
      people=${people}
      selected=${selected}
      select=${select}
    />
  `;
  return html`
    <${Section} id="inside" title=${t("inside")} text=${t("inside-text")}>
      <${Failure} error=${error} retry=${reload} />
      ${list && inside.length === 0 && html`<p class="soft">${t("inside-nobody")}</p>`}
      ${inside.length >= LISTED_MAX && html`
        <p class="notice">${t("inside-first", { count: inside.length })}</p>
      `}
      ${groups.slice(0, shown).map(group)}
      ${groups.length > shown && html`
        <p>
          <button type="button" class="link" onClick=${() => setShown(shown + NETWORKS_STEP)}>
            ${t("show-more")}
          </button>
        </p>
      `}
      <div
        class=${chosen.length > 0 ? "save-bar" : "actions"}
        ref=${chosen.length > 0 ? bottomBar : null}
        hidden=${inside.length === 0 && !said}
      >
        <button
          type="button"
          class="button outline signal"
          aria-disabled=${chosen.length === 0}
          onClick=${() => chosen.length > 0 && setAsked(chosen)}
        >
          ${t("void-ask")}
        </button>
        <p class=${said ? "good" : "soft"}>
          ${said || t("inside-selected", { count: chosen.length })}
        </p>
      </div>
      ${asked && html`<${Confirm} people=${asked} send=${send} close=${() => setAsked(null)} />`}
    <//>
  `;
}

/** @param {Visitor[]} people */
const heldBy = (people) => people.reduce((sum, { held }) => sum + held, 0);

/**
 * @param {{
 *   network: string,
 *   people: Visitor[],
 *   selected: string[],
 *   select: (people: Visitor[], isOn: boolean) => void,
 * }} props
 */
function Network({ network, people, selected, select }) {
  const box = (/** @type {Visitor[]} */ some) => {
    const count = some.filter(({ person }) => selected.includes(person)).length;
    const checked = count === some.length;
    return {
      type: "checkbox",
      checked,
      indeterminate: count > 0 && !checked,
      onChange: () => select(some, !checked),
    };
  };
  const line = (/** @type {Visitor} */ one) => {
    const { name, email, id } = one.account;
    return html`
      <li key=${one.person}>
        <label>
          <input ...${box([one])} />
          <span>${name} <span class=${name ? "soft" : undefined}>${email || id}</span></span>
          <span class="soft">${t("inside-held", { count: one.held })}</span>
        </label>
      </li>
    `;
  };
  const title = network ? t("inside-network", { network }) : t("inside-others");
  const hint = t("inside-summary", { count: people.length, held: heldBy(people) });
  const head = network
    ? html`<${Input} label=${title} hint=${hint} ...${box(people)} />`
    : html`<div><b>${title}</b><p class="hint">${hint}</p></div>`;
  return html`
    <div class="crowd" role="group" aria-label=${title}>${head}<ul>${people.map(line)}</ul></div>
  `;
}

/**
 * @param {{
 *   people: Visitor[],
 *   send: (values: Record<string, string>) => Promise<void>,
 *   close: () => void,
 * }} props
 */
const Confirm = ({ people, send, close }) => html`
  <${Dialog} title=${t("void-title", { count: people.length })} close=${close}>
    <${Fields} look="button" submit=${t("void-submit")} fields=${[reasonField()]} send=${send}>
      <p>${t("void-text")}</p>
      <p>${t("void-record")}</p>
      ${people.some(({ in_network: count }) => count > 1) && html`
        <p class="notice">${t("void-carrier")}</p>
      `}
    <//>
  <//>
`;
