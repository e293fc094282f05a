// Gives free places of a bundle back to all its dates, for good.

import { session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { useStaffSale } from "../event/picker.js";
import { Fields, Opens } from "../parts.js";
import { freePlacesOf, givenBack } from "./places.js";

/** @import { FullEvent } from "../../types.js" */
/** @import { Chosen } from "./places.js" */

/** @param {{bundle: string}} props */
export function GiveBack({ bundle }) {
  if (!session.hasRole("coordinator")) return html`<p class="hint">${t("c-give-back-ask")}</p>`;
  const draw = (/** @type {() => void} */ close) =>
    html`<${WithBundle} id=${bundle} close=${close} />`;
  return html`<${Opens} label=${t("c-give-back")} draw=${draw} />`;
}

/** @param {{id: string, close: () => void}} props */
function WithBundle({ id, close }) {
  /** @type {import("../data.js").Read<FullEvent>} */
  const { data, error, reload } = useRead(`/event/${id}?expand=venue,performers`);
  if (!data) return html`<${Failure} error=${error} retry=${reload} />`;
  return html`<${Form} bundle=${data} close=${close} />`;
}

/** @param {{bundle: FullEvent, close: () => void}} props */
function Form({ bundle, close }) {
  const { sale, error, load } = useStaffSale(bundle);
  const [chosen, setChosen] = useState(/** @type {Chosen} */ ({ sections: {}, areas: {} }));
  if (!sale) return html`<${Failure} error=${error} retry=${load} />`;

  const free = freePlacesOf(sale, chosen);
  if (free.sections.length + free.areas.length === 0)
    return html`<p role="status">${t("c-give-back-none")}</p>`;
  const { count, body } = givenBack(free, chosen);
  const send = async () => {
    await write("POST", `/event/${bundle.id}/give-back`, body());
    close();
    announce(t("command-done"));
  };
  const chooseAll = () =>
    setChosen({
      sections: Object.fromEntries(free.sections.map(({ at, seats }) => [at, seats])),
      areas: Object.fromEntries(free.areas.map(({ at, most }) => [at, String(most)])),
    });
  const sections = free.sections.map(({ at, name, seats }) => ({
    name: `sections/${at}`,
    type: "checkbox",
    label: name,
    hint: t("c-give-back-free", { count: seats.length }),
    checked: Boolean(chosen.sections[at]),
    onChange: () =>
      setChosen({
        ...chosen,
        sections: { ...chosen.sections, [at]: chosen.sections[at] ? undefined : seats },
      }),
  }));
  const areas = free.areas.map(({ at, name, most }) => ({
    name: `areas/${at}`,
    label: t("c-places"),
    unit: name,
    inputmode: "numeric",
    hint: t("c-give-back-free", { count: most }),
    value: chosen.areas[at] ?? "",
    onInput: (/** @type {any} */ input) =>
      setChosen({ ...chosen, areas: { ...chosen.areas, [at]: input.target.value } }),
  }));
  return html`
    <${Fields}
      look="button"
      submit=${t("c-give-back-count", { count })}
      fields=${[...sections, ...areas]}
      send=${send}
      after=${html`<p class="notice">${t("c-give-back-final")}</p>`}
    >
      <p>${t("c-give-back-text", { name: bundle.name })}</p>
      <p>
        <button type="button" class="link" onClick=${chooseAll}>${t("c-give-back-all")}</button>
      </p>
    <//>
  `;
}
