// The current problems of all nodes, as a banner on every page of the console.

import { api, useInterval } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { html, useEffect, useState } from "../vendor/preact.js";

/** @typedef {import("./cluster.js").Status["nodes"]} Nodes */

const REFRESH_MS = 30_000;

/** Nodes put commands between backticks. */
const withCode = (/** @type {string} */ text) =>
  text.split("`").map((part, at) => (at % 2 ? html`<code>${part}</code>` : part));

export function ProblemsBanner() {
  const [nodes, setNodes] = useState(/** @type {Nodes} */ ([]));
  // The page below reports a node that does not respond.
  const ask = async () => {
    const status = await api.get("/cluster/status", { attempts: 1 }).catch(() => null);
    if (status) setNodes(status.nodes);
  };
  useEffect(() => void ask(), []);
  useInterval(ask, REFRESH_MS);
  return (
    nodes.some(({ problems }) => problems.length > 0) &&
    html`
    <aside><${Problems} nodes=${nodes} isOpen=${false} /></aside>
  `
  );
}

/** @param {{nodes: Nodes, isOpen: boolean}} props */
export function Problems({ nodes, isOpen }) {
  const all = nodes.flatMap(({ node, problems }) => problems.map((one) => ({ node, ...one })));
  const kinds = [...new Set(all.map(({ kind }) => kind))];
  const describe = (/** @type {string} */ kind) => {
    const same = all.filter((one) => one.kind === kind);
    const causes = [...new Set(same.map(({ cause }) => cause))].map((cause) => {
      const where = same.filter((one) => one.cause === cause);
      const names = where.map(({ node }) => t("c-node", { node })).join(", ");
      return html`<p>${nodes.length > 1 && `${names}: `}<span lang="en">${cause}</span></p>`;
    });
    return html`
      <li><code>${kind}</code>${causes}<p class="strong" lang="en">${withCode(same[0].remedy)}</p></li>
    `;
  };
  return (
    kinds.length > 0 &&
    html`
    <details class="problems" open=${isOpen}>
      <summary><span role="alert">${t("c-problems", { count: kinds.length })}</span></summary>
      <ul>${kinds.map(describe)}</ul>
    </details>
  `
  );
}
