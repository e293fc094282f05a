// The URL names the tickets that are being exchanged, as `?exchange=ID,ID`. So an exchange survives
// a reload, a login and a new tab, as long as each link on its way passes it on.

/** The ids in the page's URL, ascending; none during an ordinary purchase. */
export const exchangedTickets = () =>
  [...new Set(new URLSearchParams(location.search).get("exchange")?.match(/\w+/g))].sort();

/**
 * @param {string} path without a query
 * @param {string[]} [tickets] by default, those of this page
 */
export const withExchange = (path, tickets = exchangedTickets()) =>
  tickets.length > 0 ? `${path}?exchange=${tickets}` : path;
