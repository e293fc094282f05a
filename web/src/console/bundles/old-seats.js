// Offers to block the seats that a subscriber leaves for one date.

import { t } from "../../shared/texts.js";
import { html } from "../../vendor/preact.js";
import { Input } from "../parts.js";

/** @param {{count: number, blocks: boolean, setBlocks: (blocks: boolean) => void}} props */
export const OldSeats = ({ count, blocks, setBlocks }) => html`
  <${Input}
    type="checkbox"
    name="block"
    label=${t("c-old-seats-block", { count })}
    hint=${t("c-old-seats-block-text", { count })}
    checked=${blocks}
    onChange=${() => setBlocks(!blocks)}
  />
`;
