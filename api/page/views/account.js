// The user's account: password, sessions, and the forms that links in e-mails open.

import { announce, fill, h } from "../dom.js";
import { field } from "./login.js";

/** The token of a guest's link. The forms `keep` and `join` need it, too. @type {string} */
let kept = "";

/** @typedef {{title: string, lead: string, fields: any[], submit: string, send: (data: any) => Promise<string>}} Form */

/**
 * @param {import("../app.js").App} app
 * @param {string} kind which form
 * @param {string} token from the link in an e-mail, or empty
 */
export function showAccount(app, kind, token) {
  // The token gives access: keep it out of the browser's history.
  if (token) history.replaceState(null, "", `#/${kind}`);
  if (kind === "guest" && token) kept = token;
  const form = forms[kind](app, token);
  document.title = `${form.title} - boxoffice`;
  const status = h("p", { class: "notice", role: "status", hidden: true });
  const submit = h("button", { class: "button primary", type: "submit" }, form.submit);
  const node = h("form", { onsubmit: (/** @type {Event} */ event) => (event.preventDefault(), send()) }, form.fields, status, submit);
  const devices = kind === "account" && app.session.user ? sessions(app) : null;
  fill(app.main, h("div", { class: "home" }, h("div", { class: "intro" }, h("h1", null, form.title), h("p", { class: "lead" }, form.lead)), node, devices));

  const send = async () => {
    submit.disabled = true;
    try {
      const said = await form.send(Object.fromEntries(new FormData(node)));
      fill(node, h("p", { class: "notice", role: "status" }, said), h("a", { class: "button", href: "#/" }, "See all events"));
      announce(said);
    } catch (error) {
      status.textContent = error instanceof Error ? error.message : String(error);
      status.className = "notice error";
      status.hidden = false;
      submit.disabled = false;
    }
  };
}

/** The list of the user's sessions, with buttons to log out. @param {import("../app.js").App} app */
function sessions(app) {
  const list = h("ul", { class: "sessions" });
  const said = h("p", { class: "notice error", role: "alert", hidden: true });
  /** @param {() => Promise<any>} run */
  const tried = async (run) => {
    said.hidden = true;
    try {
      await run();
    } catch (error) {
      said.textContent = error instanceof Error ? error.message : String(error);
      said.hidden = false;
    }
  };
  const load = () => tried(async () => fill(list, (await app.api.get("/session")).data.map(line)));
  /** @param {any} one */
  const line = (one) =>
    h(
      "li",
      { class: one.current ? "current" : "" },
      h("span", null, one.agent || "Unknown device", h("small", null, `${one.address}, last used ${new Date(one.last_used_at).toLocaleString()}`)),
      one.current ? h("b", null, "This device") : h("button", { type: "button", class: "button quiet", onclick: () => end(one.id) }, "Log out"),
    );
  /** @param {string} id */
  const end = (id) => tried(async () => (await app.api.request("DELETE", `/session/${id}`), load()));
  const everywhere = () => tried(async () => (await app.session.logOutEverywhere(), (location.hash = "#/")));
  load();
  const button = h("button", { type: "button", id: "everywhere", class: "button", onclick: everywhere }, "Log out everywhere");
  return h("section", { "aria-label": "Where you are logged in" }, h("h2", null, "Where you are logged in"), list, said, button);
}

const newPassword = (/** @type {string} */ label) => field(label, "password", "password", "new-password", { minlength: 8, maxlength: 128 });
const email = () => field("E-mail", "email", "email", "email", { maxlength: 254 });

/** @type {Record<string, (app: import("../app.js").App, token: string) => Form>} */
const forms = {
  account: ({ session }) => ({
    title: "Your account",
    lead: session.user ? [session.user.name, session.user.email].filter(Boolean).join(", ") : "Log in to manage your account.",
    fields: [field("Current password", "old", "password", "current-password", { maxlength: 128 }), newPassword("New password")],
    submit: "Change password",
    send: async (data) => (await session.changePassword(data.old, data.password), "Password changed. All other devices are logged out."),
  }),
  forgot: ({ session }) => ({
    title: "Forgot your password, or lost your tickets?",
    lead: "We e-mail you a link to set a new password. If you bought as a guest, you get a link to your tickets.",
    fields: [email()],
    submit: "Send link",
    send: async (data) => (await session.askReset(data.email.trim()), "If there is an account or an order with this address, you will receive an e-mail with a link shortly."),
  }),
  reset: ({ api }, token) => ({
    title: "Set a new password",
    lead: "This logs you out on all devices.",
    fields: [newPassword("New password")],
    submit: "Set password",
    send: async ({ password }) => (await api.post("/user/password/reset/confirm", { token, password }), "Password set. You can now log in."),
  }),
  email: ({ api, session }, token) => ({
    title: "Confirm your e-mail address",
    lead: session.user ? "Once it is confirmed, you log in with this address." : "Log in to your account first, then open the link again.",
    fields: [],
    submit: "Confirm",
    send: async () => `E-mail address confirmed: ${(await api.post("/user/email/confirm", { token })).email}`,
  }),
  undo: ({ api, session }, token) => ({
    title: "Get your account back",
    lead: "This restores the e-mail address that received the link, and logs everybody out. Choose a password that you have not used before.",
    fields: [newPassword("New password")],
    submit: "Restore my address",
    send: async ({ password }) => {
      await api.post("/user/email/undo", { token, password });
      await session.renew();
      return "Your address is restored. Log in with it and your new password, and check your tickets.";
    },
  }),
  guest: ({ session }) => ({
    title: "Your tickets",
    lead: "You bought these tickets as a guest. Anyone with the link can use them, so do not share it.",
    fields: [
      h("p", null, h("a", { class: "link", href: "#/keep" }, "Create an account"), " with a password, or ", h("a", { class: "link", href: "#/join" }, "add the tickets to your existing account"), "."),
    ],
    submit: "Show my tickets",
    send: async () => {
      await session.openGuest(kept);
      location.hash = "#/tickets";
      return "Here are your tickets.";
    },
  }),
  keep: ({ api }) => ({
    title: "Create an account",
    lead: "Set a password to log in with. Your e-mail address and your tickets stay the same.",
    fields: [newPassword("Password")],
    submit: "Create account",
    send: async ({ password }) => (await api.post("/user/guest/claim", { token: kept, password }), "Account created. You can now log in with your e-mail address and password."),
  }),
  join: ({ api, session }) => ({
    title: "Add the tickets to your account",
    lead: session.user && session.user.role !== "guest" ? `Your account: ${session.user.email}` : "Log in with the e-mail address that received the link, then open the link again.",
    fields: [],
    submit: "Add tickets",
    send: async () => `Tickets added to your account: ${(await api.post("/user/guest/hand-over", { token: kept })).tickets}`,
  }),
  claim: ({ api, session }, token) => ({
    title: "Create the first admin account",
    lead: "This cluster has no admin yet. The link works once.",
    fields: [field("Name", "name", "text", "name", { maxlength: 120 }), email(), newPassword("Password")],
    submit: "Create admin account",
    send: async ({ name, email: address, password }) => {
      await api.post("/admin/claim", { token, name, email: address.trim(), password });
      await session.logIn(address.trim(), password);
      return "Admin account created. You are logged in.";
    },
  }),
};
