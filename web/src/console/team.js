// The staff: an admin gives colleagues a role by their e-mail address, removes second factors,
// and suspends accounts.

import { session } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { html, useState } from "../vendor/preact.js";
import { useList, write } from "./data.js";
import { Ask, Fields, Head, ListEnd, Section, Table } from "./parts.js";

/** @import { Schema } from "../types.js" */

const ROLES = ["coordinator", "seller", "gate", "operator", "admin"];

/**
 * @param {string} role
 * @param {string[]} roles
 */
const roleField = (role, roles) => ({
  name: "role",
  label: t("c-role"),
  defaultValue: role,
  options: roles.map((name) => [name, `${t(`c-role-${name}`)}: ${t(`c-role-${name}-text`)}`]),
  wide: true,
});

export function Team() {
  const isAdmin = session.user?.role === "admin";
  /** @type {ReturnType<typeof useList<Schema<"Account">>>} */
  const list = useList(isAdmin ? "/staff" : null);
  if (!isAdmin)
    return html`<${Head} title=${t("c-nav-team")} /><p class="lead">${t("c-admins-only")}</p>`;
  const add = async (/** @type {Record<string, string>} */ values) => {
    await write("POST", "/staff", values);
    return t("c-colleague-added", { email: values.email });
  };
  const fields = [
    { name: "email", type: "email", label: t("input-email"), required: true, wide: true },
    roleField("coordinator", ROLES),
  ];
  return html`
    <${Head} title=${t("c-nav-team")} />
    <div class="stack">
      <${Accounts} label=${t("c-nav-team")} accounts=${list.data ?? []} />
      <${ListEnd} list=${list} />
    </div>
    <${Section}
      title=${t("c-add-colleague")}
      text=${t("c-add-colleague-text", { url: `${location.origin}/login#register` })}
    >
      <${Fields} look="button" submit=${t("c-give-access")} fields=${fields} send=${add} clears />
    <//>
    <${Section} title=${t("c-find-account")} text=${t("c-find-account-text")}><${Search} /><//>
  `;
}

function Search() {
  const [email, setEmail] = useState("");
  /** @type {ReturnType<typeof useList<Schema<"Account">>>} */
  const list = useList(email ? `/staff?email=${encodeURIComponent(email)}` : null);
  const fields = [
    { name: "address", type: "email", label: t("field-email"), required: true, wide: true },
  ];
  const find = async (/** @type {Record<string, string>} */ { address }) => (
    setEmail(address),
    list.reload()
  );
  const found = (/** @type {Schema<"Account">} */ account) => html`
    <p><${Name} account=${account} /><br />${account.email}</p>
    <${Actions} key=${account.id} account=${account} />
  `;
  return html`
    <${Fields} submit=${t("c-find")} fields=${fields} send=${find} />
    <div class="stack" aria-live="polite">
      ${list.data?.map(found)}
      <${ListEnd} list=${list} empty=${t("c-no-account")} />
    </div>
  `;
}

/** @param {{label: string, accounts: Schema<"Account">[]}} props */
function Accounts({ label, accounts }) {
  const rows = accounts.map((account) => [
    html`<${Name} account=${account} />`,
    account.email,
    t(`c-role-${account.role}`),
    html`
      <span class=${account.second_factor === "required" ? "signal" : ""}>
        ${t(`c-factor-${account.second_factor}`)}
      </span>
    `,
    html`<${Actions} key=${account.id} account=${account} />`,
  ]);
  const head = [t("field-name"), t("field-email"), t("c-role"), t("c-login"), ""];
  return html`<${Table} label=${label} main=${0} head=${head} right=${[4]} rows=${rows} />`;
}

/** @param {{account: Schema<"Account">}} props */
const Name = ({ account }) => html`
  <b>${account.name}</b>${" "}
  ${account.suspended && html`<span class="signal">${t("c-suspended")}</span>`}
`;

/** @param {{account: Schema<"Account">}} props */
function Actions({ account: { id, name, email, role, second_factor: factor, suspended } }) {
  const ask = (/** @type {string} */ text, /** @type {() => Promise<unknown>} */ send) => html`
    <${Ask} key=${text} look="link" label=${t(text)} send=${send}>
      <p>${t(`${text}-text`, { email })}</p>
    <//>
  `;
  const removeFactor =
    factor === "enabled" && ask("c-remove-factor", () => write("DELETE", `/user/${id}/totp`));
  if (id === session.user?.id)
    return html`<div class="actions">${removeFactor}<span class="soft">${t("c-you")}</span></div>`;
  const toggle = suspended ? "unsuspend" : "suspend";
  return html`
    <div class="actions">
      ${removeFactor}${" "}
      ${ask(suspended ? "c-unsuspend" : "c-suspend", () => write("POST", `/user/${id}/${toggle}`))}
      ${ROLES.includes(role) && html`
        <${Ask}
          look="link"
          label=${t("c-change")}
          title=${name}
          submit=${t("c-save")}
          fields=${[roleField(role, [...ROLES, "customer"])]}
          send=${(/** @type {object} */ values) => write("POST", "/staff", { email, ...values })}
        />
      `}
    </div>
  `;
}
