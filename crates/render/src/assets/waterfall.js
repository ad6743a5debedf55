// One trace as a tree of spans on a time axis, with its critical path, attributes and events.

import { Viewport, button, count, counted, duration, facts, fill, html, onKeys, onWidth, scale, ticks, toggle } from "./dom.js";
import { stateOf } from "./address.js";
import { attributeTerm } from "./box.js";

/** @typedef {import("./data.js").Span} Span */
/** @typedef {{span: Span, parent: Row | undefined, below: number, isFolded: boolean, isCritical: boolean, hidesError: boolean, element?: HTMLElement}} Row */

/** A larger trace begins partly folded. */
const UNFOLDED = 300;
const WATERFALL_KEYS = "Ctrl + wheel zooms, dragging pans. Keys: ↑ ↓ select, ← → fold, Enter details, + − 0 zoom.";

/** @type {Map<string, number>} */
const hues = new Map();

/** The color of a service; red is left to errors. @param {string} service */
export function hue(service) {
  if (!hues.has(service)) hues.set(service, 60 + ((190 + hues.size * 103.1) % 270));
  return `--hue:${hues.get(service)?.toFixed(0)}`;
}

/** The service of a span, with its node if it has several. @param {Span} span */
const serviceAndNode = ({ service, node }) => (node === null ? service : `${service}/${node}`);

/** The severity of an event that was a log record. @param {import("./data.js").Pairs} pairs */
const logSeverity = (pairs) => pairs.find(([key]) => key === "log.severity")?.[1];

/** A stack in which the frames of libraries are folded, as in html/exceptions.rs. @param {string} text @param {import("./data.js").StackPart[]} parts */
function foldedStack(text, parts) {
  const rest = text.split(/\r?\n/);
  return html("div", { class: "stack" }, ...parts.map(({ lines, folded, raised }) => {
    const block = html("pre", { class: raised && "raised" }, rest.splice(0, lines).join("\n"));
    return folded === 0 ? block : html("details", {}, html("summary", {}, counted(folded, "library frame")), block);
  }));
}

export class Waterfall {
  view = new Viewport(() => this.place());
  axis = html("div", { class: "axis" });
  tree = html("div", { role: "tree", "aria-label": `Spans. ${WATERFALL_KEYS}` });
  found = html("output");
  /** @type {Row | undefined} */
  selected;
  /** @type {Row[]} */
  visible = [];
  /** @type {Set<Row>} */
  matches = new Set();
  isCriticalOnly = false;

  /** @param {import("./data.js").Trace} trace @param {import("./data.js").Data} data @param {(root: Element) => void} link */
  constructor(trace, data, link) {
    this.trace = trace;
    this.data = data;
    this.link = link;
    /** @type {Row[]} */
    const path = [];
    /** @type {Row[]} */
    this.rows = trace.spans.map((span) => (path[span.depth] = { span, parent: path[span.depth - 1], below: 0, isFolded: false, isCritical: span.critical.length > 0, hidesError: false }));
    for (const { parent, below, isCritical, hidesError, span } of this.rows.toReversed()) {
      if (parent) Object.assign(parent, { below: parent.below + below + 1, isCritical: parent.isCritical || isCritical, hidesError: parent.hidesError || hidesError || span.error !== null });
    }
    const deepest = trace.spans.map(({ depth }) => depth).sort((a, b) => a - b)[UNFOLDED] ?? Infinity;
    for (const row of this.rows) row.isFolded = row.below > 0 && row.span.depth >= Math.max(deepest - 1, 1);
    this.usualFolds = this.folds();
    const foldAll = (/** @type {boolean} */ fold) => () => {
      for (const row of this.rows) row.isFolded = fold && row.below > 0 && row.span.depth > 0;
      this.list();
    };
    const critical = toggle("Critical path only", (pressed) => {
      this.isCriticalOnly = pressed;
      this.list();
    });
    this.critical = critical;
    const folds = html("span", { class: "group" }, button("Fold", foldAll(true)), button("Unfold", foldAll(false)));
    const tools = html("div", { class: "tools" }, folds, critical, this.found, html("span", { class: "gap" }), this.view.buttons());
    this.board = html("div", { class: "board spans" }, html("div", { class: "row ruler" }, html("span", {}, "service and operation"), this.axis), this.tree);
    const legend = html("p", { class: "legend" }, html("span", { class: "crit" }, "critical path"), trace.spans.some(({ events }) => events.length > 0) && html("span", { class: "dot" }, "event or log"),
      data.normal.some(({ slower }) => slower) && html("span", { class: "usual" }, "median of the reference, if it is slower now"));
    this.element = html("div", { class: "waterfall" }, this.heading(), tools, this.board, legend, html("p", { class: "dim note" }, WATERFALL_KEYS));
    this.listen();
    this.list();
    this.view.reset(0, trace.extent);
    onWidth(this.axis, () => this.place());
  }

  heading() {
    const { id, start, extent: whole, total, errors, spans } = this.trace;
    /** @type {Map<string, {span: Span, time: number}>} */
    const shares = new Map();
    for (const span of spans) {
      const name = `${span.service} ${span.name}`;
      const time = span.critical.reduce((sum, [from, to]) => sum + to - from, 0);
      shares.set(name, { span: shares.get(name)?.span ?? span, time: time + (shares.get(name)?.time ?? 0) });
    }
    const longest = [...shares].sort((a, b) => b[1].time - a[1].time).slice(0, 3).filter(([, { time }]) => time > whole / 20);
    const size = spans.length < total ? `showing ${count(spans.length)} of ${counted(total, "span")}` : counted(total, "span");
    const [own, drawn] = [this.trace.duration, whole].map(duration);
    const length = own === drawn ? own : `${own} (${drawn} with linked jobs)`;
    const when = start === null ? "no wall-clock times" : `${length} · ${new Date(start).toISOString().replace("T", " ").slice(0, 23)} UTC`;
    return html("div", {}, html("h3", {}, this.trace.request.join(" ")),
      html("p", { class: "dim" }, `${when} · ${size} · `, errors > 0 && html("span", { class: "error" }, `${counted(errors, "error")} · `), html("a", { href: `#trace=${id}` }, id)),
      start !== null && longest.length > 0 && html("p", { class: "waits" }, "Waited for ", ...longest.map(([name, { span, time }]) =>
        html("span", { style: hue(span.service) }, html("b", {}, duration(time)), ` ${name} `))));
  }

  listen() {
    const { view, tree } = this;
    view.follow(this.board, () => this.axis.getBoundingClientRect());
    const move = (/** @type {number} */ by) => () => this.select(this.visible[this.visible.findIndex((row) => row === this.selected) + by]);
    const keys = onKeys({
      ArrowDown: move(1), ArrowUp: move(-1), Home: () => this.select(this.visible[0]), End: () => this.select(this.visible.at(-1)),
      ArrowLeft: () => (this.selected?.below && !this.selected.isFolded ? this.fold(this.selected) : this.select(this.selected?.parent)),
      ArrowRight: () => (this.selected?.isFolded ? this.fold(this.selected) : move(1)()),
      Enter: () => this.selected && this.explain(this.selected), " ": () => this.selected && this.explain(this.selected),
      "+": () => view.zoom(2), "=": () => view.zoom(2), "-": () => view.zoom(0.5), 0: () => view.whole(),
    });
    tree.addEventListener("keydown", (event) => event.target instanceof Element && event.target.role === "treeitem" && keys(event));
  }

  /** The bars take their places from two variables, so that zooming touches no row. */
  place() {
    const { from, to } = this.view;
    this.board.style.setProperty("--from", `${from / this.view.most}`);
    this.board.style.setProperty("--zoom", `${this.view.most / (to - from)}`);
    const marks = ticks(from, to, this.axis.clientWidth / scale() / 90, this.trace.start !== null);
    fill(this.axis, marks.map(({ at, label }) => html("span", { style: `left:${(100 * (at - from)) / (to - from)}%` }, label)));
  }

  list() {
    const shown = new Set();
    for (const row of this.rows) {
      if ((!row.parent || (shown.has(row.parent) && !row.parent.isFolded)) && (row.isCritical || !this.isCriticalOnly)) shown.add(row);
    }
    this.visible = [...shown];
    const current = this.selected && shown.has(this.selected) ? this.selected : this.visible[0];
    fill(this.tree, this.visible.map((row) => {
      row.element ??= this.draw(row);
      row.element.tabIndex = row === current ? 0 : -1;
      row.element.ariaExpanded = row.below > 0 ? `${!row.isFolded}` : null;
      row.element.classList.toggle("match", this.matches.has(row));
      return row.element;
    }));
  }

  /** @param {Span} span */
  normal({ service, name, title }) {
    return this.data.normal.find((each) => each.service === service && (each.name === name || each.name === title));
  }

  /** @param {Row} row */
  draw(row) {
    const { span } = row;
    const whole = Math.max(this.trace.extent, 1);
    /** @param {string} kind @param {number} from @param {number} to @param {string} [text] */
    const stretch = (kind, from, to, text) => html("i", { class: kind, style: `--a:${from / whole};--b:${to / whole}` }, text && html("span", {}, text));
    const [start, end] = [span.start ?? 0, span.duration === null ? whole : (span.start ?? 0) + span.duration];
    const normal = this.normal(span);
    const track = span.start === null ? [] : [
      stretch("bar", start, end, span.duration === null ? "unended" : this.trace.start === null ? "" : duration(span.duration)),
      ...span.critical.map(([from, to]) => stretch("crit", from, to)), ...span.events.map(([time]) => stretch("dot", time, time)),
      normal?.slower && stretch("usual", start, start + normal.p50),
    ];
    const twist = html("span", { class: "twist" });
    const name = html("span", { class: "name", title: `${serviceAndNode(span)} ${span.name}` }, twist, span.error !== null && html("b", { class: "error" }, "✗ "),
      (!row.parent || serviceAndNode(row.parent.span) !== serviceAndNode(span)) && html("b", {}, `${serviceAndNode(span)} `), span.name,
      row.below > 0 && html("small", { class: row.hidesError ? "error" : "dim" }, ` +${count(row.below)}`));
    const line = html("div", { class: "row", onclick: ({ target }) => (target === twist && row.below > 0 ? this.fold(row) : this.explain(row)) }, name, html("span", { class: "track" }, ...track));
    return html("div", { role: "treeitem", "aria-level": span.depth + 1, class: span.error === null ? "" : "failed", style: `${hue(span.service)};--depth:${Math.min(span.depth, 24)}`, onfocus: () => this.select(row) }, line);
  }

  /** @param {Row} row */
  fold(row) {
    row.isFolded = !row.isFolded;
    this.list();
    this.select(row);
  }

  /** @param {Row | undefined} row */
  select(row, takesFocus = true) {
    if (!row?.element) return;
    for (const other of [this.selected, this.visible[0]]) if (other?.element) Object.assign(other.element, { tabIndex: -1, ariaSelected: null });
    this.selected = row;
    Object.assign(row.element, { tabIndex: 0, ariaSelected: "true" });
    if (takesFocus) row.element.focus();
  }

  /** Shows or hides the details of a span. @param {Row} row */
  explain(row) {
    const open = row.element?.children[1];
    if (open) open.remove();
    else row.element?.append(this.details(row.span));
    this.select(row, false);
  }

  /** @param {Span} span */
  details(span) {
    const [normal, resource] = [this.normal(span), this.data.resources[span.resource] ?? []];
    const critical = span.critical.reduce((sum, [from, to]) => sum + to - from, 0);
    const times = this.trace.start === null ? [] : [
      span.start !== null && `starts at ${duration(span.start)}`, span.duration !== null && `takes ${duration(span.duration)}`, `self ${duration(span.own)}`,
      critical > 0 && `${duration(critical)} on the critical path`, normal && `reference: p50 ${duration(normal.p50)}, p95 ${duration(normal.p95)}`,
      span.skew !== 0 && `moved by ${duration(span.skew)} for its clock`,
    ];
    /** @param {string} title @param {number} number @param {boolean} open @param {import("./dom.js").Child[]} content */
    const part = (title, number, open, ...content) => number > 0 && html("details", { open }, html("summary", {}, `${title} (${number})`), ...content);
    const terms = (/** @type {import("./data.js").Pairs} */ pairs, prefix = "") => facts(pairs.map(([key, value]) => [key, this.value(key, value, prefix)]));
    const logs = span.events.filter(([, , pairs]) => logSeverity(pairs)).map(([time, message, pairs]) => {
      const level = logSeverity(pairs) ?? "";
      return html("p", {}, html("b", { class: ["ERROR", "FATAL"].includes(level) ? "error" : level === "WARN" ? "medium" : "dim" }, level), html("span", { class: "dim" }, ` at ${duration(time)} `), message);
    });
    const events = span.events.filter(([, , pairs]) => !logSeverity(pairs)).map(([time, name, pairs]) => html("div", {}, html("b", {}, name), ` at ${duration(time)}`, terms(pairs, "event.")));
    const links = span.links.map(([trace, id]) => html("p", {}, html("a", { "data-trace": trace, "data-span": id }, `span ${id} of trace ${trace}`)));
    const element = html("div", { class: "detail" },
      html("p", {}, html("b", {}, `${serviceAndNode(span)} ${span.name}`), html("span", { class: "dim" }, ` ${span.kind} · span ${span.id} `),
        span.start !== null && button("Zoom to it", () => this.view.show(span.start ?? 0, (span.start ?? 0) + (span.duration ?? this.trace.extent) * 1.15))),
      html("p", {}, times.filter(Boolean).join(" · ")), span.error !== null && html("p", { class: "error" }, span.error || "failed"),
      ...span.notes.map((note) => html("p", { class: "medium" }, note)), part("Logs", logs.length, true, ...logs), part("Attributes", span.attributes.length, true, terms(span.attributes)),
      part("Events", events.length, events.length <= 5, ...events), part("Links", links.length, true, ...links), part("Resource", resource.length, false, terms(resource)));
    this.link(element);
    return element;
  }

  /** The value of an attribute. In a search, its key has the prefix. @param {string} key @param {string} value @param {string} prefix */
  value(key, value, prefix) {
    const parts = this.data.stackParts.get(value);
    if (parts && value.includes("\n")) return foldedStack(value, parts);
    if (this.data.privateKeys.includes(key)) return value;
    return attributeTerm(key === "exception.place" ? key : prefix + key, value);
  }

  /** Unfolds the way to a span, and scrolls to it. @param {Row | undefined} row */
  reveal(row) {
    if (!row) return;
    for (let above = row.parent; above; above = above.parent) above.isFolded = false;
    if (this.isCriticalOnly && !row.isCritical) this.critical.click();
    this.list();
    this.select(row, false);
    const [box, frame] = [row.element, this.board].map((element) => element?.getBoundingClientRect().top ?? 0);
    this.board.scrollTop += box - frame - this.board.clientHeight / 4;
  }

  /** The positions of the folded rows. */
  folds() {
    return this.rows.flatMap(({ isFolded }, at) => (isFolded ? [at] : [])).join(".");
  }

  /** Each `span` has its details open. A link to one says no more, so the rest is given only if it differs from that. @returns {import("./address.js").State} */
  state() {
    const explained = this.rows.filter(({ element }) => element?.children[1]);
    const { selected, view } = this;
    const isUsual = this.folds() === this.usualFolds && explained.every((row) => this.visible.includes(row));
    return [...explained.flatMap(({ span }) => stateOf({ span: span.id })), ...stateOf({
      row: selected !== explained.at(-1) && (selected ? this.rows.indexOf(selected) : -1),
      folded: !isUsual && this.folds(),
      critical: this.isCriticalOnly && "only",
      zoom: (view.from > view.least || view.to < view.most) && view.range(),
    })];
  }

  /** Expects the usual state. @param {URLSearchParams} asked */
  restore(asked) {
    const explained = this.rows.filter(({ span }) => asked.has("span", span.id));
    for (const row of explained) {
      this.reveal(row);
      row.element?.append(this.details(row.span));
    }
    this.reveal(explained.at(-1));

    const folded = asked.get("folded")?.split(".");
    if (folded) this.rows.forEach((row, at) => (row.isFolded = row.below > 0 && folded.includes(`${at}`)));
    this.isCriticalOnly = asked.has("critical");
    this.critical.ariaPressed = `${this.isCriticalOnly}`;

    const selected = this.rows[Number(asked.get("row") ?? NaN)];
    if (selected) selected.element ??= this.draw(selected);
    this.select(selected, false);
    this.list();
    this.view.showRange(asked.get("zoom"));
  }

  /** Marks the spans that pass a test. @param {((span: Span) => boolean) | null} test */
  mark(test) {
    this.matches = new Set(test ? this.rows.filter(({ span }) => test(span)) : []);
    this.found.value = test ? `${counted(this.matches.size, "span")} found` : "";
    for (const row of this.visible) row.element?.classList.toggle("match", this.matches.has(row));
  }

  nextMatch() {
    const matches = [...this.matches];
    const here = this.rows.findIndex((row) => row === this.selected);
    this.reveal(this.rows.find((row, at) => at > here && this.matches.has(row)) ?? matches[0]);
  }
}
