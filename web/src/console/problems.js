// A banner with the current problems of all nodes, on every page of the console.

import { api, useInterval } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { html, useEffect, useState } from "../vendor/preact.js";

const REFRESH_MS = 30_000;

/** @param {{isOpen: boolean}} props */
export function Problems({ isOpen }) {
  const [nodes, setNodes] = useState(/** @type {import("./cluster.js").Status["nodes"]} */ ([]));
  // The page below reports a node that does not respond.
  const ask = () =>
    void api.get("/cluster/status", { attempts: 1 }).then((found) => setNodes(found.nodes), () => {});
  useEffect(ask, []);
  useInterval(ask, REFRESH_MS);
  const all = nodes.flatMap(({ node, problems }) => problems.map((one) => ({ node, ...one })));
  const kinds = [...new Set(all.map(({ kind }) => kind))];
  const describe = (/** @type {string} */ kind) => {
    const same = all.filter((one) => one.kind === kind);
    const causes = [...new Set(same.map(({ cause }) => cause))].map((cause) => {
      const names = same.filter((one) => one.cause === cause).map(({ node }) => t("c-node", { node }));
      return html`<p>${nodes.length > 1 && `${names.join(", ")}: `}<span lang="en">${cause}</span></p>`;
    });
    return html`
      <li><code>${kind}</code>${causes}<p class="strong" lang="en">${same[0].remedy}</p></li>
    `;
  };
  return kinds.length > 0 && html`
    <details class="problems" open=${isOpen}>
      <summary><span role="alert">${t("c-problems", { count: kinds.length })}</span></summary>
      <ul>${kinds.map(describe)}</ul>
    </details>
  `;
}
