// The HTML code that lists the programme on the house's own website.

import { t } from "../shared/texts.js";
import { html } from "../vendor/preact.js";
import { Copy, Section } from "./parts.js";

const snippet = () =>
  `<a class="boxoffice-programme" href="${location.origin}">${t("c-website-link")}</a> ` +
  `<script src="${location.origin}/programme.js" async></script>`;

export const Website = () => html`
  <${Section} title=${t("c-website")} text=${t("c-website-text")}>
    <${Copy}
      field=${{ name: "tag", label: t("c-website-tag"), hint: t("c-website-tag-text") }}
      value=${snippet()}
      submit=${t("c-website-copy")}
      done=${t("c-website-copied")}
    />
  <//>
`;
