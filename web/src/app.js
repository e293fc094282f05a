// The entry point of the shop: draws the view that the URL names, and again after each navigation.

import "./shared/polyfills.js";
import { followLink, loadAsset, mailedLink, match, withAssets } from "./shared/router.js";
import { LOGGED_OUT } from "./shared/session.js";
import { Shell, Unavailable } from "./shared/shell.js";
import { api, session } from "./shared/shop.js";
import { language } from "./shared/texts.js";
import { prefersStillness } from "./shared/ui.js";
import { html, render, useState } from "./vendor/preact.js";

const root = /** @type {HTMLElement} */ (document.getElementById("app"));

/** These would ask for a log-in if they were drawn before the user is known. */
const NEED_USER = ["tickets", "checkout", "account", "login", "console", "gate"];

// Pages wait for this only if they must: it is a write, which takes long or fails without a quorum.
// Its errors need the texts.
const restored = loadAsset("site.ftl").then(() => session.restore());

/** The path that is on the screen; empty before the first view. */
let shownPath = "";
let turn = 0;

async function show() {
  const mailed = location.pathname === "/" && mailedLink(location.hash);
  if (mailed) history.replaceState(null, "", mailed);
  const mine = ++turn;
  const { pathname, search, hash } = location;
  const { name, params } = match(pathname) ?? { name: "home", params: {} };
  const folder = name === "console" || name === "gate" ? name : "shop";
  const [view] = await Promise.all([
    withAssets(import(`./${folder}/${name}.js`)).catch(() => ({ default: Unavailable })),
    loadAsset("site.ftl"),
    session.isUnknown && NEED_USER.includes(name) && restored,
  ]);
  if (mine !== turn) return;

  const draw = () => {
    if (mine !== turn) return;
    const props = { params, query: new URLSearchParams(search), fragment: hash.slice(1) };
    const page = html`<${view.default} key=${pathname} ...${props} />`;
    render(
      html`
        <${Shell} name=${name} query=${props.query} isBare=${view.isBare?.(props) ?? false}>
          ${page}
        <//>
        <${StepUp} />
      `,
      root,
    );
    if (shownPath && shownPath !== pathname) arrive();
    shownPath = pathname;
  };
  const isFromPoster = name === "event" && root.querySelector(".card.is-opening");
  if (isFromPoster && !prefersStillness() && "startViewTransition" in document)
    document.startViewTransition(draw).ready.catch(() => {});
  else draw();
}

/** Draws the dialog for a code of the second factor, while a request of any view waits for one. */
function StepUp() {
  const [dialog, draw] = useState(/** @type {unknown} */ (null));
  api.stepUp = () =>
    withAssets(import("./shop/account/step-up.js")).then(
      ({ askForCode }) => askForCode(draw),
      () => false,
    );
  return dialog;
}

/**
 * Does what a page load does: scrolls, and moves the focus to the new content
 * unless a field has it.
 */
function arrive() {
  scrollTo(0, history.state?.scroll ?? 0);
  if (!(document.activeElement instanceof HTMLInputElement))
    document.getElementById("main")?.focus({ preventScroll: true });
}

document.documentElement.lang = language;
addEventListener("click", followLink);
addEventListener("navigated", show);
addEventListener("popstate", show);
addEventListener("storage", ({ key }) => key === LOGGED_OUT && session.leaveTab());
for (const name of ["storage", "pageshow"]) addEventListener(name, () => session.follow());
show();
