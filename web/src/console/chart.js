// A chart over time, drawn by uPlot in the page's colours. The library is loaded
// with the first chart.

import { datePart } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { html, useEffect, useRef } from "../vendor/preact.js";
import { DAY } from "./values.js";

const HEIGHT = 220;
/** The look of each series, which differs also without colour. */
const LINES = [
  { stroke: "--text" },
  { stroke: "--border", dash: [8, 6] },
  { stroke: "--signal", dash: [2, 5] },
];

/**
 * @typedef {object} ChartProps
 * @property {string} label what the chart shows, for screen readers
 * @property {number[]} times in milliseconds
 * @property {{label: string, values: number[]}[]} series at most three
 * @property {(value: number) => string} format
 * @property {string} zone
 * @property {boolean} [isBars] one bar per day, instead of steps
 */

/** @param {ChartProps} props */
export function Chart(props) {
  const node = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    let isShown = true;
    let remove = () => {};
    import("../vendor/uplot.js").then(({ uPlot }) => {
      const box = node.current;
      if (!isShown || !box) return;
      const chart = new uPlot(
        optionsOf(uPlot, box, props),
        [props.times, ...props.series.map(({ values }) => values)],
        box,
      );
      const observer = new ResizeObserver(() =>
        requestAnimationFrame(() => chart.setSize({ width: box.clientWidth, height: HEIGHT })),
      );
      observer.observe(box);
      remove = () => (observer.disconnect(), chart.destroy());
    });
    return () => ((isShown = false), remove());
  }, [JSON.stringify([props.times, props.series])]);
  return html`<div class="chart" ref=${node} role="img" aria-label=${props.label} />`;
}

/**
 * @param {typeof import("uplot")} uPlot
 * @param {HTMLElement} box
 * @param {ChartProps} props
 * @returns {import("uplot").Options}
 */
function optionsOf(uPlot, box, { series, times, format, zone, isBars }) {
  const color = (/** @type {string} */ name) => () => getComputedStyle(box).getPropertyValue(name);
  const isShort = times[times.length - 1] - times[0] < 5 * DAY;
  const day = (/** @type {number} */ at) =>
    datePart(
      at,
      zone,
      isShort
        ? { weekday: "short", hour: "2-digit", minute: "2-digit" }
        : { day: "numeric", month: "short" },
    );
  const axis = {
    stroke: color("--soft"),
    font: "13px Archivo, sans-serif",
    ticks: { show: false },
  };
  const paths = isBars
    ? uPlot.paths.bars?.({ size: [0.7, 48] })
    : uPlot.paths.stepped?.({ align: 1 });
  const pad = isBars ? (times[1] - times[0]) / 2 : 0;
  const splits = () =>
    times.filter(
      (_, at) => at % Math.ceil(times.length / Math.max(2, box.clientWidth / 110)) === 0,
    );
  return {
    width: box.clientWidth,
    height: HEIGHT,
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    scales: {
      x: { time: false, range: (_, low, high) => [low - pad, high + pad] },
      y: { range: (_, low, high) => [Math.min(0, low), Math.max(high, 1000) * 1.1] },
    },
    axes: [
      {
        ...axis,
        size: 34,
        gap: 10,
        grid: { show: false },
        splits,
        values: (_, shown) => shown.map(day),
      },
      {
        ...axis,
        size: 76,
        grid: { stroke: color("--line"), width: 1 },
        values: (_, shown) => shown.map((value) => (value === 0 ? "0" : format(value))),
      },
    ],
    series: [
      { label: t("c-date"), value: (_, at) => (at === null ? "" : day(at)) },
      ...series.map(({ label }, at) => ({
        label,
        paths,
        stroke: color(LINES[at].stroke),
        fill: isBars ? color("--text") : undefined,
        width: isBars ? 0 : 2,
        dash: LINES[at].dash,
        points: { show: false },
        value: (/** @type {unknown} */ _, /** @type {number | null} */ value) =>
          value === null ? "" : format(value),
      })),
    ],
  };
}
