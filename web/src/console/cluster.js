// Whether the cluster can sell. It only reads, and also works without a quorum, when nobody can log
// in: then it takes a pasted token.

import { Api, ApiError } from "../shared/api.js";
import { count, shortDate } from "../shared/format.js";
import { api, useInterval } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure } from "../shared/ui.js";
import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { Fields, Head, Section, Table } from "./parts.js";
import { Problems } from "./problems.js";
import { Invalid } from "./values.js";

/**
 * @typedef {import("openapi").operations["getClusterStatus"]["responses"][200]} StatusResponse
 * @typedef {StatusResponse["content"]["application/json"]} Status
 */

const REFRESH_MS = 3000;
/** The shard of a node that holds every group. */
const WHOLE = "1/1";

/** @param {{isOperator: boolean}} props */
export function Cluster({ isOperator }) {
  const [{ status, error }, setState] = useState(
    /** @type {{status?: Status, error?: unknown}} */ ({}),
  );
  const [isLate, setLate] = useState(false);
  const own = useRef({ client: isOperator ? api : null, isAsking: false }).current;
  const ask = async () => {
    const { client } = own;
    if (!client || own.isAsking) return;
    own.isAsking = true;
    const next = await client.get("/cluster/status", { attempts: 1 }).then(
      (found) => ({ status: found }),
      (cause) => ({ error: cause }),
    );
    if (client === own.client) setState(next);
    own.isAsking = false;
  };
  useEffect(() => void ask(), []);
  useInterval(() => (setLate(true), void ask()), REFRESH_MS);
  const open = async (/** @type {Record<string, string>} */ { token }) => {
    const client = Object.assign(new Api(), { token });
    try {
      setState({ status: await client.get("/cluster/status") });
      own.client = client;
    } catch (cause) {
      throw cause instanceof ApiError && [401, 403].includes(cause.status)
        ? new Invalid("token", t("c-bad-token"))
        : cause;
    }
  };
  const fields = [
    { name: "token", type: "password", label: t("c-token"), required: true, wide: true },
  ];
  return html`
    <${Head} title=${t("c-nav-cluster")} />
    ${status && html`<${Health} status=${status} />`}
    ${!status && (isLate || !isOperator || error) && html`
      <${Failure} error=${error} />
      <${Section} title=${t("c-with-token")} text=${t("c-with-token-text")}>
        <pre tabindex="0">boxoffice token --config FILE --role operator</pre>
        <${Fields} look="button" submit=${t("c-show-cluster")} fields=${fields} send=${open} />
      <//>
    `}
  `;
}

/**
 * Whether a shard, such as "1/2", has a group. Every shard has the catalog.
 * @param {string} shard
 * @param {number} group
 */
function holds(shard, group) {
  const [index, shards] = shard.split("/").map(Number);
  return group === 0 || ((group - 1) % shards) + 1 === index;
}

/** @param {{status: Status}} props */
function Health({ status: { verdict, nodes, groups, backup, node: asked } }) {
  const down = nodes.filter(({ reachable }) => !reachable).length;
  const names = nodes.map(({ node }) => t("c-node", { node }));
  const hasShards = nodes.some(({ shard }) => shard !== WHOLE);
  const nodeRows = nodes.map(({ http, shard, reachable, problem, version }, at) => [
    html`
      <b>${names[at]}</b> ${hasShards && html`<span class="soft">${t(shard === "front" ? "c-front" : "c-shard", { shard })}</span>`}
    `,
    http,
    html`
      <span class=${problem ? "signal" : "good"}>
        ${reachable ? (problem ?? t("c-ready")) : t("c-unreachable")}
      </span>
    `,
    version,
  ]);
  const groupRows = groups.map(({ group, kind, has_quorum: hasQuorum, replicas }) => [
    html`
      ${t(`c-group-${kind}`)} ${group}${" "}
      ${!hasQuorum && html`
        <span class="signal">${t(replicas.length ? "c-no-quorum" : "c-no-replica")}</span>
      `}
    `,
    ...nodes.map(({ node, shard }) => {
      const replica = replicas.find((one) => one.node === node);
      if (!replica) return holds(shard, group) && html`<span class="soft">–</span>`;
      const role = html`
        <span class=${replica.role === "leader" ? "strong" : "soft"}>
          ${t(`c-replica-${replica.role}`)}
        </span>
      `;
      return html`${role}${replica.lag > 0 && `, ${t("c-lag", { lag: count(replica.lag) })}`}`;
    }),
  ]);
  const lost = groups
    .filter(({ replicas }) => replicas.length === 0)
    .map(({ group, kind }) => `${t(`c-group-${kind}`)} ${group}`);
  const last = backup.last?.ended_at;
  return html`
    <div class="stack">
      <div role="status">
        <h2 class="verdict ${verdict === "operational" ? "good" : "signal"}">
          ${t(`c-verdict-${verdict}`)}
        </h2>
        <p class="lead">${t("c-nodes-down", { down, all: nodes.length, node: asked })}</p>
      </div>
      <${Problems} nodes=${nodes} isOpen />
      ${lost.length > 0 && html`
        <p class="notice error">${t("c-groups-lost", { groups: lost.join(", ") })}</p>
      `}
      <p>
        ${last
          ? t("c-last-backup", { date: shortDate(last) })
          : t(backup.enabled ? "c-no-backup-yet" : "c-no-backups")}
      </p>
      ${backup.failure && html`<p class="notice error">${backup.failure}</p>`}
      <${Table}
        label=${t("c-nodes")}
        main=${0}
        head=${[t("c-nodes"), t("c-address"), t("c-state"), t("c-version")]}
        rows=${nodeRows}
      />
      <${Table} label=${t("c-groups")} head=${[t("c-groups"), ...names]} rows=${groupRows} />
    </div>
  `;
}
