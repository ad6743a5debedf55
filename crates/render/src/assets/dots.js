// The dots of the plot of durations: the pointer names the nearest one, and a click opens its trace.

import { clamp, counted, fill, html, one } from "./dom.js";
import { goTo } from "./address.js";
import { isServed } from "./box.js";
import { axesOf } from "./region.js";

/** @typedef {import("./data.js").Dot} Dot */

/** A finger or a pointer may miss a dot by this much. */
const REACH_PIXELS = 12;

/** @param {SVGSVGElement} plot @param {Dot[]} dots @param {MouseEvent} event */
function nearestDot(plot, dots, { clientX, clientY }) {
  const [box, grid] = [plot.getBoundingClientRect(), plot.viewBox.baseVal];
  let [nearest, least] = [/** @type {Dot | undefined} */ (undefined), REACH_PIXELS];
  for (const dot of dots) {
    const distance = Math.hypot(box.left + (dot.column / grid.width) * box.width - clientX, box.bottom - (dot.row / grid.height) * box.height - clientY);
    if (distance <= least) [nearest, least] = [dot, distance];
  }
  return nearest;
}

/** A trace of a dot that the page has: the dot's own, or else another at its place. @param {SVGSVGElement} plot @param {Dot} dot @param {import("./data.js").Trace[]} traces */
function embeddedTrace(plot, dot, traces) {
  const [axes, grid] = [axesOf(plot), plot.viewBox.baseVal];
  const isThere = (/** @type {import("./data.js").Trace} */ { start, duration }) =>
    Math.round(axes.start.shareOf(start ?? NaN) * grid.width) === dot.column && Math.round(axes.duration.shareOf(duration) * grid.height) === dot.row;
  return traces.find(({ id }) => id === dot.id) ?? (isServed || dot.traces === 1 ? undefined : traces.find(isThere));
}

/** Follows the pointer, and returns what a click does. @param {import("./data.js").Data} data @returns {(event: MouseEvent) => void} */
export function watchDots({ dots, traces }) {
  const plot = document.querySelector("#durations .plot");
  const chart = plot?.parentElement;
  if (!(plot instanceof SVGSVGElement) || !chart) return () => {};
  const [axes, grid] = [axesOf(plot), plot.viewBox.baseVal];
  const label = html("span");
  const pointer = html("div", { class: "pointer", hidden: true }, label);
  chart.append(pointer);

  chart.onmouseleave = () => (pointer.hidden = true);
  chart.onmousemove = (event) => {
    const dot = event.buttons === 0 ? nearestDot(plot, dots, event) : undefined;
    pointer.hidden = !dot;
    if (!dot) return;

    const [box, frame] = [plot.getBoundingClientRect(), chart.getBoundingClientRect()];
    const [across, upward] = [dot.column / grid.width, dot.row / grid.height];
    const trace = embeddedTrace(plot, dot, traces);
    const size = dot.traces > 1 ? ` · ${counted(dot.traces, "trace")}` : "";
    label.textContent = `${trace ? `${trace.request.join(" ")} · ` : ""}about ${axes.duration.label(upward)}${size}`;
    Object.assign(pointer.style, { left: `${box.left - frame.left + across * box.width}px`, top: `${box.bottom - frame.top - upward * box.height}px` });
    pointer.style.setProperty("--across", `${clamp(across, 0, 1)}`);
  };

  return (event) => {
    const dot = nearestDot(plot, dots, event);
    if (!dot) return;
    const [trace, note] = [embeddedTrace(plot, dot, traces), one("#durations .note")];
    if (trace) goTo(`trace=${trace.id}`);
    else if (isServed) location.assign(`/trace/${dot.id}`);
    else if (note) fill(note, ["This trace is not in the page. ", html("code", {}, `causet analyze --trace-id ${dot.id}`), " shows it."]);
  };
}
