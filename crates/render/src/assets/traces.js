// The traces of a page: a search, their durations over time, their list, and the waterfall of one of them.

import { UNITS, button, count, counted, duration, fill, html, menu, onKeys, remember, svg } from "./dom.js";
import { Waterfall, hue } from "./waterfall.js";

/** @typedef {import("./data.js").Trace} Trace */
/** @typedef {import("./data.js").Span} Span */

/** @type {[string, (a: Trace, b: Trace) => number][]} */
const SORTS = [["Most telling", () => 0], ["Latest", (a, b) => (b.start ?? 0) - (a.start ?? 0)], ["Slowest", (a, b) => b.duration - a.duration], ["Most spans", (a, b) => b.total - a.total]];
const LISTED = 50;

/** @type {WeakMap<Span, string>} */
const texts = new WeakMap();

/**
 * A test for spans: all words occur in the span, where `key=value` is an attribute; `error` asks for a failure, and `>20ms`
 * and `<1s` for a duration. Null for an empty query.
 * @param {string} query @param {import("./data.js").Pairs[]} resources
 */
function spanTest(query, resources) {
  const joined = (/** @type {import("./data.js").Pairs} */ pairs) => pairs.map((pair) => pair.join("=")).join("\n");
  const shared = resources.map((pairs) => joined(pairs).toLowerCase());
  const textOf = (/** @type {Span} */ span) => {
    const events = () => span.events.map(([, name, pairs]) => `${name}\n${joined(pairs)}`);
    if (!texts.has(span)) texts.set(span, [span.service, span.name, span.id, span.error, joined(span.attributes), ...events()].join("\n").toLowerCase());
    return texts.get(span) ?? "";
  };
  /** @type {((span: Span, trace: Trace) => boolean)[]} */
  const tests = query.toLowerCase().split(/\s+/).filter(Boolean).map((word) => {
    const [, sign, number, unit = ""] = /^([<>])([\d.]+)(\D+)$/.exec(word) ?? [];
    if (Object.hasOwn(UNITS, unit)) return ({ duration }) => duration !== null && (duration - Number(number) * UNITS[unit]) * (sign === ">" ? 1 : -1) > 0;
    if (word === "error") return ({ error }) => error !== null;
    return (span, trace) => textOf(span).includes(word) || shared[span.resource]?.includes(word) || (word.length >= 8 && span.depth === 0 && trace.id.includes(word));
  });
  return tests.length === 0 ? null : (/** @type {Span} */ span, /** @type {Trace} */ trace) => tests.every((test) => test(span, trace));
}

export class TraceView {
  search = html("input", { type: "search", placeholder: "Search: text, key=value, error, >9ms", "aria-label": "Search spans" });
  list = html("div", { class: "list" });
  plot = html("div", { class: "chart scatter", "aria-hidden": "true" });
  note = html("p", { class: "dim note", "aria-live": "polite" });
  stage = html("div", { class: "stage" });
  /** The filter of the whole page. */
  filter = "";
  listed = LISTED;
  /** @type {Waterfall | undefined} */
  waterfall;

  /** @param {import("./data.js").Data} data @param {(root: Element) => void} link @param {boolean} isLive */
  constructor(data, link, isLive) {
    this.data = data;
    this.link = link;
    this.sort = menu("Order of the traces", SORTS.map(([name]) => name), () => this.refresh());
    this.sort.selectedIndex = Number(isLive);
    this.search.oninput = () => this.refresh();
    this.search.onkeydown = onKeys({ Enter: () => {
      if (!this.waterfall?.matches.size) this.open(this.matching()[0]);
      this.waterfall?.nextMatch();
    } });
    const move = (/** @type {"nextElementSibling" | "previousElementSibling"} */ side) => () => /** @type {HTMLElement | null | undefined} */ (document.activeElement?.[side])?.focus();
    this.list.onkeydown = onKeys({ ArrowDown: move("nextElementSibling"), ArrowUp: move("previousElementSibling") });
    const side = html("div", { class: "side" }, this.plot, this.list, this.note);
    this.element = html("div", { class: "traces" }, html("div", { class: "tools" }, this.search, this.sort), side, this.stage);
    this.element.classList.toggle("single", data.allTraces === 1 && !isLive);
    this.open(data.traces[0]);
  }

  matching() {
    const tests = [this.search.value, this.filter].flatMap((query) => spanTest(query, this.data.resources) ?? []);
    return this.data.traces.filter((trace) => tests.every((test) => trace.spans.some((span) => test(span, trace)))).sort(SORTS[this.sort.selectedIndex][1]);
  }

  refresh() {
    const { data: { traces, allTraces }, waterfall } = this;
    const found = this.matching();
    const longest = found.reduce((most, trace) => Math.max(most, trace.duration), 1);
    const focused = this.list.contains(document.activeElement) ? document.activeElement?.getAttribute("value") : null;
    const { scrollTop } = this.list;
    const items = found.slice(0, this.listed).map((trace) => this.item(trace, longest));
    const more = button(`${count(found.length - items.length)} more`, () => {
      this.listed += 4 * LISTED;
      this.refresh();
    });
    fill(this.list, [...items, found.length > items.length && more]);
    this.list.scrollTop = scrollTop;
    items.find(({ value }) => value === focused)?.focus({ preventScroll: true });
    this.scatter(found, longest);
    const part = traces.length < allTraces ? ` The page has ${count(traces.length)} of ${count(allTraces)}: those that the report names, slow and failed ones, and a sample.` : "";
    this.note.textContent = `${found.length < traces.length ? `${count(found.length)} of ` : ""}${counted(traces.length, "trace")}.${part}`;
    const test = waterfall && spanTest(this.search.value.trim() || this.filter, waterfall.data.resources);
    waterfall?.mark(test ? (span) => test(span, waterfall.trace) : null);
  }

  /** @param {Trace} trace */
  choose(trace) {
    this.open(trace);
    remember(`trace=${trace.id}`);
  }

  /** @param {Trace} trace @param {number} longest */
  item(trace, longest) {
    const [root] = trace.spans;
    const isOpen = trace.id === this.waterfall?.trace.id;
    const about = [trace.start !== null && new Date(trace.start).toISOString().slice(11, 19), counted(trace.total, "span")].filter(Boolean).join(" · ");
    const attributes = { type: "button", value: trace.id, "aria-current": isOpen && "true", style: `${hue(root?.service ?? "")};--share:${trace.duration / longest}`, onclick: () => this.choose(trace) };
    return html("button", attributes, html("span", {}, html("b", {}, `${root?.service} `), root?.name), html("span", { class: "num" }, trace.start !== null && duration(trace.duration)),
      html("small", {}, about, trace.errors > 0 && html("span", { class: "error" }, ` · ${counted(trace.errors, "error")}`)), html("small", { class: "num" }, trace.reason));
  }

  /** Each trace as a dot: its start and its duration. @param {Trace[]} traces @param {number} longest */
  scatter(traces, longest) {
    const starts = this.data.traces.flatMap(({ start }) => start ?? []);
    const [first, last] = [Math.min(...starts), Math.max(...starts)];
    const isUseful = starts.length >= 5 && last > first;
    this.plot.style.display = isUseful ? "" : "none";
    if (!isUseful) return;
    const dots = traces.flatMap((trace) => (trace.start === null ? [] : [svg("circle", {
      cx: `${(100 * (trace.start - first)) / (last - first)}%`, cy: `${100 - 100 * Math.sqrt(trace.duration / longest)}%`, onclick: () => this.choose(trace),
      class: `${trace.errors > 0 ? "failed" : ""}${trace.id === this.waterfall?.trace.id ? " selected" : ""}`, r: 3,
    })]));
    // The scale is that of the square root, so that one slow trace does not flatten the others.
    const durations = [duration(longest), duration(longest / 4), "0"].map((label) => html("span", {}, label));
    const isLong = last - first >= 86_400_000;
    const times = [first, last].map((time) => html("span", {}, html("i", {}, new Date(time).toISOString().slice(isLong ? 0 : 11, isLong ? 10 : 19))));
    fill(this.plot, [html("b", {}, "duration"), html("p", { class: "y" }, ...durations), svg("svg", { class: "plot" }, ...dots), html("p", { class: "x" }, ...times)]);
  }

  /** @param {Trace | undefined} trace */
  open(trace) {
    if (trace && trace !== this.waterfall?.trace) {
      this.waterfall = new Waterfall(trace, this.data, this.link);
      fill(this.stage, [this.waterfall.element]);
    }
    this.refresh();
  }

  /** Follows a link; false if the page does not have the trace. @param {string} id @param {string | null} span */
  go(id, span) {
    const trace = this.data.traces.find((each) => each.id === id);
    this.open(trace);
    if (trace) this.waterfall?.go(span);
    return trace !== undefined;
  }
}
