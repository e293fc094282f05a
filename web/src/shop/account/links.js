// The forms that mailed links open, and those that ask for such a link. A link does nothing
// until the user confirms it.

import { ApiError } from "../../shared/api.js";
import { AFTER_CONFIRMING, loginUrl, mailedToken, navigate, ownPage } from "../../shared/router.js";
import { TRANSFER } from "../../shared/session.js";
import { EndingHolds } from "../../shared/shell.js";
import { api, session, useTitle } from "../../shared/shop.js";
import { deviceStore, stored } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { announce, Form } from "../../shared/ui.js";
import { html, useLayoutEffect, useState } from "../../vendor/preact.js";
import { EmailField, FormPage, NameField, NewPasswordField } from "./fields.js";

/**
 * The texts of a form are `{kind}-title`, `-text`, `-submit` and `-done`.
 * @typedef {object} Link
 * @property {unknown[]} fields components
 * @property {(values: Record<string, string>, token: string) => Promise<unknown>} send
 * @property {string} [token] the kind of link whose token it uses, if not its own
 * @property {boolean} [needsAccount]
 * @property {"/login" | "/tickets"} [next] where the user goes afterwards
 */

/** The forms that need no token. */
const ASKING = ["forgot", "lost", "join"];

/** The forms that end with the session of another user. */
const REPLACING = ["guest", "keep", "create"];

/** @type {Link} */
const RESET = {
  fields: [NewPasswordField],
  next: "/login",
  send: ({ password }, token) => endsSessions("/user/password/reset/confirm", { token, password }),
};

/**
 * The form that asks for a new link of each kind, if that is not `forgot`.
 * @type {Record<string, string>}
 */
const RENEWALS = {
  email: "/account",
  claim: "",
  guest: "/account#lost",
  forget: "/account#lost",
  confirm: "/account#join",
  keep: "/account#join",
  create: "/account#join",
};

/** @type {Record<string, Link>} */
const LINKS = {
  forgot: { fields: [EmailField], send: ({ email }) => session.askLink(email, "password") },
  lost: { fields: [EmailField], send: ({ email }) => session.askLink(email, "tickets") },
  join: { fields: [EmailField], send: ({ email }) => session.askLink(email, "account") },
  reset: RESET,
  recover: { ...RESET, token: "confirm" },
  undo: {
    fields: [NewPasswordField],
    next: "/login",
    send: ({ password }, token) => endsSessions("/user/email/undo", { token, password }),
  },
  email: { fields: [], needsAccount: true, next: "/tickets", send: confirmEmail },
  confirm: { fields: [], needsAccount: true, next: "/tickets", send: confirmEmail },
  guest: {
    fields: [],
    send: async (_, token) => {
      await session.openGuest(token);
      const begun = stored(deviceStore, TRANSFER, null);
      navigate(begun && begun.user === session.user?.id ? `/tickets/${begun.ticket}` : "/tickets");
    },
  },
  keep: { fields: [NewPasswordField], token: "guest", next: "/tickets", send: claimGuest },
  create: { fields: [NewPasswordField], next: "/tickets", send: claimGuest },
  forget: {
    fields: [],
    token: "guest",
    send: async (_, token) => {
      await endsSessions("/user/guest/erase", { token }).catch((error) =>
        Promise.reject(error.code === "wrong_state" ? new Error(t("forget-joined")) : error),
      );
    },
  },
  claim: {
    fields: [NameField, EmailField, NewPasswordField],
    send: async ({ name, email, password }, token) => {
      await api.post("/admin/claim", { token, name, email, password });
      // The link is used up. If this fails, the console offers the login, which can also ask
      // for a second factor.
      await session.logIn(email, password).catch(() => {});
      navigate("/console", { replace: true });
    },
  },
};

/**
 * @param {Record<string, string>} values
 * @param {string} token
 */
async function claimGuest({ password }, token) {
  // This only asks for the address. With `refresh`, the device's own session survives, in case
  // the claim is refused.
  const { id, email, name } = (await api.post("/user/guest/open", { token, refresh: true })).user;
  // Anybody can buy with an address, so only a name that was typed on this device is the owner's.
  const isOwnName = name && session.user?.id === id;
  await api
    .post("/user/guest/claim", { token, password })
    .catch((error) =>
      Promise.reject(error.code === "email_taken" ? new Error(t("keep-taken")) : error),
    )
    .finally(() => session.restore());
  // The link is used up. If this fails, the next page offers the login.
  await session.logIn(email, password).catch(() => {});
  if (isOwnName && session.user?.name === "") await session.rename(name).catch(() => {});
}

/**
 * @param {unknown} _
 * @param {string} token
 */
async function confirmEmail(_, token) {
  session.set(await api.post("/user/email/confirm", { token }));
  deviceStore.removeItem(AFTER_CONFIRMING);
}

/**
 * Sends a request that ends the sessions of an account. This device's may be one of them.
 * @param {string} path
 * @param {object} body
 */
async function endsSessions(path, body) {
  await api.post(path, body);
  await session.restore();
}

/** @param {string} kind */
export const isLink = (kind) => Object.hasOwn(LINKS, kind);

/**
 * Whose tickets a guest's link opens. Without an answer, the link is treated as another person's.
 * @param {string} token empty if there is nothing to ask
 * @param {() => void} expired
 * @returns {{in_account?: boolean, email?: string} | null} null while the answer is awaited
 */
function useGuestLink(token, expired) {
  const [answer, setAnswer] = useState({ token: "" });
  useLayoutEffect(() => {
    if (!token) return;
    session.ready
      .then(() => api.post("/user/guest/lookup", { token }))
      .catch((error) => void (error.code === "link_expired" && expired()))
      .then((link) => setAnswer({ ...link, token }));
  }, [token]);
  return !token ? {} : answer.token === token ? /** @type {object} */ (answer) : null;
}

/** @param {{kind: string}} props */
export function LinkPage({ kind }) {
  const { fields, send, needsAccount, next, token: source = kind } = LINKS[kind];
  const [token] = useState(() => mailedToken(source));
  const [state, setState] = useState(
    /** @type {"open" | "done" | "over"} */ (token || ASKING.includes(kind) ? "open" : "over"),
  );
  const [waitlist] = useState(
    () => kind === "email" && ownPage(deviceStore.getItem(AFTER_CONFIRMING)),
  );
  const account = session.hasRole("customer") ? session.user : null;
  const [hadUser] = useState(Boolean(session.user));
  const link = useGuestLink(hadUser && source === "guest" ? token : "", () => setState("over"));
  const isInAccount = Boolean(account && kind === "guest" && link?.in_account);
  useLayoutEffect(() => {
    if (isInAccount) navigate("/tickets", { replace: true });
  }, [isInAccount]);
  const title = t(`${kind}-title`);
  useTitle(title);
  const page = (/** @type {string} */ lead, /** @type {unknown} */ content) => html`
    <${FormPage} title=${title} lead=${lead}>${content}<//>
  `;
  const button = (/** @type {string} */ href, /** @type {string} */ label) => html`
    <a class="button" href=${href}>${label}</a>
  `;

  if (!link || isInAccount) return page("", null);
  if (state === "done" && waitlist)
    return page(t("email-done"), button(waitlist, t("back-to-waitlist")));
  if (state === "done")
    return page(
      t(`${kind}-done`),
      button(next ?? "/", t(next ? (next === "/login" ? "log-in" : "show-tickets") : "all-events")),
    );
  if (state === "over") {
    const renewal = RENEWALS[kind] ?? "/account#forgot";
    const inAccount =
      kind === "guest" &&
      !account &&
      html`<p>${t("maybe-in-account")} <a class="link" href=${loginUrl()}>${t("log-in")}</a></p>`;
    const ask = renewal && button(renewal, t("ask-new-link"));
    return page(t("error-link_expired"), html`${ask}${inAccount}`);
  }
  // Somebody else may have registered the address.
  const recover =
    kind === "confirm" &&
    html`<p>${t("recover-hint")} <a class="link" href="/account#recover">${t("recover-title")}</a></p>`;
  if (needsAccount && (session.user?.role ?? "guest") === "guest")
    return page(t("log-in-for-link"), html`${button(loginUrl(), t("log-in"))}${recover}`);
  const submit = async (/** @type {Record<string, string>} */ values) => {
    try {
      await send(values, token);
      setState("done");
      announce(t(`${kind}-done`));
    } catch (error) {
      const isOver = error instanceof ApiError && error.code === "link_expired";
      if (!isOver || error.problem.reason === "other_account") throw error;
      setState("over");
      announce(error.message);
    }
    document.getElementById("main")?.focus();
  };
  const replaced = REPLACING.includes(kind) && account;
  const label = replaced && kind === "guest" ? "guest-replace" : `${kind}-submit`;
  return page(
    t(`${kind}-text`),
    html`
      <${Form} submit=${t(label)} send=${submit}>
        ${link.email && html`<p><b>${t("guest-whose", { email: link.email })}</b></p>`}
        ${link.email && link.email === account?.email && html`
          <p>${t("guest-confirm")} <a class="link" href="/account#join">${t("join-title")}</a></p>
        `}
        ${REPLACING.includes(kind) && link.email && html`<${EndingHolds} />`}
        ${replaced && html`
          <p class="notice">
            ${t("replaces-account", { email: replaced.email })}${" "}
            <a class="link" href="/tickets">${t("stay-logged-in")}</a>
          </p>
        `}
        ${fields.map((field) => html`<${field} />`)}
      <//>
      ${recover}
      ${kind === "guest" && html`
        <p><a class="link" href="/account#keep">${t("keep-title")}</a></p>
        <p><a class="link" href="/account#forget">${t("forget-title")}</a></p>
      `}
    `,
  );
}
