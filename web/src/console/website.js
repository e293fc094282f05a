// The script tag that lists the programme on the house's own website.

import { t } from "../shared/texts.js";
import { html } from "../vendor/preact.js";
import { Copy, Section } from "./parts.js";

export const Website = () => html`
  <${Section} title=${t("c-website")} text=${t("c-website-text")}>
    <${Copy}
      field=${{ name: "tag", label: t("c-website-tag"), hint: t("c-website-tag-text") }}
      value=${`<script src="${location.origin}/programme.js" async></script>`}
      submit=${t("c-website-copy")}
      done=${t("c-website-copied")}
    />
  <//>
`;
