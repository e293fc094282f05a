// The free places of a bundle, and the request that gives some of them back. Pure.

import { FREE } from "../../shared/map/state.js";
import { t } from "../../shared/texts.js";
import { Invalid, Parser, scaled } from "../values.js";

/**
 * @typedef {object} Chosen Both are by index.
 * @property {Record<number, number[] | undefined>} sections the seats that were free when a section
 *   was ticked, so that a retry sends the same request
 * @property {Record<number, string | undefined>} areas the typed numbers
 */

/**
 * The sections and areas that have free places, or are chosen.
 * @param {Pick<import("../../shared/sale/sale.js").Sale, "model" | "seats" | "freeIn">} sale
 * @param {Chosen} chosen
 */
export function freePlacesOf(sale, chosen) {
  const freeSeats = (/** @type {{first: number, count: number}} */ { first, count }) =>
    Array.from({ length: count }, (_, at) => first + at).filter(
      (seat) => sale.seats.states[seat] === FREE,
    );
  return {
    sections: sale.model.sections
      .map((section, at) => ({ at, name: section.name, seats: freeSeats(section) }))
      .filter(({ at, seats }) => seats.length > 0 || chosen.sections[at]),
    areas: sale.model.areas
      .map(({ name }, at) => ({ at, name, most: sale.freeIn(at) }))
      .filter(({ at, most }) => most > 0 || chosen.areas[at]),
  };
}

/**
 * The number of chosen places, and a function that makes the request's body or throws.
 * @param {ReturnType<typeof freePlacesOf>} free
 * @param {Chosen} chosen
 */
export function givenBack(free, chosen) {
  const seats = Object.values(chosen.sections).flatMap((own) => own ?? []);
  const areas = free.areas
    .map(({ at }) => ({ area: at, quantity: scaled(chosen.areas[at] ?? "") ?? 0 }))
    .filter(({ quantity }) => quantity > 0);
  const count = areas.reduce((sum, { quantity }) => sum + quantity, seats.length);
  const body = () => {
    const parse = new Parser();
    for (const { at, most } of free.areas) {
      const quantity = parse.done(parse.whole(`areas/${at}`, chosen.areas[at])) ?? 0;
      if (quantity > most) throw new Invalid(`areas/${at}`, t("c-give-back-most", { count: most }));
    }
    if (count === 0) throw new Error(t("c-give-back-choose"));
    return { ...(seats.length > 0 && { seats }), ...(areas.length > 0 && { areas }) };
  };
  return { count, body };
}
