// The user's account, and at /account#{kind} the form that a mailed link opens.

import { shortDate } from "../format.js";
import { loginUrl, navigate } from "../router.js";
import { api, session, useGet, useTitle, useUser } from "../shop.js";
import { t } from "../texts.js";
import { Failure, Form, useAction } from "../ui.js";
import { html } from "../vendor/preact.js";
import { CurrentPasswordField, EmailField, FormPage, NewPasswordField } from "./account/fields.js";
import { isLink, LinkPage } from "./account/links.js";

/** @import { List, Schema, ViewProps } from "../types.js" */
/** @typedef {Record<string, string>} Values */

export const assets = ["views/account/account.css", "account.ftl"];

/** @param {ViewProps} props */
export default function Account({ fragment }) {
  const user = useUser();
  const [kind] = fragment.split("/");
  if (isLink(kind)) return html`<${LinkPage} key=${fragment} kind=${kind} />`;
  return html`<${Settings} user=${user} />`;
}

/** @param {{user: Schema<"Account"> | null}} props */
function Settings({ user }) {
  useTitle(t("your-account"));
  if (!user || user.role === "guest") {
    return html`<${FormPage} title=${t("your-account")} lead=${t("log-in-first")}><a class="button" href=${loginUrl()}>${t("log-in")}</a><//>`;
  }
  const changePassword = async (/** @type {Values} */ { current, password }) => (await session.changePassword(current, password), t("password-changed"));
  const changeEmail = async (/** @type {Values} */ { email, current }) => (await api.post("/user/email", { email, password: current }), t("email-link-sent", { email }));
  const logOut = async () => (await session.logOut(), navigate("/"));
  return html`<div class="page account">
    <div class="account-head">
      <div><h1>${user.name || t("your-account")}</h1><p class="soft">${user.email}</p></div>
      <button type="button" class="button" onClick=${logOut}>${t("log-out")}</button>
    </div>
    <${Setting} name="email">
      <${Form} outline submit=${t("send-link")} send=${changeEmail}><${EmailField} /><${CurrentPasswordField} /><//>
    <//>
    <${Setting} name="password">
      <${Form} outline submit=${t("change-password")} send=${changePassword}><${CurrentPasswordField} /><${NewPasswordField} /><//>
    <//>
    <${Setting} name="devices"><${Devices} /><//>
  </div>`;
}

/** @param {{name: string, children: import("../vendor/preact.js").ComponentChildren}} props */
const Setting = ({ name, children }) =>
  html`<section class="setting" id="setting-${name}"><div><h2>${t(`setting-${name}`)}</h2><p>${t(`setting-${name}-text`)}</p></div><div>${children}</div></section>`;

/** `Firefox, Android` from a User-Agent header; the header itself if it names no browser. @param {string} agent */
function deviceName(agent) {
  const browser = ["Edg", "Firefox", "Chrome", "Safari"].find((name) => agent.includes(`${name}/`))?.replace("Edg", "Edge");
  const system = ["iPhone", "iPad", "Android", "Windows", "Mac", "Linux"].find((name) => agent.includes(name));
  return browser ? [browser, system].filter(Boolean).join(", ") : agent || t("unknown-device");
}

function Devices() {
  /** @type {ReturnType<typeof useGet<List<Schema<"SessionEntry">>>>} */
  const sessions = useGet("/session");
  const { error, run } = useAction();
  const end = (/** @type {string} */ id) => run(async () => (await api.request("DELETE", `/session/${id}`), sessions.reload()));
  const endAll = () => run(async () => (await session.logOutEverywhere(), navigate("/")));
  const line = (/** @type {Schema<"SessionEntry">} */ { id, agent, address, last_used_at: used, current }) =>
    html`<li key=${id}>
      <span><b>${deviceName(agent)}</b><small class="soft">${t("last-used", { address, date: shortDate(used) })}</small></span>
      ${current ? html`<span class="soft">${t("this-device")}</span>` : html`<button type="button" class="link" onClick=${() => end(id)}>${t("log-out")}</button>`}
    </li>`;
  return html`<ul class="devices">${sessions.data?.data.map(line)}</ul>
    <${Failure} error=${sessions.error} retry=${sessions.reload} /><${Failure} error=${error} />
    <button type="button" class="button outline" onClick=${endAll}>${t("log-out-everywhere")}</button>`;
}
