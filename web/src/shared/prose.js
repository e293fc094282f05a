// Plain text that an organiser wrote, with its web and e-mail addresses as links.

import { html } from "../vendor/preact.js";
import { t } from "./texts.js";

const ADDRESS =
  /\b(https?:\/\/|www\.)[^\s<>"“”„«»\p{Cf}]+|[\p{L}\d][\p{L}\d._+'-]{0,63}@[\p{L}\d-]+(?:\.[\p{L}\d-]+)*\.\p{L}{2,}/giu;

/**
 * Removes the punctuation of the sentence. A bracket stays if the address opened it.
 * @param {string} address
 */
function trimmed(address) {
  const isUnopened = (/** @type {string} */ [open, close]) =>
    address.endsWith(close) && address.split(close).length > address.split(open).length;
  while (/[.,;:!?…*'‘’‹›]$/.test(address) || ["()", "[]", "{}"].some(isUnopened))
    address = address.slice(0, -1);
  return address;
}

/**
 * A text in pieces, of which the addresses have an `href`.
 * @param {string} text
 * @returns {{text: string, href?: string}[]}
 */
export function splitLinks(text) {
  const pieces = [];
  let end = 0;
  for (const { 0: found, 1: start = "", index } of text.matchAll(ADDRESS)) {
    const address = trimmed(found);
    if (address.length <= start.length) continue;
    const scheme = start.endsWith("/") ? "" : start ? "https://" : "mailto:";
    pieces.push({ text: text.slice(end, index) }, { text: address, href: scheme + address });
    end = index + address.length;
  }
  return [...pieces, { text: text.slice(end) }];
}

/**
 * One line of text.
 * @param {{text: string, target?: string}} props `target` is that of its links
 */
export const Linked = ({ text, target }) =>
  splitLinks(text).map(({ text, href }) =>
    href
      ? html`<a class="link" href=${href} target=${target} rel="nofollow noreferrer">${text}</a>`
      : text,
  );

/**
 * An empty line starts a paragraph.
 * @param {{text: string}} props
 */
export const Paragraphs = ({ text }) =>
  text.split(/\n\s*\n/).map((paragraph) => html`<p><${Linked} text=${paragraph} /></p>`);

/**
 * An event's announcement, if it has one.
 * @param {{text?: string}} props
 */
export const Announcement = ({ text }) =>
  text
    ? html`
        <div class="announcement notice">
          <b>${t("announcement")}</b>
          <${Paragraphs} text=${text} />
        </div>
      `
    : null;
