// The camera: shows its picture, and reports the codes in it.

import { t } from "../shared/texts.js";
import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { oncePerShowing } from "./code.js";

/**
 * @typedef {(video: HTMLVideoElement, hasOldCodes: boolean) => Promise<string>} Reader returns ""
 *   if it finds no code
 * @typedef {{found: (text: string) => boolean, hasOldCodes: boolean}} Props
 */

/**
 * What other ticket systems print. Of several codes in a picture, the first format wins. Only a
 * browser's own detector reads more than QR codes.
 */
const FORMATS = [
  ...["qr_code", "aztec", "data_matrix", "pdf417"],
  ...["code_128", "code_39", "code_93", "itf", "codabar", "ean_13", "ean_8", "upc_a", "upc_e"],
];
/** The pause between two pictures, in milliseconds. The battery must last for an evening. */
const PAUSE = 100;
/** The worker gets the square in the middle of the picture, at most this many pixels wide. */
const SIDE_MAX = 720;
/**
 * The texts for the errors of `getUserMedia`.
 * @type {Record<string, string>}
 */
const TROUBLES = {
  NotAllowedError: "refused",
  SecurityError: "refused",
  NotFoundError: "missing",
  OverconstrainedError: "missing",
};

/** @type {Promise<Reader> | undefined} */
let reader;

const { BarcodeDetector: Detector } = /** @type {any} */ (window);

/** The formats that the browser's own detector reads. */
async function detectedFormats() {
  const supported = (await Detector?.getSupportedFormats().catch(() => [])) ?? [];
  return FORMATS.filter((format) => supported.includes(format));
}

/** @returns {Promise<Reader>} */
async function createReader() {
  const formats = await detectedFormats();
  if (!formats.includes("qr_code")) return workerReader();
  // Each further format costs time and battery.
  const ofOurs = new Detector({ formats: ["qr_code"] });
  const ofAll = new Detector({ formats });
  // Some phones list the format, but lack the service behind it.
  const giveUp = () => ((reader = Promise.resolve(workerReader())), []);
  return async (video, hasOldCodes) => {
    /** @type {{format: string, rawValue: string}[]} */
    const codes = await (hasOldCodes ? ofAll : ofOurs).detect(video).catch(giveUp);
    codes.sort((a, b) => formats.indexOf(a.format) - formats.indexOf(b.format));
    return codes[0]?.rawValue ?? "";
  };
}

/** @returns {Reader} */
function workerReader() {
  const worker = new Worker(new URL("decoder.js", import.meta.url), { type: "module" });
  /**
   * The worker answers in order.
   * @type {((text: string) => void)[]}
   */
  const waiting = [];
  worker.onmessage = ({ data }) => waiting.shift()?.(data);
  /** @type {Promise<never>} */
  const broken = new Promise((_, failed) => (worker.onerror = failed));
  broken.catch(() => (reader = undefined));
  const canvas = document.createElement("canvas");
  const context = /** @type {CanvasRenderingContext2D} */ (
    canvas.getContext("2d", { willReadFrequently: true })
  );
  return (video) => {
    const { videoWidth: width, videoHeight: height } = video;
    const square = Math.min(width, height);
    const side = (canvas.width = canvas.height = Math.min(square, SIDE_MAX));
    context.drawImage(
      video,
      (width - square) / 2,
      (height - square) / 2,
      square,
      square,
      0,
      0,
      side,
      side,
    );
    const { data } = context.getImageData(0, 0, side, side);
    worker.postMessage({ data, width: side, height: side }, [data.buffer]);
    return Promise.race([new Promise((done) => waiting.push(done)), broken]);
  };
}

/**
 * Films until the signal stops it.
 * @param {HTMLVideoElement} video
 * @param {AbortSignal} signal
 * @param {{current: Props}} newest
 */
async function film(video, signal, newest) {
  const stream = await navigator.mediaDevices.getUserMedia({
    video: { facingMode: "environment", width: 1280, height: 720 },
  });
  try {
    if (signal.aborted) return;
    video.srcObject = stream;
    await video.play();
    const see = oncePerShowing((text) => newest.current.found(text));
    while (!signal.aborted) {
      if (!stream.active) throw new Error("the camera has stopped");
      const hasPicture = video.readyState >= video.HAVE_CURRENT_DATA && video.videoWidth > 0;
      const read = hasPicture && (await (reader ??= createReader()));
      const text = read && (await read(video, newest.current.hasOldCodes));
      if (!signal.aborted) see(text || "", performance.now());
      await new Promise((done) => setTimeout(done, PAUSE));
    }
  } finally {
    for (const track of stream.getTracks()) track.stop();
  }
}

/**
 * It starts with a tap, because browsers play no tones before one.
 * @param {Props} props
 */
export function Camera(props) {
  const video = useRef(/** @type {HTMLVideoElement | null} */ (null));
  const newest = useRef(props);
  newest.current = props;
  const [readsBars, setReadsBars] = useState(true);
  useEffect(() => void detectedFormats().then((all) => setReadsBars(all.length > 1)), []);
  const [isOn, setOn] = useState(false);
  const [isHidden, setHidden] = useState(document.hidden);
  const [trouble, setTrouble] = useState(
    isSecureContext ? (navigator.mediaDevices ? "" : "missing") : "insecure",
  );
  useEffect(() => {
    // Phones take the camera from a page in the background.
    const changed = () => setHidden(document.hidden);
    document.addEventListener("visibilitychange", changed);
    return () => document.removeEventListener("visibilitychange", changed);
  }, []);
  useEffect(() => {
    if (!isOn || isHidden || !video.current) return;
    const stop = new AbortController();
    const failed = (/** @type {Error} */ error) =>
      stop.signal.aborted || (setTrouble(TROUBLES[error.name] ?? "failed"), setOn(false));
    film(video.current, stop.signal, newest).catch(failed);
    return () => stop.abort();
  }, [isOn, isHidden]);
  const toggle = () => (setTrouble(""), setOn(!isOn));
  return html`
    <div class="gate-camera ${isOn ? "is-on" : ""}">
      <video ref=${video} muted playsinline hidden=${!isOn} aria-hidden="true" />
      ${trouble && html`<p role="alert">${t(`gate-camera-${trouble}`)}</p>`}
      ${navigator.mediaDevices && html`
        <button type="button" class="button" onClick=${toggle}>
          ${t(isOn ? "gate-stop" : "gate-start")}
        </button>
      `}
      ${!isOn && html`
        <p class="hint">
          ${t("gate-hand-scanner")} ${props.hasOldCodes && !readsBars && t("gate-only-qr")}
        </p>
      `}
    </div>
  `;
}
