// The nodes, their outages, and the plot of sales.
import { html } from "/static/dev/vendor/preact.js";

/** @typedef {import("./data.js").State} State */

const PLOT_SECONDS = 120;

/** @param {State} state */
export function Nodes({ nodes, group, story }) {
  const replicas = nodes.filter((node) => node.groups?.some((one) => one.group === group));
  return html`<ul class="nodes">
    ${nodes.map(({ id, pid, groups }) => {
      const led = groups?.filter((one) => one.role === "leader") ?? [];
      const replica = groups?.find((one) => one.group === group);
      let role = replica?.role === "leader" ? "Leader" : "Follower";
      if (replicas.length < 2) role = "No quorum";
      if (!replica) role = "Other shard";
      if (!groups) role = pid ? "Not ready" : "Down";
      return html`<li data-role=${role}>
        <span>Node ${id}</span>
        <b class="headline">${role}</b>
        <small>${pid ? `Process ${pid}` : "No process"}</small>
        ${groups && html`<small>Leads ${led.length} of ${groups.length} groups</small>`}
      </li>`;
    })}
  </ul>
  <p class="hint">Each Raft group has its own leader. This is group ${group}, which stores ${story.event ? "this event’s seats" : "the list of events"}.</p>`;
}

/** @param {State} state */
export function Outages({ story, now_ms }) {
  const lines = story.outages.slice(-3).map((outage) => {
    const { killed, pause_ms, searches, failed_searches, slowest_search_ms } = outage;
    const nodes = `${killed.length > 1 ? "nodes" : "node"} ${killed.join(" and ")}`;
    const awaited = outage.has_quorum ? "a new leader" : "a second node";
    const seconds = Math.round((now_ms - outage.at_ms) / 1000);
    let bookings = `Bookings have been waiting ${seconds} s for ${awaited}.`;
    if (pause_ms !== null) bookings = `Bookings paused for ${(pause_ms / 1000).toFixed(2)} s.`;
    if (outage.error) bookings = `The pause could not be measured: ${outage.error}.`;
    return html`<li>
      ${`You killed ${nodes}${outage.has_quorum ? "" : ", which left only one"}. `}<b>${bookings}</b>
      ${searches > 0 && html`<p class="hint">${`Meanwhile, ${searches - failed_searches} of ${searches} searches succeeded. The slowest took ${slowest_search_ms} ms.`}</p>`}
    </li>`;
  });
  return lines.length > 0 && html`<ul class="outages figures">${lines}</ul>`;
}

/** @param {State} state */
export function Plot({ sales_at_ms, story, now_ms }) {
  const xOf = (/** @type {number} */ at) =>
    at / 1000 - Math.floor(now_ms / 1000) + PLOT_SECONDS - 1;
  const counts = Array(PLOT_SECONDS).fill(0);
  for (const x of sales_at_ms.map(xOf)) if (x >= 0 && x < PLOT_SECONDS) counts[Math.floor(x)]++;
  const top = Math.max(5, Math.ceil(Math.max(...counts) / 5) * 5);
  const label = `${sales_at_ms.length} sales in two minutes, at most ${Math.max(...counts)} a second`;
  return html`<figure class="plot">
    <figcaption><b>Sales per second</b><span class="hint">${top}</span></figcaption>
    <svg viewBox="0 0 ${PLOT_SECONDS} ${top}" preserveAspectRatio="none" role="img" aria-label=${label}>
      ${story.outages.filter((outage) => !outage.error).map(({ at_ms, pause_ms }) => {
        const width = Math.max(0.4, (pause_ms ?? now_ms - at_ms) / 1000);
        return html`<rect class="pause" x=${xOf(at_ms)} width=${width} height=${top} />`;
      })}
      ${counts.map((count, x) => html`<rect x=${x} y=${top - count} width="0.75" height=${count} />`)}
    </svg>
    <p class="hint"><span>2 minutes ago</span><span class="key pause">Bookings paused</span><span>now</span></p>
  </figure>`;
}
