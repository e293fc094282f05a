// A QR code, black on white in every colour scheme.

import { html } from "../vendor/preact.js";
import { encodeQR } from "../vendor/qr.js";

/** @param {{text: string, label: string}} props */
export function QrCode({ text, label }) {
  const rows = encodeQR(text, "raw", { ecc: "medium", border: 4 });
  const path = rows
    .map((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")).join(""))
    .join("");
  return html`
    <svg
      class="qr"
      viewBox="0 0 ${rows.length} ${rows.length}"
      role="img"
      aria-label=${label}
      shape-rendering="crispEdges"
    >
      <rect width="100%" height="100%" fill="#fff" />
      <path d=${path} fill="#000" />
    </svg>
  `;
}
