// The traces of a page: their list, and the waterfall of one of them.

import { button, count, counted, duration, fill, html, menu, onKeys, one } from "./dom.js";
import { orderOf, setOrder, stateOf } from "./address.js";
import { DECLINED } from "./box.js";
import { traceDiagram } from "./spacetime.js";
import { Waterfall, hue } from "./waterfall.js";

/** @typedef {import("./data.js").Trace} Trace */

/** @type {[string, (a: Trace, b: Trace) => number][]} */
const SORTS = [["Most telling", () => 0], ["Latest", (a, b) => (b.start ?? 0) - (a.start ?? 0)], ["Slowest", (a, b) => b.duration - a.duration], ["Most spans", (a, b) => b.total - a.total]];
const LISTED = 50;

export class TraceView {
  list = html("div", { class: "list" });
  note = html("p", { class: "dim note", "aria-live": "polite" });
  stage = html("div", { class: "stage" });
  /** The search. @type {import("./lookup.js").SpanTest | null} */
  test = null;
  /** Whether the traces were selected before the page was made, so that the search only marks spans. */
  isSelected = false;
  /** Whether the search needs a server that the page lacks. */
  isDeclined = false;
  listed = LISTED;
  /** @type {Waterfall | undefined} */
  waterfall;
  /** The id of the trace that the reader has asked for, also if the page lacks it. @type {string | null} */
  chosen = null;

  /** @param {import("./data.js").Data} data @param {(root: Element) => void} link @param {boolean} isLive */
  constructor(data, link, isLive) {
    this.data = data;
    this.link = link;
    this.sort = menu("Order of the traces", SORTS.map(([name]) => name), (index) => {
      setOrder("traces", SORTS[index][0]);
      this.refresh();
    });
    this.usualOrder = Number(isLive);
    this.sort.selectedIndex = this.askedOrder();
    const move = (/** @type {"nextElementSibling" | "previousElementSibling"} */ side) => () => /** @type {HTMLElement | null | undefined} */ (document.activeElement?.[side])?.focus();
    this.list.onkeydown = onKeys({ ArrowDown: move("nextElementSibling"), ArrowUp: move("previousElementSibling") });
    const side = html("div", { class: "side" }, this.list, this.note);
    this.element = html("div", { class: "traces" }, html("div", { class: "tools" }, this.sort), side, this.stage);
    this.element.classList.toggle("single", data.allTraces === 1 && !isLive);
    this.open(data.traces[0]);
  }

  /** The position in the menu of the order that the address has. */
  askedOrder() {
    const index = SORTS.findIndex(([name]) => name === orderOf("traces"));
    return index < 0 ? this.usualOrder : index;
  }

  restoreOrder() {
    this.sort.selectedIndex = this.askedOrder();
    this.refresh();
  }

  matching() {
    const { test, isSelected } = this;
    return this.data.traces.filter((trace) => !test || isSelected || trace.spans.some((span) => test(span, trace))).sort(SORTS[this.sort.selectedIndex][1]);
  }

  nextMatch() {
    if (this.isDeclined) return;
    const [first] = this.matching();
    if (first && !this.waterfall?.matches.size) this.choose(first);
    this.waterfall?.nextMatch();
    this.element.scrollIntoView({ block: "nearest" });
  }

  refresh() {
    const { data: { traces, allTraces }, waterfall, test } = this;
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
    const part = traces.length < allTraces ? ` The page has ${count(traces.length)} of ${count(allTraces)}: those that the report names, slow and failed ones, and a sample.` : "";
    const warning = this.isDeclined ? `${DECLINED} The list is not filtered: ` : "";
    this.note.textContent = `${warning}${found.length < traces.length ? `${count(found.length)} of ` : ""}${counted(traces.length, "trace")}.${part}`;
    waterfall?.mark(test ? (span) => test(span, waterfall.trace) : null);
  }

  /** @param {Trace} trace */
  choose(trace) {
    this.chosen = trace.id;
    this.open(trace);
  }

  /** @param {Trace} trace @param {number} longest */
  item(trace, longest) {
    const [service, title] = trace.request;
    const isOpen = trace.id === this.waterfall?.trace.id;
    const about = [trace.start !== null && new Date(trace.start).toISOString().slice(11, 19), counted(trace.total, "span")].filter(Boolean).join(" · ");
    const attributes = { type: "button", value: trace.id, "aria-current": isOpen && "true", style: `${hue(service)};--share:${trace.duration / longest}`, onclick: () => this.choose(trace) };
    return html("button", attributes, html("span", {}, html("b", {}, `${service} `), title), html("span", { class: "num" }, trace.start !== null && duration(trace.duration)),
      html("small", {}, about, trace.errors > 0 && html("span", { class: "error" }, ` · ${counted(trace.errors, "error")}`)), html("small", { class: "num" }, trace.reason));
  }

  /** @param {Trace | undefined} trace */
  open(trace) {
    if (trace && trace !== this.waterfall?.trace) this.draw(trace);
    this.refresh();
  }

  /** Shows a trace in its usual state, or none. @param {Trace | undefined} trace */
  draw(trace) {
    this.waterfall = trace && new Waterfall(trace, this.data, this.link);
    const hasDiagram = one(".spacetime[open]", this.stage) !== null;
    fill(this.stage, [this.waterfall?.element, trace && traceDiagram(trace, this.data, this.link, hasDiagram)]);
  }

  /** @returns {import("./address.js").State} */
  state() {
    const within = this.waterfall?.state() ?? [];
    const trace = this.chosen ?? (within.length > 0 && this.waterfall?.trace.id);
    return [...stateOf({ trace, listed: this.listed > LISTED && this.listed }), ...within];
  }

  /** @param {URLSearchParams} asked */
  restore(asked) {
    const { traces } = this.data;
    this.chosen = asked.get("trace");
    this.listed = Math.max(Number(asked.get("listed")) || 0, LISTED);

    // The live page keeps the open trace when that has left its data.
    const trace = this.chosen === null ? traces[0] : [this.waterfall?.trace, ...traces].find((each) => each?.id === this.chosen);
    this.draw(trace);
    this.refresh();
    this.waterfall?.restore(asked);
  }
}
