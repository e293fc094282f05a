// The tour of `boxoffice dev`: start a rush, kill nodes, and check the books.
import "/static/dev/shared/polyfills.js";
import { html, render, useState } from "/static/dev/vendor/preact.js";
import { Nodes, Outages, Plot } from "./cluster.js";
import { request, usePolled } from "./data.js";
import { Inbox } from "./inbox.js";
import { Sale } from "./sale.js";

/** @typedef {{claim: string, verdict: keyof typeof VERDICTS, details: string[]}} Finding */

/** The worst comes first. */
const VERDICTS = {
  violated: { mark: "Failed", summary: "The check failed: the cluster made a mistake." },
  unknown: {
    mark: "Unknown",
    summary: "The check is incomplete. Try again when all nodes are up and the rush is over.",
  },
  clean: { mark: "Passed", summary: "All good: no seat was sold twice, and no sale was lost." },
};

function Page() {
  const [state, hasFailed] = usePolled("/tour/state", 500);
  return html`<header class="page masthead">
      <a class="brand" href="/">boxoffice</a>
      <nav><a href="/">Shop</a><a href="/docs">API</a><a href="#inbox">Inbox</a></nav>
    </header>
    <main class="page tour">
      <div class="intro">
        <h1>Try to break it</h1>
        <p class="soft">These are real processes on your machine, and the buttons kill them with SIGKILL. Only the buyers and the money are simulated.</p>
      </div>
      ${hasFailed && html`<p class="notice error" role="alert">boxoffice dev is not responding. Start it again in the terminal.</p>`}
      ${state && html`<${Tour} state=${state} /><${Inbox} />`}
    </main>`;
}

/** @param {{state: import("./data.js").State}} props */
function Tour({ state }) {
  const { story, nodes } = state;
  const [pending, setPending] = useState("");
  const [error, setError] = useState("");
  const [findings, setFindings] = useState(/** @type {Finding[] | null} */ (null));
  const dead = nodes.filter((node) => !node.pid && !node.groups).length;

  /** @type {(action: string, label: string, isPossible: boolean, style?: string) => unknown} */
  const button = (action, label, isPossible, style = "") => {
    const isOff = !isPossible || pending === action;
    const press = async () => {
      if (isOff) return;
      setPending(action);
      setError("");
      setFindings(null);
      await request(`/tour/${action}`, "POST").then(setFindings, (error) =>
        setError(error.message),
      );
      setPending((newest) => (newest === action ? "" : newest));
    };
    return html`<button class="button ${style}" aria-disabled=${isOff} onClick=${press}>${label}</button>`;
  };
  const problem = error || (!story.is_rushing && story.rush_error);

  return html`<ol class="steps">
      <li>
        <b>1. Sell</b>
        ${button("rush", "Start a rush", !story.is_rushing)}
        ${story.invitation && html`<a class="link" href=${story.invitation} target="_blank">Join the queue</a>`}
      </li>
      <li>
        <b>2. Break</b>
        ${button("kill-leader", "Kill the leader", dead < 2, "outline")}
        ${button("kill-two", "Kill two nodes", dead < 2, "outline")}
        ${button("restart", "Start them again", dead > 0, "outline")}
      </li>
      <li><b>3. Verify</b>${button("check", pending === "check" ? "Checking…" : "Check", true)}</li>
    </ol>
    ${problem && html`<p class="notice error" role="alert">${problem}</p>`}
    <div role="status" class="result">${findings && html`<${Findings} findings=${findings} />`}</div>
    <div class="columns">
      <section>
        <h2>The cluster</h2>
        <${Nodes} ...${state} />
        <${Outages} ...${state} />
        <${Plot} ...${state} />
      </section>
      <${Sale} ...${story} />
    </div>`;
}

/** @param {{findings: Finding[]}} props */
function Findings({ findings }) {
  const [worst, verdict] =
    Object.entries(VERDICTS).find(([name]) => findings.some((one) => one.verdict === name)) ?? [];
  return html`<section class="findings notice ${worst}">
    <h2>${verdict?.summary}</h2>
    <ul>
      ${findings.map(({ claim, verdict, details }) => html`<li>
        <b class=${verdict}>${VERDICTS[verdict].mark}</b>
        <div>
          ${claim}
          ${details.slice(0, 3).map((detail) => html`<p class="hint">${detail}</p>`)}
          ${details.length > 3 && html`<p class="hint">and ${details.length - 3} more</p>`}
        </div>
      </li>`)}
    </ul>
  </section>`;
}

render(html`<${Page} />`, /** @type {Element} */ (document.getElementById("app")));
