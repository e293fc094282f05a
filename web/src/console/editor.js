// A new event or a draft: one page, with the buyer's view next to it.

import { ApiError } from "../shared/api.js";
import { venueText } from "../shared/format.js";
import { navigate } from "../shared/router.js";
import { t } from "../shared/texts.js";
import { bottomBar, Failure, useAction } from "../shared/ui.js";
import { html, useEffect, useLayoutEffect, useState } from "../vendor/preact.js";
import { useList, write } from "./data.js";
import { Duplicate } from "./duplicate.js";
import { useBinding } from "./editor/binding.js";
import { Draft, keptForm } from "./editor/draft.js";
import { feeBody, lastFee, splitText } from "./editor/fee.js";
import {
  blankForm,
  bodyOf,
  fieldFor,
  formOf,
  PALETTES,
  storedPlan,
  usedLevels,
  withPricesMoved,
  withTiersMoved,
} from "./editor/form.js";
import { lookOfForm, PlanFields, storeOnVenue, takeVenuePlan } from "./editor/plan.js";
import { PolicyChart, PolicyFields, TierList } from "./editor/pricing.js";
import { About, BuyersView, Fold, Terms } from "./editor/sections.js";
import { schedule } from "./schedule.js";
import {
  Action,
  Ask,
  fieldErrors,
  Head,
  hintOf,
  Input,
  ownZone,
  reasonOf,
  zoneOptions,
} from "./parts.js";
import { useEarlierEvents } from "./editor/earlier.js";
import { isSame, sharedChanges } from "./series/changes.js";
import { ChooseSeries } from "./series/choose.js";
import { AllDates } from "./series/dates.js";
import { LaterDates, offerToLaterDates } from "./series/later.js";
import { shiftText } from "./times.js";
import { currencyIn, localOf, Parser } from "./values.js";
import { currencies } from "./standards.js";

/** @import { FullEvent, Schema } from "../types.js" */
/**
 * @typedef {import("./editor/binding.js").Binding<import("./editor/form.js").EventForm>} Binding
 */

/** How long typing must pause before the draft is saved, in milliseconds. */
const TYPING_PAUSE = 800;

/**
 * Shows a refusal at the fields of the form.
 * @param {Binding} binding
 * @param {unknown} error
 */
export function showRefusal({ refuse }, error, mustFocus = true) {
  const found = Object.entries(fieldErrors(error)).map(([path, message]) => [
    fieldFor(path),
    message,
  ]);
  refuse(found.length > 0 ? Object.fromEntries(found) : { request: reasonOf(error) }, mustFocus);
}

/**
 * Saves after a pause in typing, but not while the user is in a field that
 * creates something lasting.
 * @param {Binding} binding
 * @param {Draft} draft
 */
function useAutosave(binding, draft) {
  const [status, setStatus] = useState(draft.event ? "saved" : "empty");
  const [visits, setVisits] = useState(0);
  const [first] = useState(binding.form);
  useLayoutEffect(() => {
    if (binding.form === first) return;
    draft.keep();
    const save = () => {
      if (
        document.activeElement?.matches(
          "[data-lasting] :is(input, textarea, select):not([type=radio], [type=file])",
        )
      ) {
        return setStatus((last) => (last === "saving" ? "kept" : last));
      }
      draft.save(false).then(
        (wrong) => (setStatus(wrong ? "kept" : "saved"), wrong || binding.refuse({}, false)),
        (error) => (
          setStatus("kept"),
          error instanceof ApiError && showRefusal(binding, error, false)
        ),
      );
    };
    const timer = setTimeout(save, TYPING_PAUSE);
    return () => clearTimeout(timer);
  }, [binding.form, visits]);
  useLayoutEffect(
    () => void (binding.form !== first && setStatus(status.startsWith("sav") ? "saving" : "kept")),
    [binding.form],
  );
  return { status, onFocusOut: () => setVisits(visits + 1) };
}

/**
 * Takes defaults from the organiser's other events: sets the currency and the booking fee, and
 * returns the venues with the seats that they last had.
 * @param {Binding} binding
 */
function useDefaults({ form, set, newest }) {
  /** @type {ReturnType<typeof useList<Schema<"Venue">>>} */
  const venues = useList("/venue");
  const { events, isLoaded } = useEarlierEvents();
  const lastAt = (/** @type {string} */ id) => events.find(({ venue }) => venue.id === id);
  const currency =
    (lastAt(form.venue.id) ?? events[0])?.prices[0]?.currency ?? currencyIn(form.venue.time_zone);
  const mustChange = form.isCurrencyGuessed && currency !== form.currency && isLoaded;
  useLayoutEffect(() => void (mustChange && set("currency", currency)), [mustChange, currency]);
  const fee = lastFee(events, form.currency);
  useLayoutEffect(() => {
    if (isLoaded && newest().isFeeGuessed && !isSame(fee, form.fee)) set("", { ...newest(), fee });
  });
  return (venues.data ?? []).map((venue) => {
    const last = lastAt(venue.id);
    return venue.layout || !last || last.sale?.seats === 0
      ? venue
      : { ...venue, layout: last.layout };
  });
}

/** @param {{event?: FullEvent, layout?: Schema<"CompactLayout">}} props */
export function Editor({ event, layout }) {
  const palette = Object.keys(PALETTES)[Date.now() % Object.keys(PALETTES).length];
  const first = () =>
    keptForm(event) ?? (event && layout ? formOf(event, layout) : blankForm(ownZone(), palette));
  const binding = useBinding(first, (next, before) => ({
    ...withTiersMoved(withPricesMoved(next, before), before),
    isFeeGuessed: next.isFeeGuessed && next.fee === before.fee,
  }));
  const { form, field } = binding;
  const [draft] = useState(() => new Draft(binding, event));
  draft.venues = useDefaults(binding);
  const { status, onFocusOut } = useAutosave(binding, draft);
  const { isBusy, run } = useAction();
  const publish = async () => {
    const wrong = await draft.save(true);
    if (wrong) return binding.refuse(wrong);
    const { plan, venue, bundle } = binding.newest();
    if (!bundle) await storeOnVenue(plan, await draft.saveVenue(venue));
    await schedule("POST", `/event/${draft.event?.id}/publish`, {});
    draft.forget();
    navigate(`/console/e/${draft.event?.id}/overview`, { replace: true });
  };
  const remove = async () => {
    await draft.running.catch(() => {});
    await write("DELETE", `/event/${draft.event?.id}`, undefined, { isQuiet: true });
    draft.forget();
    navigate("/console", { replace: true });
  };
  const time = { type: "datetime-local" };
  // Enter in a field must not publish, so the button does not submit the form.
  return html`
    <${Head} title=${t(event ? "c-state-draft" : "c-new-event")}>
      ${event?.series && html`<${SeriesActions} event=${event} draft=${draft} form=${form} />`}
      ${draft.event && html`
        ${event && !form.bundle && html`
          <${ChooseSeries} event=${event} change=${(/** @type {object} */ body) => draft.send(body)} />
        `}
        ${!form.bundle && html`
          <${Duplicate} id=${draft.event.id} draft=${draft} publish=${publish} />
        `}
        <${Ask} label=${t("c-delete-draft")} send=${remove}>
          <p>${t("c-delete-draft-text", { name: form.name })}</p>
        <//>
      `}
    <//>
    <div class="editor">
      <div class="stack" ref=${binding.root} onFocusOut=${onFocusOut}>
        ${event?.planned_local && html`<p class="notice error">${shiftText(event)}</p>`}
        <div class="fields">
          ${field("name", "c-event-name", { wide: true, maxlength: 200, required: true })}
          ${!form.bundle && html`
            ${field("start", "c-start", {
              ...time,
              required: true,
              hint: t("c-zone-text", { zone: form.venue.time_zone }),
            })}
            ${field("end", "c-end", { ...time, unit: t("c-optional") })}
          `}
        </div>
        ${!form.bundle && html`
          <h2>${t("c-venue")}</h2>
          <${VenueFields} binding=${binding} venues=${draft.venues} />
          <h2>${t("c-plan")}</h2>
          <${PlanFields}
            binding=${binding}
            venuePlan=${draft.venues.find(({ id }) => id === form.venue.id)?.layout}
          />
        `}
        ${event?.bundle && html`
          <p>${t("c-bundle-draft", { count: event.bundle.dates.length })}</p>
        `}
        <h2>${t("c-prices")}</h2>
        <${PriceFields} binding=${binding} />
        <div>
          <${Fold}
            name="about"
            text=${t(form.images.length > 0 ? "c-about-picture" : "c-about-text")}
          >
            <${About} binding=${binding} />
          <//>
          <${Terms} binding=${binding} />
          <${Pricing} binding=${binding} event=${draft.event} />
        </div>
        <div class="save-bar" ref=${bottomBar}>
          <${Failure} error=${binding.unplaced.join(" ")} />
          <button
            type="button"
            class="button"
            aria-disabled=${isBusy}
            onClick=${() => run(() => publish().catch((error) => showRefusal(binding, error)))}
          >
            ${t(form.sale.opening === "now" ? "c-publish-and-sell" : "c-publish")}
          </button>
          <p class="hint">${t(`c-draft-${status}`)}</p>
        </div>
      </div>
      <${BuyersView} form=${form} />
    </div>
  `;
}

/**
 * A draft saves itself, so a button makes the offer.
 * @param {{event: FullEvent, draft: Draft, form: Binding["form"]}} props
 */
function SeriesActions({ event, draft, form }) {
  const [base, setBase] = useState(form);
  const offer = async () => {
    const wrong = await draft.save(true);
    if (wrong) return draft.binding.refuse(wrong);
    const saved = {
      ...form,
      venue: { ...form.venue, id: await draft.saveVenue(draft.binding.newest().venue) },
    };
    offerToLaterDates(event, { changes: sharedChanges(base, saved) });
    setBase(form);
  };
  return html`
    ${sharedChanges(base, form).length > 0 && html`
      <${Action} run=${offer}>${t("c-later-offer")}<//>
    `}
    <${AllDates} event=${event} />
    <${LaterDates} event=${event} />
  `;
}

/** @param {{binding: Binding, venues: Schema<"Venue">[], mustExist?: boolean}} props */
export function VenueFields({ binding, venues, mustExist = false }) {
  const { form, field, set, errors } = binding;
  const { venue } = form;
  const others = venues
    .filter(({ id }) => id !== venue.created?.id)
    .sort((a, b) => a.name.localeCompare(b.name));
  const chosen = venues.find(({ id }) => id === venue.id);
  const choose = (
    /** @type {{currentTarget: HTMLSelectElement}} */ { currentTarget: { value } },
  ) => {
    const {
      name = "",
      city = "",
      time_zone = venue.time_zone,
      layout,
    } = venues.find(({ id }) => id === value) ?? {};
    set("venue", { ...venue, id: value, name, city, time_zone });
    const isUntouched =
      form.plan.kind === "venue" || (form.plan.kind === "standing" && !form.plan.capacity);
    if (isUntouched && !mustExist)
      set("plan", { ...form.plan, stored: null, kind: layout ? "venue" : "standing" });
  };
  const needsPlan = form.plan.kind === "venue" && !storedPlan(form.plan) && chosen?.layout;
  useEffect(
    () =>
      void (
        needsPlan &&
        takeVenuePlan(binding, needsPlan).catch((error) => showRefusal(binding, error, false))
      ),
    [needsPlan],
  );
  const label = (/** @type {Schema<"Venue">} */ one) =>
    others.some(
      ({ name, city, time_zone }) =>
        name === one.name && city === one.city && time_zone !== one.time_zone,
    )
      ? `${venueText(one)} (${one.time_zone})`
      : venueText(one);
  const options = [
    ...(mustExist ? [] : [["", t("c-new-venue")]]),
    ...others.map((one) => [one.id, label(one)]),
  ];
  return html`
    <div class="fields" data-lasting>
      ${others.length > 0 && html`
        <${Input}
          name="venue"
          label=${t("c-where")}
          options=${options}
          value=${venue.id}
          onChange=${choose}
          error=${errors.venue}
          wide
        />
      `}
      ${!venue.id && [
        field("venue/name", "c-venue-name", { required: true, maxlength: 200 }),
        field("venue/city", "c-city", { required: true }),
        field("venue/address", "c-address", { unit: t("c-optional") }),
        field("venue/time_zone", "c-time-zone", { options: zoneOptions(venue.time_zone) }),
      ]}
    </div>
  `;
}

/** @param {{binding: Binding}} props */
function PriceFields({ binding: { form, field, set } }) {
  const levels = usedLevels(form.plan);
  const { colors } = lookOfForm(form);
  const fee = feeBody(form.fee, new Parser(form.currency));
  const price = (/** @type {(typeof levels)[0]} */ { name, at, places }) => {
    const isNamed = levels.length > 1;
    const label = html`<i class="level-color" style=${{ background: colors[at] }} />${name}`;
    return field(`prices/${at}`, "c-price", {
      inputmode: "decimal",
      required: true,
      unit: form.currency,
      hint: hintOf(
        isNamed && !form.bundle && places && t("c-level-places", { places }),
        splitText(fee, form.prices[at], form.currency),
      ),
      ...(isNamed && { label }),
    });
  };
  const choose = (
    /** @type {{currentTarget: HTMLSelectElement}} */ { currentTarget: { value } },
  ) => {
    set("isCurrencyGuessed", false);
    set("currency", value);
  };
  return html`
    <div class="fields">
      ${levels.map(price)}
      ${field("currency", "c-currency", {
        options: currencies().map((code) => [code]),
        onInput: choose,
        disabled: Boolean(form.bundle),
      })}
    </div>
  `;
}

/**
 * @param {{binding: Binding, event: Draft["event"]}} props without a saved draft, there is no chart
 */
function Pricing({ binding, event }) {
  const { form } = binding;
  const { body, errors } = bodyOf(form);
  const levels = usedLevels(form.plan);
  const units = { currency: form.currency, zone: form.venue.time_zone };
  const doorsAt = Date.parse(body.starts_at ?? "") - (body.entry.doors_before_s ?? 0) * 1000;
  const wrong = Object.keys(errors);
  const preview = (/** @type {number} */ at) => {
    const policy = body.pricing[at];
    const price = body.prices[at];
    if (policy.tiers && price !== null && !wrong.some((path) => path.startsWith(`pricing/${at}/`)))
      return html`<${TierList} tiers=${policy.tiers} ...${units} />`;
    if (policy.type !== "scarcity") return null;
    return event && storedPlan(form.plan) && wrong.length === 0
      ? html`<${PolicyChart} question=${{ event, level: at, price, policy }} ...${units} />`
      : html`<p class="hint">${t("c-chart-later")}</p>`;
  };
  const level = (/** @type {(typeof levels)[0]} */ { name, at }) => html`
    <div class="stack" role="group" aria-label=${name || t("c-price")}>
      ${levels.length > 1 && html`<h3>${name}</h3>`}
      <${PolicyFields}
        binding=${binding}
        path="pricing/${at}"
        pricePath="prices/${at}"
        policy=${form.pricing[at]}
        price=${form.prices[at]}
        fee=${body.booking_fee}
        doors=${doorsAt > 0 ? localOf(doorsAt, units.zone) : ""}
        ...${units}
      />
      ${preview(at)}
    </div>
  `;
  const isFixed = body.pricing.every(({ type }) => type === "fixed");
  return html`
    <${Fold} name="pricing" text=${t(isFixed ? "c-prices-fixed" : "c-prices-move")}>
      ${levels.map(level)}
    <//>
  `;
}
