// The worker that finds a QR code in a picture, for browsers without a detector of their own.
// It answers each picture, with "" if there is none.

import { decodeQR } from "../vendor/qr-reader.js";

addEventListener("message", (/** @type {MessageEvent<ImageData>} */ { data: picture }) => {
  try {
    postMessage(decodeQR(picture));
  } catch {
    postMessage("");
  }
});
