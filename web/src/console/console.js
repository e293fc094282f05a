// The console, in which organisers run their events: its header, and the page that the
// rest of the path names.

import { QUESTION_ASSETS } from "../shared/questions/form.js";
import { loginUrl } from "../shared/router.js";
import { session, site, useUser } from "../shared/shop.js";
import { chooseLanguage, language, LANGUAGES, t } from "../shared/texts.js";
import { Lazy } from "../shared/ui.js";
import { html } from "../vendor/preact.js";
import { Brand } from "./brand.js";
import { NewBundle } from "./bundles/create.js";
import { Cluster } from "./cluster.js";
import { Editor } from "./editor.js";
import { OneEvent } from "./event.js";
import { Events } from "./events.js";
import { LostEmailsBanner } from "./lost-emails.js";
import { OrderSearch } from "./order-search.js";
import { ScheduleQuestion } from "./schedule.js";
import { Head, Section } from "./parts.js";
import { ProblemsBanner } from "./problems.js";
import { Takings } from "./takings.js";
import { Team } from "./team.js";
import { Venues } from "./venues.js";
import { WarningsBanner } from "./warnings-banner.js";

export const assets = [
  ...QUESTION_ASSETS,
  ...["shared/sale/buy.css", "console/console.css", "vendor/uplot.css"],
  ...[
    "buy.ftl",
    "console.ftl",
    "console-bundles.ftl",
    "console-editor.ftl",
    "console-event.ftl",
    "console-files.ftl",
    "console-import.ftl",
    "console-queue.ftl",
    "console-series.ftl",
  ],
];
export const isBare = () => true;

/** The pages in the header, and the lowest role for each. */
const PAGES = /** @type {const} */ ({
  events: "seller",
  orders: "seller",
  takings: "coordinator",
  venues: "coordinator",
  team: "coordinator",
  brand: "admin",
  cluster: "operator",
});

/** @param {import("../types.js").ViewProps} props */
export default function Console({ params }) {
  const user = useUser();
  const [page, id, tab, item] = (params.path ?? "").split("/");
  const needsFactor = user?.second_factor === "required";
  const allowed = Object.entries(PAGES)
    .filter(([, role]) => !needsFactor && session.hasRole(role))
    .map(([name]) => name);
  const pages = Object.keys(PAGES).filter(
    (name) => allowed.includes(name) || (name === "cluster" && page === name),
  );
  const current = pages.includes(page) ? page : "events";
  const content = () => {
    if (page === "cluster") return html`<${Cluster} isOperator=${allowed.includes("cluster")} />`;
    if (!session.isStaff) return html`<${StaffOnly} />`;
    if (needsFactor) return html`<${FactorFirst} />`;
    if (current === "brand") return html`<${Brand} />`;
    if (current === "orders") return html`<${OrderSearch} />`;
    if (page === "e" && id) return html`<${OneEvent} id=${id} tab=${tab} item=${item} />`;
    if (!session.hasRole("coordinator")) return html`<${Events} />`;
    if (page === "bundle") return html`<${NewBundle} id=${id} />`;
    return html`
      <${{ new: Editor, takings: Takings, venues: Venues, team: Team }[page] ?? Events} />
    `;
  };
  const link = (/** @type {string} */ name) => html`
    <a
      href=${name === "events" ? "/console" : `/console/${name}`}
      aria-current=${name === current ? "page" : undefined}
    >
      ${t(`c-nav-${name}`)}
    </a>
  `;
  const skip = (/** @type {Event} */ event) => (
    event.preventDefault(),
    document.getElementById("main")?.focus()
  );
  const others = Object.entries(LANGUAGES).filter(([tag]) => tag !== language);
  return html`
    <div class="console">
      <a class="skip" href="#main" onClick=${skip}>${t("skip")}</a>
      <header class="console-top">
        <a class="brand" href="/console">${site.name}</a>
        <nav aria-label=${t("nav-console")}>${pages.map(link)}</nav>
        <div>
          ${others.map(([tag, name]) => html`
            <button type="button" lang=${tag} onClick=${() => chooseLanguage(tag)}>${name}</button>
          `)}
          <a href="/">${t("c-shop")}</a>
          ${user && html`<a href="/account">${t("nav-account")}</a>`}
        </div>
      </header>
      ${allowed.includes("cluster") && page !== "cluster" && html`<${ProblemsBanner} />`}
      <main id="main" tabindex="-1" key=${user?.id}>
        <${WarningsBanner} />
        ${!needsFactor && session.hasRole("coordinator") && html`<${LostEmailsBanner} />`}
        ${content()}
      </main>
      <${ScheduleQuestion} />
    </div>
  `;
}

function FactorFirst() {
  return html`
    <${Head} title=${t("c-factor-first")} />
    <${Section} title=${t("c-factor")} text=${t("c-factor-first-text")}>
      <${Lazy} load=${() => import("../shop/account/second-factor.js")} name="Enrolment" />
    <//>
  `;
}

function StaffOnly() {
  return html`
    <${Head} title=${t("nav-console")} />
    <div class="stack">
      <p>${t(session.user ? "c-staff-only" : "c-log-in")}</p>
      <p><a class="button" href=${loginUrl()}>${t("log-in")}</a></p>
      <p><a class="link" href="/console/cluster">${t("c-cannot-log-in")}</a></p>
    </div>
  `;
}
