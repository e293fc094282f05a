// Lists the programme on another website, in place of each link with the class
// `boxoffice-programme`. docs/organisers/website.md has the options.
//
// Websites copy this file, inline it, and join it with others. So it imports nothing, is ASCII, and
// starts with a keyword, which cannot continue the last statement of another script.

void (() => {
  /** @typedef {import("./types.js").FullEvent} Listed */
  /** @typedef {ReturnType<typeof settingsOf>} Settings */

  const TEXTS = {
    en: {
      tickets: "Tickets",
      soldOut: "Sold out",
      kept: "Places kept until",
      cancelled: "Cancelled",
      details: "Details",
      undated: "New date to be announced",
      empty: "There are no upcoming events.",
      failed: "The programme could not be loaded.",
      shop: "See all events",
    },
    de: {
      tickets: "Tickets",
      soldOut: "Ausverkauft",
      kept: "Pl\u00e4tze zur\u00fcckgehalten bis",
      cancelled: "Abgesagt",
      details: "Details",
      undated: "Neuer Termin folgt",
      empty: "Zurzeit stehen keine Veranstaltungen an.",
      failed: "Das Programm konnte nicht geladen werden.",
      shop: "Alle Veranstaltungen ansehen",
    },
  };
  /** The `data-` attributes that become parameters of `GET /event`. */
  const OPTIONS = ["limit", "category", "city", "venue", "series"];
  const TIMEOUT_MS = 10_000;

  /** @param {HTMLAnchorElement} anchor */
  function settingsOf(anchor) {
    const wanted = anchor.closest("[lang]")?.getAttribute("lang") || navigator.language;
    const language = /^de/i.test(wanted) ? "de" : "en";
    const locale = language === "de" ? "de" : /^en-us$/i.test(wanted) ? "en-US" : "en-GB";
    const query = new URLSearchParams({ sort: "start", expand: "venue" });
    for (const name of OPTIONS) if (anchor.dataset[name]) query.set(name, anchor.dataset[name]);
    // A shop is always at the root of its host.
    return { shop: anchor.origin, query, language, locale, texts: TEXTS[language] };
  }

  /**
   * Strings become text, never markup. Styles that are set like this pass any content policy.
   * @template {keyof HTMLElementTagNameMap} Tag
   * @param {Tag} tag
   * @param {string} style
   * @param {(Node | string)[]} children
   */
  function element(tag, style, ...children) {
    const made = document.createElement(tag);
    made.style.cssText = style;
    made.append(...children);
    return made;
  }

  /**
   * The start at the venue, or the days of a festival.
   * @param {Listed} event
   * @param {Settings} settings
   */
  function when(event, { locale, texts }) {
    const { date_unknown: isUndated, starts_local: local, last_day: last } = event;
    if (isUndated) return texts.undated;
    // The venue's clock is read as UTC, so that the visitor's time zone cannot move it.
    const start = new Date(`${local.slice(0, 16)}Z`);
    const format = new Intl.DateTimeFormat(locale, {
      timeZone: "UTC",
      weekday: "short",
      day: "numeric",
      month: "short",
      year: "numeric",
      ...(!last && { hour: "numeric", minute: "2-digit" }),
    });
    return last ? format.formatRange(start, new Date(last)) : format.format(start);
  }

  /** @param {Listed} event */
  function stateOf({ sale }) {
    if (sale?.state === "cancelled") return "cancelled";
    if (sale?.state !== "on_sale") return "details";
    if (sale.available + sale.held > 0) return "tickets";
    return sale.lent ? "kept" : "soldOut";
  }

  /**
   * The day until which the free places are kept for a bundle.
   * @param {Listed} event
   * @param {Settings} settings
   */
  const keptUntil = ({ sale, time_zone: timeZone }, { locale }) =>
    new Date(sale?.lent?.until ?? 0).toLocaleDateString(locale, {
      timeZone,
      day: "numeric",
      month: "short",
    });

  /**
   * @param {Listed} event
   * @param {Settings} settings
   */
  function row(event, settings) {
    const { shop, texts } = settings;
    const picture = element("img", "flex:none;width:4em;height:5em;margin:0;object-fit:cover");
    const [image] = event.images;
    picture.alt = "";
    picture.loading = "lazy";
    picture.src = new URL(image ? `${image.url}?width=320` : event.poster, shop).href;
    const facts = element(
      "div",
      "flex:1 1 16em;min-width:0;overflow-wrap:break-word",
      element("strong", "font-size:1.15em", event.name),
      element("div", "", when(event, settings)),
      element("div", "font-size:.9em", event.venue.name),
    );
    const state = stateOf(event);
    const emphasis = state === "tickets" ? "font-weight:bold;text-decoration:underline" : "";
    const until = state === "kept" ? ` ${keptUntil(event, settings)}` : "";
    const text = element(
      "div",
      "flex:1;min-width:0;display:flex;flex-wrap:wrap;align-items:center;gap:.25em 1em",
      facts,
      element("span", emphasis, texts[state], until),
    );
    const style = "display:flex;gap:1em;padding:1em 0;color:inherit;text-decoration:none";
    const item = element("li", "margin:0;padding:0;border-top:1px solid #8886");
    item.append(link(`${shop}/e/${event.id}`, style, picture, text));
    return item;
  }

  /**
   * Leaves the frame in which site builders put a script, because the shop refuses frames.
   * @param {string} href
   * @param {string} style
   * @param {(Node | string)[]} children
   */
  const link = (href, style, ...children) =>
    Object.assign(element("a", style, ...children), {
      href,
      target: window.top === window ? "" : "_blank",
    });

  /** @param {Settings} settings */
  const shopLink = ({ shop, texts }) =>
    link(`${shop}/`, "color:inherit;text-decoration:underline", texts.shop);

  /** @param {Settings} settings */
  async function programme(settings) {
    const { shop, query, texts } = settings;
    const timeout = new AbortController();
    setTimeout(() => timeout.abort(), TIMEOUT_MS);
    const response = await fetch(`${shop}/event?${query}`, {
      credentials: "omit",
      signal: timeout.signal,
    });
    if (!response.ok) throw new Error(await response.text());
    /** @type {import("./types.js").List<Listed>} */
    const { data, next_cursor: more } = await response.json();
    if (data.length === 0) return [element("p", "", texts.empty)];
    const rows = data.map((event) => row(event, settings));
    const list = element("ul", "margin:0;padding:0;list-style:none", ...rows);
    return more ? [list, element("p", "", shopLink(settings))] : [list];
  }

  /** @param {HTMLAnchorElement} anchor */
  function replace(anchor) {
    const settings = settingsOf(anchor);
    const root = element("div", "");
    root.className = "boxoffice-programme";
    root.lang = settings.language;
    // The link goes at once, so that a second copy of this script does not find it.
    anchor.replaceWith(root);
    programme(settings).then(
      (parts) => root.append(...parts),
      (error) => {
        console.warn("boxoffice: cannot list the programme.", error);
        root.append(element("p", "", `${settings.texts.failed} `, shopLink(settings)));
      },
    );
  }

  function replaceAll() {
    for (const anchor of document.querySelectorAll("a.boxoffice-programme[href]"))
      replace(/** @type {HTMLAnchorElement} */ (anchor));
  }

  replaceAll();
  // The page may still be loading, or add links later.
  new MutationObserver(replaceAll).observe(document, { childList: true, subtree: true });
})();
