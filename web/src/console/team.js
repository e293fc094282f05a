// The staff: an admin gives colleagues a role by their e-mail address.

import { session } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { html } from "../vendor/preact.js";
import { useList, write } from "./data.js";
import { Ask, Fields, Head, ListEnd, Section, Table } from "./parts.js";

/** @import { Schema } from "../types.js" */

const ROLES = ["coordinator", "seller", "gate", "operator", "admin"];

/** @param {string} role @param {string[]} roles */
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
  if (!isAdmin) return html`<${Head} title=${t("c-nav-team")} /><p class="lead">${t("c-admins-only")}</p>`;
  const rows = (list.data?.data ?? []).map(({ id, name, email, role }) => [
    html`<b>${name}</b>`,
    email,
    t(`c-role-${role}`),
    id === session.user?.id
      ? html`<span class="soft">${t("c-you")}</span>`
      : html`<${Ask} key=${id} look="link" label=${t("c-change")} title=${name} submit=${t("c-save")}
          fields=${[roleField(role, [...ROLES, "customer"])]}
          send=${(/** @type {object} */ values) => write("POST", "/staff", { email, ...values })} />`,
  ]);
  const add = async (/** @type {Record<string, string>} */ values) => {
    await write("POST", "/staff", values);
    return t("c-colleague-added", { email: values.email });
  };
  const fields = [{ name: "email", type: "email", label: t("input-email"), required: true, wide: true }, roleField("coordinator", ROLES)];
  return html`<${Head} title=${t("c-nav-team")} />
    <div class="stack">
      <${Table} label=${t("c-nav-team")} main=${0} head=${[t("field-name"), t("field-email"), t("c-role"), ""]} right=${[3]} rows=${rows} />
      <${ListEnd} list=${list} />
    </div>
    <${Section} title=${t("c-add-colleague")} text=${t("c-add-colleague-text", { url: `${location.origin}/login#register` })}>
      <${Fields} look="button" submit=${t("c-give-access")} fields=${fields} send=${add} clears />
    <//>`;
}
