// The ways to pay, by payment provider: Stripe's form, or the sandbox's test cards.

import { CardForm } from "../stripe.js";
import { session } from "../../shared/shop.js";
import { language, t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useEffect, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";

/**
 * Gets the token to pay with: empty if the form shows what is missing. Fails with a
 * message for the user.
 * @typedef {(isRetry: boolean) => Promise<string>} GetToken
 * @typedef {{methods: string[], onReady: (method: {getToken: GetToken} | null) => void}} Props
 */

const TEST_CARDS = [
  ["pm_test_ok", "4242"],
  ["pm_test_declined", "0002"],
  ["pm_test_3ds", "3155"],
  ["pm_test_lost_answer", "0009"],
];

/** @param {Props} props */
export function TestCards({ methods, onReady }) {
  const [clicked, setChosen] = useState(TEST_CARDS[0][0]);
  const isGone = clicked === "pm_test_paypal" && !methods.includes("paypal");
  const chosen = isGone ? TEST_CARDS[0][0] : clicked;
  useLayoutEffect(() => onReady({ getToken: async () => chosen }), [chosen]);
  const card = (/** @type {string[]} */ [token, digits]) => html`
    <label class="choice">
      <input
        type="radio"
        name="card"
        value=${token}
        checked=${token === chosen}
        onChange=${() => setChosen(token)}
      />
      <span>
        ${digits ? t("test-card", { digits }) : "PayPal"} <small>${t(`card-${token}`)}</small>
      </span>
    </label>
  `;
  return html`
    <fieldset class="test-cards">
      <legend>${t("test-mode")}</legend>
      ${TEST_CARDS.map(card)} ${methods.includes("paypal") && card(["pm_test_paypal"])}
    </fieldset>
  `;
}

/**
 * A new form loses the buyer's input, so it follows `methods` only once `isCardOnly` is set.
 * @param {Props & {
 *   publishableKey: string,
 *   total: import("../stripe.js").Total,
 *   isCardOnly: boolean,
 * }} props
 */
export function StripeCard({ publishableKey, total, methods, isCardOnly, onReady }) {
  const node = useRef(/** @type {HTMLElement | null} */ (null));
  const [state, setState] = useState(/** @type {{form?: CardForm, hasFailed?: boolean}} */ ({}));
  const load = async () => {
    if (!node.current) return;
    state.form?.element.destroy();
    onReady(null);
    setState({});
    const form = await CardForm.mount(node.current, {
      key: publishableKey,
      total,
      methods,
      locale: language === "de" ? "de" : "en",
    }).catch(() => {});
    setState(form ? { form } : { hasFailed: true });
    if (form) onReady({ getToken: (isRetry) => tokenOf(form, isRetry) });
  };
  useEffect(() => void load(), []);
  useLayoutEffect(() => {
    if (isCardOnly && state.form?.methods.includes("paypal")) load();
  }, [state.form, isCardOnly]);
  useEffect(() => state.form?.setTotal(total), [state.form, total.amount]);
  return html`
    <${Failure} error=${state.hasFailed && t("card-not-loaded")} retry=${load} />
    <div
      ref=${node}
      class=${state.form || state.hasFailed ? "card-form" : "card-form is-waiting"}
    />
  `;
}

/**
 * @param {CardForm} form
 * @param {boolean} isRetry
 */
async function tokenOf(form, isRetry) {
  const result = await form.token(isRetry, session.user?.email);
  if ("token" in result) return result.token;
  const { type, message } = result.error;
  if (type === "validation_error") return "";
  throw new Error(type === "card_error" && message ? message : t("card-not-sent"));
}
