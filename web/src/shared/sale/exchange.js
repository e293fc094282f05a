// What a selection means for tickets that are being exchanged. If each keeps its event and price
// level, they only move, and nothing is paid. Anything else needs a hold. Does not use the DOM.

import { exchangeRefusalText } from "../format.js";
import { BLOCKED, FREE } from "../map/state.js";
import { t } from "../texts.js";
import { findOffers } from "./offers.js";

/** @import { Schema } from "../../types.js" */
/**
 * @typedef {object} OldTickets
 * @property {Omit<Schema<"Event">, "venue" | "performers">} event
 * @property {Omit<Schema<"Ticket">, "event">[]} tickets at least one, all of one order
 * @property {Schema<"OrderOptions">} options
 */
/** @typedef {{chosen?: Set<number>, areas?: Map<number, number>, promo?: string}} Choice */

/** How many changes of seats are offered before other price levels. */
const MOVES_FIRST = 3;

export class Exchange {
  /**
   * @param {OldTickets} old
   * @param {Pick<Schema<"Event">, "id" | "per_user_limit">} event that of the new seats
   * @param {import("../map/model.js").SeatModel} model
   */
  constructor({ event: from, tickets, options }, event, model) {
    this.model = model;
    this.tickets = tickets;
    this.options = options;
    this.ids = tickets.map(({ id }) => id);
    /** The types of the old tickets, in the order of their purchase. */
    this.types = tickets.toSorted((a, b) => (a.id < b.id ? -1 : 1)).map((one) => one.ticket_type);
    this.order = tickets[0].order;
    this.limit = event.per_user_limit || Infinity;
    /** The least that new tickets cost together, in minor units. */
    this.worth = options.exchange?.worth.amount ?? 0;
    this.isSameEvent = from.id === event.id;
    this.mayMove = this.isSameEvent && options.seats_changeable;
    /** The old tickets, if they are of this event. */
    this.own = this.isSameEvent ? tickets : [];
    this.ownSeats = new Set(this.own.flatMap(({ seat }) => seat?.index ?? []));
    this.allocation = this.mayMove ? options.allocation : undefined;
    /** The free seats of that allocation. The public map shows them as not for sale. */
    this.allocated = new Set(this.allocation && model.seatsByLabel(this.allocation.seats));
  }

  /**
   * The state of a seat for these tickets.
   * @param {number} seat
   * @param {number} state for the public
   */
  stateOf(seat, state) {
    if (this.mayMove && this.ownSeats.has(seat)) return FREE;
    if (state === BLOCKED && this.allocated.has(seat)) return FREE;
    return state === FREE && this.isConfined(this.model.level[seat]) ? BLOCKED : state;
  }

  /**
   * The number of places in an area for these tickets.
   * @param {number} area
   * @param {number} onSale for the public
   */
  freeIn(area, onSale) {
    const { level } = this.model.areas[area];
    const allocated = this.allocation?.areas.find((one) => one.area === area)?.quantity ?? 0;
    return (this.isConfined(level) ? allocated : onSale) + this.ownPlaces(area);
  }

  /** @param {number} area */
  ownPlaces(area) {
    return this.own.filter((ticket) => ticket.area?.index === area).length;
  }

  /**
   * Whether the tickets can take a level only within their allocation.
   * @param {number} level
   */
  isConfined(level) {
    return Boolean(this.allocation) && this.own.some((ticket) => ticket.level === level);
  }

  /**
   * One for each seat and place, in the order of a hold's tickets.
   * @param {Choice} choice
   * @returns {number[]}
   */
  levelsOf({ chosen = new Set(), areas = new Map() }) {
    return this.model.levelsOf(chosen, areas);
  }

  /**
   * Whether a choice is a change of seats, or the beginning of one.
   * @param {Choice} choice
   */
  keepsLevels(choice) {
    const left = this.own.map(({ level }) => level);
    for (const level of this.levelsOf(choice)) {
      if (!left.includes(level)) return false;
      left.splice(left.indexOf(level), 1);
    }
    return this.isSameEvent;
  }

  /**
   * Whether a choice has one of the old seats, which no hold can take.
   * @param {Choice} choice
   */
  keepsSeat({ chosen = new Set() }) {
    return [...chosen].some((seat) => this.ownSeats.has(seat));
  }

  /**
   * Why a buyer cannot have a choice, in words; empty if they can, or if it is not complete.
   * @param {Choice} choice
   */
  obstacle(choice) {
    const { chosen = new Set(), areas = new Map(), promo } = choice;
    const { options, limit, ids } = this;
    if (!this.isSameEvent || this.levelsOf(choice).length !== ids.length) return "";
    if (this.keepsLevels(choice)) {
      if (!this.mayMove) return exchangeRefusalText(options.seat_change_refusal);
      const isSame =
        [...chosen].every((seat) => this.ownSeats.has(seat)) &&
        [...areas].every(([area, count]) => count === this.ownPlaces(area));
      return isSame ? t("error-wrong_state-same_seats") : "";
    }

    if (!options.exchangeable) {
      const why = exchangeRefusalText(options.exchange_refusal);
      return `${t("error-wrong_state-other_level")} ${why}`;
    }
    if (this.keepsSeat(choice)) return t("exchange-keeps-seat");
    if (2 * ids.length > limit) return t("exchange-over-limit", { limit });
    const needsCode = !promo && [...chosen].some((seat) => this.allocated.has(seat));
    return needsCode ? t("exchange-needs-code") : "";
  }

  /**
   * Offers without an obstacle, changes of seats first.
   * @param {Uint8Array} states
   * @param {number[]} amounts prices by level
   * @param {import("./offers.js").Wish} wish
   */
  offers(states, amounts, wish) {
    const find = (/** @type {boolean} */ isMove) => {
      const accepts = (/** @type {number[]} */ seats) => {
        const choice = { chosen: new Set(seats) };
        return this.keepsLevels(choice) === isMove && !this.obstacle(choice);
      };
      return findOffers(this.model, states, amounts, { ...wish, accepts });
    };
    const moves = this.mayMove ? find(true) : [];
    return [...moves.slice(0, MOVES_FIRST), ...find(false), ...moves.slice(MOVES_FIRST)];
  }

  /**
   * Whether paying a hold would not complete this exchange.
   * @param {Schema<"Hold">} hold
   */
  isOtherHold({ replaces }) {
    return (
      replaces?.tickets.length !== this.ids.length ||
      !this.ids.every((id) => replaces.tickets.includes(id))
    );
  }
}
