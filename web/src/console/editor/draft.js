// Saves the form of a new event: on the device with each change, and as a draft as
// soon as it is complete.

import { ApiError } from "../../shared/api.js";
import { session } from "../../shared/shop.js";
import { deviceStore, stored } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { write } from "../data.js";
import { Invalid } from "../values.js";
import { finishPlan } from "./plan.js";
import { bodyOf, isUsable, requestOf, storedPlan } from "./form.js";

/** @import { Schema } from "../../types.js" */
/** @import { EventForm } from "./form.js" */

const QUIET = { isQuiet: true };

/** @param {string | undefined} id */
const storageKey = (id) => `boxoffice.console.${session.user?.id}.${id ?? "new"}`;

/**
 * The form that this device has of a draft, unless the draft has changed since, or the form is of
 * a version that had other fields.
 * @param {{id: string, version: number}} [event]
 */
export function keptForm(event) {
  /** @type {{form: EventForm, version?: number} | null} */
  const kept = stored(deviceStore, storageKey(event?.id), null);
  return kept && kept.version === event?.version && isUsable(kept.form) ? kept.form : null;
}

export class Draft {
  /**
   * @param {import("./binding.js").Binding<EventForm>} binding
   * @param {{id: string, version: number}} [event]
   */
  constructor(binding, event) {
    this.binding = binding;
    this.event = event;
    /** @type {Schema<"Venue">[]} */
    this.venues = [];
    /** The body that the server has, as JSON. */
    this.saved = "";
    /**
     * A body whose outcome is unknown. It is sent again first, so that no second draft is created.
     * @type {object | null}
     */
    this.pending = null;
    /**
     * Saves run one after the other.
     * @type {Promise<unknown>}
     */
    this.running = Promise.resolve();
    this.isOver = false;
  }

  keep() {
    const kept = { form: this.binding.newest(), version: this.event?.version };
    if (!this.isOver) deviceStore.setItem(storageKey(this.event?.id), JSON.stringify(kept));
  }

  /** After the draft is published or deleted. */
  forget() {
    this.isOver = true;
    deviceStore.removeItem(storageKey(this.event?.id));
  }

  /**
   * @param {boolean} isAsked whether the user asked for it. Otherwise, a plan that they may still
   *   be working on is not uploaded.
   * @returns {Promise<Record<string, string> | null>} what is wrong with the
   *   form; null if it is saved
   */
  save(isAsked) {
    const next = this.running
      .catch(() => {})
      .then(() => (this.isOver ? null : this.saveNow(isAsked)));
    return (this.running = next);
  }

  /** @param {boolean} isAsked */
  async saveNow(isAsked) {
    const { newest } = this.binding;
    const { plan } = newest();
    const wrong = () =>
      Object.keys(bodyOf(newest()).errors).length > 0 ? bodyOf(newest()).errors : null;
    if (wrong()) return wrong();
    if (isAsked || plan.kind === "standing") await finishPlan(this.binding);
    const form = newest();
    const stored = storedPlan(form.plan);
    if (!stored || wrong()) return wrong() ?? {};
    const body = {
      ...requestOf(form),
      plan: stored.id,
      venue: await this.saveVenue(form.venue),
      draft: true,
    };
    if (this.pending) await this.send(this.pending);
    if (JSON.stringify(body) !== this.saved) await this.send(body);
    return null;
  }

  /** @param {object} body */
  async send(body) {
    const { event } = this;
    this.pending = body;
    try {
      const options = { ...QUIET, version: event?.version };
      const { id, version } = await write(
        event ? "PATCH" : "POST",
        event ? `/event/${event.id}` : "/event",
        body,
        options,
      );
      this.event = { id, version };
      this.saved = JSON.stringify(body);
      this.pending = null;
    } catch (error) {
      if (!(error instanceof ApiError && error.unknown)) this.pending = null;
      throw error;
    }
    this.keep();
    if (event) return;
    deviceStore.removeItem(storageKey(undefined));
    if (location.pathname === "/console/new")
      history.replaceState(history.state, "", `/console/e/${this.event.id}`);
  }

  /**
   * A venue can never be deleted, so a form creates one, and corrects it afterwards.
   * @param {EventForm["venue"]} venue
   */
  async saveVenue({ id, created, ...typed }) {
    if (id) return id;
    const fields = {
      ...typed,
      name: typed.name.trim(),
      city: typed.city.trim(),
      address: typed.address.trim(),
    };
    const label = (/** @type {{name: string, city: string, time_zone: string}} */ one) =>
      [one.name, one.city, one.time_zone].join().toLowerCase();
    const known = this.venues.find((one) => one.id !== created?.id && label(one) === label(fields));
    if (known && fields.address && fields.address !== known.address)
      throw new Invalid("venue/address", t("c-invalid-other-address"));
    if (known) return known.id;
    if (
      created &&
      Object.entries(fields).every(([name, value]) => (Reflect.get(created, name) ?? "") === value)
    )
      return created.id;
    // The time zone of a venue is fixed once it has an event.
    const own =
      (this.event || this.pending) && created?.time_zone !== fields.time_zone ? null : created;
    const venue = await write(own ? "PATCH" : "POST", own ? `/venue/${own.id}` : "/venue", fields, {
      ...QUIET,
      version: own?.version,
    });
    this.binding.set("venue/created", venue);
    return venue.id;
  }
}
