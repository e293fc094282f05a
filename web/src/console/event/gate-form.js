// The form that adds or changes a gate: its dates, and the sections and areas that it admits.

import { t } from "../../shared/texts.js";
import { html, useState } from "../../vendor/preact.js";
import { Choices, Fields, Input } from "../parts.js";

/** @typedef {{isSeries: boolean, sections?: string[]}} Scope without sections, it admits all */

/** A longer list of sections gets a filter. */
const UNFILTERED_MAX = 12;

const ignoreEnter = (/** @type {KeyboardEvent} */ event) =>
  event.key === "Enter" && event.preventDefault();

/**
 * @param {{
 *   hasSeries: boolean,
 *   names: string[],
 *   scope?: Scope,
 *   send: (scope: Scope, name: string) => Promise<void>,
 * }} props `names` are the event's sections and areas. Without a `scope`, the gate is new
 */
export function GateForm({ hasSeries, names, scope, send }) {
  const [dates, setDates] = useState((scope?.isSeries ?? hasSeries) ? "every-date" : "this-date");
  const [admits, setAdmits] = useState(scope?.sections ? "some-sections" : "all-tickets");
  const [chosen, setChosen] = useState(scope?.sections ?? []);
  const isSeries = dates === "every-date";
  const isLimited = admits === "some-sections";
  // The gate's own sections come first. Some may exist only on other dates of the series.
  const own = (scope?.sections ?? []).filter((name) => isSeries || names.includes(name));
  const offered = [...new Set([...own, ...names])];
  const sections = offered.filter((name) => chosen.includes(name));
  const submit = async (/** @type {Record<string, string>} */ { name }) => {
    if (isLimited && sections.length === 0) throw new Error(t("c-sections-none"));
    await send({ isSeries, sections: isLimited ? sections : undefined }, name);
  };
  const options = (/** @type {string[]} */ all) => all.map((one) => [one, t(`c-gate-${one}`)]);
  const after = html`
    ${hasSeries && html`
      <${Choices}
        label=${t("c-gate-dates")}
        options=${options(["every-date", "this-date"])}
        value=${dates}
        set=${setDates}
      />
    `}
    ${(offered.length > 1 || scope?.sections) && html`
      <${Choices}
        label=${t("c-gate-admits")}
        options=${options(["all-tickets", "some-sections"])}
        value=${admits}
        set=${setAdmits}
      />
    `}
    ${isLimited && html`<${Sections} names=${offered} chosen=${sections} set=${setChosen} />`}
  `;
  const field = { name: "name", label: t("c-gate-name"), placeholder: t("c-gate-example") };
  return html`
    <${Fields}
      look="button"
      submit=${t(scope ? "c-save" : "c-add-gate")}
      fields=${[!scope && { ...field, required: true, maxlength: 40 }]}
      after=${after}
      send=${submit}
    />
  `;
}

/** @param {{names: string[], chosen: string[], set: (chosen: string[]) => void}} props */
function Sections({ names, chosen, set }) {
  const [filter, setFilter] = useState("");
  const shown = names.filter((name) => name.toLowerCase().includes(filter.trim().toLowerCase()));
  const areChosen = (/** @type {string[]} */ some) => some.every((name) => chosen.includes(name));
  const toggle = (/** @type {string[]} */ some) =>
    set(areChosen(some) ? chosen.filter((name) => !some.includes(name)) : [...chosen, ...some]);
  return html`
    ${names.length > UNFILTERED_MAX && html`
      <${Input}
        type="search"
        name="filter"
        label=${t("c-sections-filter")}
        value=${filter}
        onInput=${(/** @type {any} */ event) => setFilter(event.target.value)}
        onKeyDown=${ignoreEnter}
      />
    `}
    <div class="gate-sections" role="group" aria-label=${t("c-gate-admits")}>
      ${shown.map((name) => html`
        <label class="check" key=${name}>
          <input type="checkbox" checked=${areChosen([name])} onChange=${() => toggle([name])} />
          ${name}
        </label>
      `)}
    </div>
    <p class="actions">
      <span class="soft" role="status">
        ${t("c-sections-chosen", { count: chosen.length, all: names.length })}
      </span>
      ${shown.length > 1 && html`
        <button type="button" class="link" onClick=${() => toggle(shown)}>
          ${t(areChosen(shown) ? "c-sections-untick" : "c-sections-tick", { count: shown.length })}
        </button>
      `}
    </p>
  `;
}
