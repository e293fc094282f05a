// The user's account, and at /account#{kind} the form that a mailed link opens.

import { shortDate } from "../shared/format.js";
import { loginUrl, navigate } from "../shared/router.js";
import { api, session, useGet, useTitle, useUser } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { announce, Dialog, download, Failure, Form, Lazy, useAction } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";
import {
  CurrentPasswordField,
  EmailField,
  FormPage,
  NameField,
  NewPasswordField,
} from "./account/fields.js";
import { isLink, LinkPage } from "./account/links.js";

/** @import { List, Schema, ViewProps } from "../types.js" */
/** @typedef {Record<string, string>} Values */

export const assets = ["shop/account/account.css", "account.ftl"];

/** @param {ViewProps} props */
export default function Account({ fragment }) {
  const user = useUser();
  const [kind] = fragment.split("/");
  if (isLink(kind)) return html`<${LinkPage} key=${fragment} kind=${kind} />`;
  return html`<${Settings} user=${user} />`;
}

/** @param {{user: Schema<"Account"> | null}} props */
function Settings({ user }) {
  const [isErased, setErased] = useState(false);
  // Each new second factor logs out the other devices.
  const [factors, setFactors] = useState(0);
  const here = useAction();
  const everywhere = useAction();
  useTitle(t("your-account"));
  if (isErased)
    return html`
      <${FormPage} title=${t("erased")} lead=${t("erased-text")}>
        <a class="button" href="/">${t("all-events")}</a>
      <//>
    `;
  if (!user || user.role === "guest") {
    return html`
      <${FormPage} title=${t("your-account")} lead=${t("log-in-first")}>
        <${Failure} error=${everywhere.error} />
        <a class="button" href=${loginUrl()}>${t("log-in")}</a>
      <//>
    `;
  }
  const changePassword = async (/** @type {Values} */ { current, password }) => (
    await session.changePassword(current, password),
    t("password-changed")
  );
  const changeEmail = async (/** @type {Values} */ { email, current }) => (
    await api.post("/user/email", { email, password: current }),
    t("email-link-sent", { email })
  );
  const rename = async (/** @type {Values} */ { name }) => (
    await session.rename(name),
    t("name-changed")
  );
  const erase = async (/** @type {Values} */ { current }) => {
    await session.erase(current);
    setErased(true);
    announce(t("erased"));
    document.getElementById("main")?.focus();
  };
  const logOut = () => here.run(async () => (await session.logOut(), navigate("/")));
  return html`
    <div class="page account">
      <div class="account-head">
        <div><h1>${user.name || t("your-account")}</h1><p class="soft">${user.email}</p></div>
        <button type="button" class="button" aria-disabled=${here.isBusy} onClick=${logOut}>
          ${t("log-out")}
        </button>
        <${Failure} error=${here.error} />
      </div>
      ${(session.hasRole("gate") || user.second_factor === "enabled") && html`
        <${SecondFactor} state=${user.second_factor} changed=${() => setFactors(factors + 1)} />
      `}
      <${Setting} name="name">
        <${Form} outline submit=${t("change-name")} send=${rename}>
          <${NameField} defaultValue=${user.name} />
        <//>
      <//>
      <${Setting} name="email">
        <${Form} outline submit=${t("send-link")} send=${changeEmail}>
          <${EmailField} />
          <${CurrentPasswordField} />
        <//>
      <//>
      <${Setting} name="password">
        <${Form} outline submit=${t("change-password")} send=${changePassword}>
          <${CurrentPasswordField} />
          <${NewPasswordField} />
        <//>
      <//>
      <${Setting} name="devices"><${Devices} key=${factors} action=${everywhere} /><//>
      <${Setting} name="export"><${Export} /><//>
      <${Setting} name="erase"><${Erase} send=${erase} /><//>
    </div>
  `;
}

/** @param {{name: string, children: import("../vendor/preact.js").ComponentChildren}} props */
const Setting = ({ name, children }) => html`
  <section class="setting" id="setting-${name}">
    <div><h2>${t(`setting-${name}`)}</h2><p>${t(`setting-${name}-text`)}</p></div>
    <div>${children}</div>
  </section>
`;

/** @param {{state: Schema<"Account">["second_factor"], changed: () => void}} props */
function SecondFactor({ state, changed }) {
  const [isReplacing, setReplacing] = useState(false);
  if (state === "enabled" && !isReplacing)
    return html`
      <${Setting} name="factor">
        <p class="notice good">${t("factor-on")}</p>
        <p>${t("factor-lost")}</p>
        <button type="button" class="button outline" onClick=${() => setReplacing(true)}>
          ${t("factor-replace")}
        </button>
      <//>
    `;
  return html`
    <${Setting} name="factor">
      ${state === "required" && html`<p class="notice">${t("factor-required")}</p>`}
      <${Lazy}
        load=${() => import("./account/second-factor.js")}
        name="Enrolment"
        done=${() => (setReplacing(false), changed())}
      />
    <//>
  `;
}

function Export() {
  const { isBusy, error, run } = useAction();
  const save = () => run(async () => download(await api.file("/user/export"), "my-data.json"));
  return html`
    <${Failure} error=${error} />
    <button type="button" class="button outline" aria-disabled=${isBusy} onClick=${save}>
      ${t("export")}
    </button>
  `;
}

/**
 * The form is in a dialog, so that a password manager and one click cannot erase an account.
 * @param {{send: (values: Values) => Promise<void>}} props
 */
function Erase({ send }) {
  const [isOpen, setOpen] = useState(false);
  return html`
    <button type="button" class="button outline" onClick=${() => setOpen(true)}>
      ${t("erase")}
    </button>
    ${isOpen && html`
      <${Dialog} title=${t("erase-question")} close=${() => setOpen(false)}>
        <p>${t("erase-warning")}</p>
        <${Form} submit=${t("erase-for-good")} send=${send}><${CurrentPasswordField} /><//>
      <//>
    `}
  `;
}

/**
 * `Firefox, Android` from a User-Agent header; the header itself if it names no browser.
 * @param {string} agent
 */
function deviceName(agent) {
  const browser = ["Edg", "Firefox", "Chrome", "Safari"]
    .find((name) => agent.includes(`${name}/`))
    ?.replace("Edg", "Edge");
  const system = ["iPhone", "iPad", "Android", "Windows", "Mac", "Linux"].find((name) =>
    agent.includes(name),
  );
  return browser ? [browser, system].filter(Boolean).join(", ") : agent || t("unknown-device");
}

/**
 * @param {{action: ReturnType<typeof useAction>}} props its error must stay on the
 *   page if the session ends
 */
function Devices({ action: { error, run } }) {
  /** @type {ReturnType<typeof useGet<List<Schema<"SessionEntry">>>>} */
  const sessions = useGet("/session");
  const end = (/** @type {string} */ id) =>
    run(async () => (await api.request("DELETE", `/session/${id}`), sessions.reload()));
  const endAll = () => run(async () => (await session.logOutEverywhere(), navigate("/")));
  const line = (
    /** @type {Schema<"SessionEntry">} */ {
      id,
      user_agent: agent,
      address,
      last_used_at: used,
      current,
    },
  ) => html`
    <li key=${id}>
      <span>
        <b>${deviceName(agent)}</b>
        <small class="soft">${t("last-used", { address, date: shortDate(used) })}</small>
      </span>
      ${current
        ? html`<span class="soft">${t("this-device")}</span>`
        : html`
            <button type="button" class="link" onClick=${() => end(id)}>${t("log-out")}</button>
          `}
    </li>
  `;
  return html`
    <ul class="devices">${sessions.data?.data.map(line)}</ul>
    <${Failure} error=${sessions.error} retry=${sessions.reload} />
    <${Failure} error=${error} />
    <button type="button" class="button outline" onClick=${endAll}>
      ${t("log-out-everywhere")}
    </button>
  `;
}
