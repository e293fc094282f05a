// The name, the logo and the colour of the house.

import { ApiError } from "../shared/api.js";
import { api, site, useGet } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure, useAction } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";
import { Drop, Fields, Head, Input, Section } from "./parts.js";
import { Website } from "./website.js";

/** @import { Schema } from "../types.js" */

/** The longer side of the PNG that is made of an SVG, in pixels. */
const SVG_SIDE = 1200;
const COLOR = /^#?([0-9a-f]{6})$/i;

export function Brand() {
  /** @type {ReturnType<typeof useGet<Schema<"Brand">>>} */
  const { data, error, reload } = useGet("/brand?consistency=linearizable");
  return html`
    <${Head} title=${t("c-nav-brand")} />
    <${Failure} error=${error} retry=${reload} />
    ${data && html`
      <${NameForm} saved=${data.name} />
      <${LogoForm} brand=${data} />
      <${ColorForm} saved=${data.color} />
    `}
    <${Website} />
  `;
}

/**
 * The brand is a part of the document, so only a reload shows it on all pages.
 * @param {{name?: string | null, color?: string | null, logo?: string | null}} body
 */
async function change(body) {
  await api.request("PATCH", "/brand", { body });
  location.reload();
}

/** @param {{saved?: string}} props */
function NameForm({ saved }) {
  const field = {
    name: "name",
    label: t("c-house-name"),
    hint: saved ? t("c-house-name-remove") : t("c-house-name-now", { name: site.name }),
    defaultValue: saved,
    maxlength: 60,
    wide: true,
  };
  const send = (/** @type {Record<string, string>} */ { name }) => change({ name: name || null });
  return html`
    <${Section} title=${t("field-name")} text=${t("c-house-name-text")}>
      <${Fields} fields=${[field]} submit=${t("c-house-name-save")} look="button" send=${send} />
    <//>
  `;
}

/** @param {{brand: Schema<"Brand">}} props */
function LogoForm({ brand }) {
  const { isBusy, error, run } = useAction();
  const take = (/** @type {File} */ file) =>
    run(async () => {
      try {
        const image = file.type === "image/svg+xml" ? await rasterize(file) : file;
        await change({ logo: (await api.post("/media", image)).id });
      } catch (failure) {
        const isRefused = failure instanceof ApiError && [413, 415, 422].includes(failure.status);
        throw isRefused || failure instanceof DOMException ? Error(t("c-logo-unusable")) : failure;
      }
    });
  const remove = () => run(() => change({ logo: null }));
  return html`
    <${Section} title=${t("c-logo")} text=${t("c-logo-text")}>
      ${brand.logo_url && html`
        <div class="logo-previews">
          <img src=${brand.logo_url} alt=${t("c-logo-light")} />
          <img src=${brand.dark_logo_url} alt=${t("c-logo-dark")} />
        </div>
      `}
      <${Drop}
        label=${t("c-logo-drop")}
        accept="image/svg+xml,image/png,image/jpeg,image/webp"
        take=${take}
        isBusy=${isBusy}
      />
      <${Failure} error=${error} />
      ${brand.logo_url && html`
        <p><button type="button" class="link" onClick=${remove}>${t("c-logo-remove")}</button></p>
      `}
    <//>
  `;
}

/** @param {{saved?: string}} props */
function ColorForm({ saved }) {
  const { error, run } = useAction();
  const [typed, setTyped] = useState(saved ?? "");
  const digits = COLOR.exec(typed.trim())?.[1];
  const onInput = (/** @type {{currentTarget: HTMLInputElement}} */ event) =>
    setTyped(event.currentTarget.value);
  const onSubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    run(() => {
      if (!digits) throw new Error(t("c-color-invalid"));
      return change({ color: `#${digits}` });
    });
  };
  const remove = () => run(() => change({ color: null }));
  return html`
    <${Section} title=${t("c-color")} text=${t("c-color-text")}>
      <form class="form" onSubmit=${onSubmit}>
        <div class="color-choice">
          <${Input} name="color" label=${t("c-color-code")} value=${typed} onInput=${onInput} />
          <input
            type="color"
            aria-label=${t("c-color-pick")}
            value="#${digits ?? "15130f"}"
            onInput=${onInput}
          />
        </div>
        <${Failure} error=${error} />
        <div class="actions">
          <button class="button">${t("c-save")}</button>
          ${saved && html`
            <button type="button" class="link" onClick=${remove}>${t("c-color-remove")}</button>
          `}
        </div>
      </form>
    <//>
  `;
}

/**
 * Nodes accept no SVG. As an image in the browser, it runs no script and loads nothing.
 * @param {File} svg
 * @returns {Promise<Blob | null>} a PNG
 */
async function rasterize(svg) {
  const image = new Image();
  image.src = `data:image/svg+xml,${encodeURIComponent(await svg.text())}`;
  await image.decode();
  // Firefox knows no size of an SVG that has only a viewBox.
  const sides = [image.naturalWidth || 1, image.naturalHeight || 1];
  const [width, height] = sides.map((side) => Math.ceil((side * SVG_SIDE) / Math.max(...sides)));
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  canvas.getContext("2d")?.drawImage(image, 0, 0, width, height);
  return new Promise((done) => canvas.toBlob(done));
}
