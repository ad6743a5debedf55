// Records what the timeline of a history draws, since a canvas has no elements to query.

import { painted } from "./browser.mjs";

/** @typedef {{left: number, right: number, top: number, bottom: number, color: string}} Shape */
/** @typedef {Shape & {text: string}} Writing */

/** Runs in the page: from now on, notes the filled shapes and the text of the latest frame. */
function record() {
  const canvas = /** @type {HTMLCanvasElement} */ (document.querySelector("canvas.lanes"));
  const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  const style = getComputedStyle(canvas);
  const color = () => ["bad", "bad-fill", "path-fill", "odd-fill", "panel", "ink"].find((name) => style.getPropertyValue(`--${name}`) === pen.fillStyle) ?? "";
  const shape = (/** @type {number[]} */ ...[left, top, width, height]) => ({ left, right: left + width, top, bottom: top + height, color: color() });

  /** @type {{width: number, height: number, bars: Shape[], boxes: Shape[], points: Shape[], texts: Writing[]}} */
  const frame = { width: 0, height: 0, bars: [], boxes: [], points: [], texts: [] };
  /** @type {number[][]} */
  let corners = [];
  /** @type {Record<string, (...values: any[]) => unknown>} */
  const spies = {
    scale: (factor) => Object.assign(frame, { width: canvas.width / factor, height: canvas.height / factor, bars: [], boxes: [], points: [], texts: [] }),
    beginPath: () => (corners = []),
    lineTo: (x, y) => corners.push([x, y]),
    roundRect: (x, y, width, height) => corners.push([x, y], [x + width, y + height]),
    fill: () => {
      const [xs, ys] = [0, 1].map((axis) => corners.map((corner) => corner[axis]));
      if (corners.length > 0) frame.bars.push({ left: Math.min(...xs), right: Math.max(...xs), top: Math.min(...ys), bottom: Math.max(...ys), color: color() });
    },
    arc: (x, y) => frame.points.push(shape(x - 2, y - 2, 4, 4)),
    fillRect: (...box) => frame.boxes.push(shape(...box)),
    fillText: (text, x, y) => frame.texts.push({ ...shape(x, y - 5, pen.measureText(text).width, 10), text }),
  };
  for (const [name, spy] of Object.entries(spies)) {
    Reflect.set(pen, name, (/** @type {unknown[]} */ ...values) => {
      spy(...values);
      Reflect.get(CanvasRenderingContext2D.prototype, name).apply(pen, values);
    });
  }

  // Switching the theme and back repaints without changing the view.
  const theme = /** @type {HTMLElement} */ (document.querySelector("#bar > button"));
  theme.click();
  theme.click();
  return frame;
}

/** @param {Shape} a @param {Shape} b */
export const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

/** The bars with their labels, and the lines of text below the lanes. @param {import("playwright-core").Page} page */
export async function drawing(page) {
  const recording = await page.evaluateHandle(record);
  await painted(page);
  const { width, height, bars, boxes, points, texts } = await recording.jsonValue();

  // The background of the process names is painted last, and is as high as the lanes.
  const gutter = boxes[boxes.length - 1];
  const labeled = bars.filter(({ left, right }) => right > gutter.right && left < width).map((bar) => ({
    ...bar,
    label: texts.find((text) => text.left > gutter.right && overlap(text, bar))?.text ?? "",
    hasPoint: points.some((point) => overlap(point, bar)),
    isClipped: bar.left < gutter.right || bar.right > width,
  }));
  return { width, height, boxes, bars: labeled, callouts: texts.filter(({ top }) => top > gutter.bottom) };
}
