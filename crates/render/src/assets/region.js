// Dragging a region in the plot of durations. The region is terms in the search box, so it can also be typed, and passed to `--where`.

import { UNITS, clamp, duration, fill, html, one, svg } from "./dom.js";
import { DECLINED, REGION_TERM, isServed, narrowed, searchFor, searchField } from "./box.js";

/** A shorter drag is a click, and a thinner region is open in that direction. */
const MIN_DRAG_PIXELS = 8;

/**
 * @typedef {object} Axis Shares go from 0 to 1, rightward and upward.
 * @property {(share: number) => string} label
 * @property {(share: number) => string} text As a term has it.
 * @property {(text: string) => number} share
 * @property {(value: number) => number} shareOf Of a start in milliseconds, or a duration in nanoseconds.
 */

/** @param {HTMLElement | SVGElement} plot @returns {Record<string, Axis>} */
export function axesOf({ dataset }) {
  const [first, last, shortest, longest] = [Number(dataset.first) / 1e6, Number(dataset.last) / 1e6, Number(dataset.shortest), Number(dataset.longest)];
  const time = (/** @type {number} */ share) => new Date(first + share * (last - first)).toISOString().slice(0, last - first > 600_000 ? 19 : 23);
  const length = (/** @type {number} */ share) => duration(shortest * (longest / shortest) ** share);
  const across = (/** @type {number} */ start) => (start - first) / (last - first);
  const upward = (/** @type {number} */ nanos) => Math.log(nanos / shortest) / Math.log(longest / shortest);
  return {
    start: { label: time, text: time, share: (text) => across(Date.parse(`${text}Z`)), shareOf: across },
    duration: {
      label: length,
      text: (share) => length(share).replace(" ", "").replace("µ", "u"),
      share: (text) => upward(parseFloat(text) * UNITS[text.replace(/[\d.]/g, "")]),
      shareOf: upward,
    },
  };
}

/** @param {HTMLElement} plot @param {Record<string, number[]>} region */
function drawRegion(plot, { start: [left, right], duration: [low, high] }) {
  one("rect", plot)?.remove();
  const [x, y, width, height] = [left, 1 - high, right - left, high - low].map((share) => `${100 * share}%`);
  if (right > left && high > low && (right - left) * (high - low) < 1) plot.prepend(svg("rect", { x, y, width, height }));
}

/** Draws the region that the search box has. */
export function showRegion() {
  const plot = one("#durations .plot");
  if (!plot) return;

  /** @type {Record<string, number[]>} */
  const region = { start: [0, 1], duration: [0, 1] };
  for (const [, axis, sign, text] of searchField.value.matchAll(REGION_TERM)) region[axis][Number(sign === "<")] = clamp(axesOf(plot)[axis].share(text), 0, 1);
  drawRegion(plot, region);
}

/** Writes the note below the plot. @param {boolean} isApplied Whether the page has run the search. */
export function captionPlot(isApplied) {
  const note = one("#durations .note");
  if (!note) return;

  if (isServed) fill(note, ["Click a dot to open its trace. Drag a region to compare its traces with the others."]);
  else if (!searchField.value) fill(note, ["Click a dot to open its trace. Drag a region to list its traces."]);
  else if (!isApplied) fill(note, [`${DECLINED} Give it to `, html("code", {}, "causet view"), " or ", html("code", {}, "causet analyze --where"), "."]);
  else fill(note, [html("a", { href: "#traces" }, "The matching traces"), " are below. For their cause, give this search to ", html("code", {}, "causet view"), " or ", html("code", {}, "causet analyze --where"), "."]);
}

/** @param {(event: MouseEvent) => void} click */
export function watchPlot(click) {
  const plot = one("#durations .plot");
  const chart = plot?.parentElement;
  if (!plot || !chart) return;
  one("#durations")?.append(html("p", { class: "note" }));

  /** @param {PointerEvent} from @param {PointerEvent} to */
  const regionBetween = (from, to) => {
    const { left, bottom, width, height } = plot.getBoundingClientRect();
    const range = (/** @type {number[]} */ [a, b], /** @type {number} */ size) => (Math.abs(a - b) < MIN_DRAG_PIXELS ? [0, 1] : [Math.min(a, b), Math.max(a, b)].map((end) => clamp(end / size, 0, 1)));
    return { start: range([from.clientX - left, to.clientX - left], width), duration: range([bottom - from.clientY, bottom - to.clientY], height) };
  };

  /** A side at the edge of the plot is open. @param {Record<string, number[]>} region */
  const termsOf = (region) => Object.entries(region).flatMap(([axis, [from, to]]) => {
    const { text } = axesOf(plot)[axis];
    return [from > 0.01 && `trace.${axis}>=${text(from)}`, to < 0.99 && `trace.${axis}<${text(to)}`];
  }).filter(Boolean).join(" ");

  chart.onpointerdown = (down) => {
    if (down.button !== 0) return;
    chart.setPointerCapture(down.pointerId);
    chart.onpointermove = (move) => drawRegion(plot, regionBetween(down, move));
    chart.onpointerup = chart.onpointercancel = (up) => {
      chart.onpointermove = chart.onpointerup = chart.onpointercancel = null;
      const terms = up.type === "pointerup" && termsOf(regionBetween(down, up));
      if (terms) searchFor(narrowed(searchField.value.replace(REGION_TERM, ""), terms));
      else showRegion();
      if (up.type === "pointerup" && Math.max(Math.abs(up.clientX - down.clientX), Math.abs(up.clientY - down.clientY)) < MIN_DRAG_PIXELS) click(up);
    };
  };
}
