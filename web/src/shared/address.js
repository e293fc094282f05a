// Asks about a likely typing error in an e-mail address before its form is sent. The person can
// always keep what they typed.

import { hasText, t } from "./texts.js";

/** Large mail providers, the most used first. */
const PROVIDERS = `gmail.com googlemail.com hotmail.com outlook.com yahoo.com icloud.com live.com
  aol.com proton.me protonmail.com gmx.de gmx.net web.de t-online.de freenet.de posteo.de hotmail.de
  outlook.de yahoo.de hotmail.co.uk yahoo.co.uk btinternet.com comcast.net orange.fr`.split(/\s+/);

/** Providers that only look like a typing error of those. */
const LOOKALIKES = ["mail.com", "email.com", "ymail.com", "online.de", "freenet.ch", "uol.com"];

/**
 * Endings that no domain has, and what was meant.
 * @type {[RegExp, string][]}
 */
const ENDINGS = [
  [/\.(c|con|cmo|ocm|vom|xom|cim|cpm|cok|comm|coom|ccom|come|coml|comn|conm)$/, ".com"],
  [/\.(d|ed|dee|dde)$/, ".de"],
  [/\.(nte|ner|nett)$/, ".net"],
  [/\.(ogr|orh|orgg)$/, ".org"],
  [/\.(couk|co\.ku|co\.ul)$/, ".co.uk"],
];

/**
 * Whether one letter is added, missing or wrong, or two are swapped.
 * @param {string} typed
 * @param {string} right
 */
function isOneSlip(typed, right) {
  let same = 0;
  while (same < typed.length && typed[same] === right[same]) same++;
  const [a, b] = [typed.slice(same), right.slice(same)];
  const isSwapped = a[0] === b[1] && a[1] === b[0] && a.slice(2) === b.slice(2);
  return isSwapped || a.slice(1) === b || a === b.slice(1) || a.slice(1) === b.slice(1);
}

const nameOf = (/** @type {string} */ domain) => domain.split(".")[0];

/**
 * The domain that was probably meant.
 * @param {string} typed in lower case
 */
function meantDomain(typed) {
  const dotted = typed.includes(".") ? typed : typed.replace(/(?:com|net|org|de)$/, ".$&");
  const domain = ENDINGS.reduce((text, [wrong, right]) => text.replace(wrong, right), dotted);
  if ([...PROVIDERS, ...LOOKALIKES].includes(domain)) return domain;
  // These two have no domains in single countries, as many others do.
  if (/^(gmail|icloud)\.\w+$/.test(domain)) return `${nameOf(domain)}.com`;
  const isKnownName = PROVIDERS.some((known) => nameOf(known) === nameOf(domain));
  if (isKnownName && /\.(?!co$|cm$|om$|ne$)\w\w$/.test(domain)) return domain;
  // A short name is one letter away from many others.
  const isNear = (/** @type {string} */ known) =>
    nameOf(known) === domain ||
    (isOneSlip(domain, known) && (isKnownName || nameOf(known).length > 4));
  return PROVIDERS.find(isNear) ?? domain;
}

/**
 * Null if an address looks right. Otherwise, `meant` is the likely one, or empty.
 * @param {string} address
 * @returns {{meant: string} | null}
 */
export function typoIn(address) {
  const [, local, domain] = /^(.+)@(.+)$/.exec(address.trim().toLowerCase()) ?? [];
  if (!domain) return null;
  const meant = `${local.split(".").filter(Boolean).join(".")}@${meantDomain(domain)}`;
  if (!/^.+@.+\.[^.\d][^.]+$/.test(meant)) return { meant: "" };
  return meant === `${local}@${domain}` ? null : { meant };
}

/**
 * The addresses that were confirmed on this page.
 * @type {Set<string>}
 */
const kept = new Set();

/**
 * The `ref` of an input for an address. It stops the form at a likely typing error, and asks below
 * the input.
 * @param {HTMLInputElement | null} input
 * @param {() => boolean} [isWanted]
 */
export function checkAddress(input, isWanted = () => true) {
  if (!input) return;
  // The waiting page loads only its own texts.
  const texts = hasText("address-keep") ? "address" : "wait-address";
  /** @type {HTMLElement | undefined} */
  let box;
  const close = () => box?.remove();
  const choice = (/** @type {string} */ label, /** @type {string} */ address) =>
    Object.assign(document.createElement("button"), {
      type: "button",
      className: "link",
      textContent: label,
      onclick() {
        kept.add((input.value = address));
        input.dispatchEvent(new Event("input", { bubbles: true }));
        input.focus();
      },
    });
  const ask = (/** @type {Event} */ submit) => {
    const typed = input.value;
    if (submit.target !== input.form || input.disabled || kept.has(typed) || !isWanted()) return;
    const typo = typoIn(typed);
    if (!typo) return;
    submit.preventDefault();
    submit.stopPropagation();
    const { meant } = typo;
    close();
    box = Object.assign(document.createElement("div"), { className: "address-check" });
    box.setAttribute("role", "alert");
    box.append(
      t(meant ? `${texts}-meant` : `${texts}-incomplete`, { meant }),
      ...(meant ? [choice(t(`${texts}-correct`), meant)] : []),
      choice(t(`${texts}-keep`, { typed }), typed),
    );
    (input.closest("label") ?? input).after(box);
    input.focus();
    box.scrollIntoView({ block: "nearest" });
  };
  input.addEventListener("input", close);
  document.addEventListener("submit", ask, true);
  return () => (close(), document.removeEventListener("submit", ask, true));
}
