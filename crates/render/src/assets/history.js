// The history view: its controls, the selection, and the steps around it with their states.

import { Viewport, button, clamp, count, counted, duration, facts, fill, html, literally, menu, moment, onKeys, onWidth, scale, toggle } from "./dom.js";
import { stateOf } from "./address.js";
import { FAILED, LEGIBLE_ZOOM, PENDING, RETURNED, Run, Scene } from "./lanes.js";
import { measures, paint, paintOverview } from "./paint.js";

/** @typedef {import("./lanes.js").Operation} Operation */

/** The class and the meaning of each sign, and whether a history has it. @type {[string, string, (columns: import("./data.js").Columns) => boolean][]} */
const LEGEND = [
  ["returned", "returned", () => true],
  ["pending", "pending: may take effect at any later time", ({ status }) => status.includes(PENDING)],
  ["failed", "failed", ({ status }) => status.includes(FAILED)],
  ["marked", "counterexample", ({ marks }) => marks.length > 0],
  ["point", "linearization point", ({ keys }) => keys.some(({ initial }) => initial !== null)],
  ["fault", "fault", ({ faults }) => faults.length > 0],
];
const HISTORY_KEYS = "Drag to pan, Ctrl + wheel to zoom. Keys: arrows select, + − 0 zoom, [ ] step, c counterexample.";
/** Keys in the menu; others are reached by their operations. */
const MENU = 2000;
/** The most lanes that fit on a screen with their labels. */
const CROWD = 32;

export class HistoryView {
  view = new Viewport(() => this.repaint());
  canvas = html("canvas", { class: "lanes", tabindex: 0, role: "application", "aria-label": `History. ${HISTORY_KEYS}` });
  overview = html("canvas", { "aria-hidden": "true" });
  frame = html("i");
  tools = html("div", { class: "tools" });
  inspector = html("div", { class: "inspector", "aria-live": "polite" });
  note = html("p", { class: "dim note" });
  legend = html("p", { class: "legend" });
  found = html("output");
  keyMenu = html("select");
  realTime = toggle("Real time", (timed) => this.arrange(this.scene.key, timed, this.scene.focus));
  showAll = button("Show all processes", () => this.arrange(this.scene.key, this.scene.timed));
  /** @type {Operation | undefined} */
  selected;
  /** @type {import("./data.js").Mark | undefined} */
  mark;
  number = 0;
  /** The state in which the page opens. */
  usualState = "";
  isDue = false;
  /** Only grows while the user pans or steps, so that the buttons below the timeline stay under the pointer. */
  calloutRows = 0;

  /** @param {import("./data.js").Data} data @param {(root: Element) => void} link Leads links to spans. */
  constructor(data, link) {
    this.data = data;
    this.link = link;
    this.scene = new Scene(new Run(data.histories[0]), -1, false);
    const map = html("div", { class: "map" }, this.overview, this.frame);
    const board = html("div", { class: "board" }, map, this.canvas);
    this.element = html("div", { class: "history" }, this.tools, board, this.legend, this.inspector, this.note);
    this.listen(map);
    onWidth(this.canvas, () => this.refresh());
  }

  /** @param {HTMLElement} map */
  listen(map) {
    const { view, canvas } = this;
    const center = (/** @type {PointerEvent} */ event) => {
      if (event.buttons !== 1) return;
      map.setPointerCapture(event.pointerId);
      const { left, width } = map.getBoundingClientRect();
      const [middle, half] = [view.least + ((event.clientX - left) / width) * (view.most - view.least), (view.to - view.from) / 2];
      view.show(middle - half, middle + half);
    };
    map.onpointerdown = map.onpointermove = center;
    view.follow(canvas, () => this.track());
    canvas.onclick = (event) => this.select(this.hit(event));
    canvas.ondblclick = (event) => view.zoom(3, (event.clientX - this.track().left) / this.track().width);
    canvas.onpointermove = (event) => {
      const operation = this.hit(event);
      const x = this.place(event.clientX);
      const faults = this.scene.faults.filter(({ from, to }) => from <= x && x <= to).map(({ label }) => label);
      canvas.title = operation ? this.scene.caption(operation) : faults.join("\n");
      canvas.style.cursor = operation ? "pointer" : "";
    };
    /** @param {number} along @param {number} across */
    const move = (along, across) => () => {
      const { selected, scene } = this;
      if (!selected) return this.reveal(scene.nearest(0, (view.from + view.to) / 2));
      const lane = scene.lanes[selected.lane];
      this.reveal(across ? scene.nearest(selected.lane + across, selected.from) : lane[lane.indexOf(selected) + along]);
    };
    const zoom = (/** @type {number} */ factor) => () =>
      view.zoom(factor, this.selected ? clamp((this.selected.from - view.from) / (view.to - view.from), 0, 1) : 0.5);
    canvas.onkeydown = onKeys({
      ArrowLeft: move(-1, 0), ArrowRight: move(1, 0), ArrowUp: move(0, -1), ArrowDown: move(0, 1),
      Home: () => this.reveal(this.scene.operations[0]), End: () => this.reveal(this.scene.operations.at(-1)),
      "+": zoom(2), "=": zoom(2), "-": zoom(0.5), 0: () => view.whole(), "[": () => this.step(-1), "]": () => this.step(1),
      c: () => this.next(), Escape: () => this.select(undefined),
    });
  }

  track() {
    const { left, width } = this.canvas.getBoundingClientRect();
    const gutter = measures(this.scene, width / scale()).left * scale();
    return { left: left + gutter, width: width - gutter };
  }

  /** @param {number} x In the window. */
  place(x) {
    const { left, width } = this.track();
    return this.view.from + ((x - left) / width) * (this.view.to - this.view.from);
  }

  /** @param {MouseEvent} event */
  hit(event) {
    const { top, lane } = measures(this.scene, this.canvas.clientWidth / scale());
    const operation = this.scene.nearest(Math.floor((event.offsetY / scale() - top) / lane), this.place(event.clientX));
    return operation && operation.from <= this.place(event.clientX + 4) && operation.to >= this.place(event.clientX - 4) ? operation : undefined;
  }

  /** Shows a history, at its first counterexample or else at its start. The zoom depends on the width, so mount the view first. @param {number} number */
  open(number) {
    const { histories, allHistories } = this.data;
    const columns = histories[number];
    const run = number === this.number ? this.scene.run : new Run(columns);
    [this.number, this.mark, this.selected] = [number, undefined, undefined];
    let folder = columns.name.replace(/[^/]*$/, "");
    while (histories.some(({ name }) => !name.startsWith(folder))) folder = folder.replace(/[^/]*\/$/, "");
    const choice = menu("History", histories.map(({ name }) => name.slice(folder.length)), (at) => {
      this.open(at);
      this.tools.querySelector("select")?.focus();
    });
    choice.selectedIndex = number;
    const names = columns.keys.slice(0, MENU).map(({ name }) => `key ${name}`);
    this.keyMenu = menu("Key", [`all ${counted(columns.keys.length, "key")}`, ...names], (at) => this.arrange(at - 1, this.scene.timed));
    const search = html("input", { type: "search", placeholder: "Find an operation", "aria-label": "Find an operation" });
    // A handler that is a property cancels its key by returning false.
    search.addEventListener("keydown", (event) => event.key === "Enter" && this.find(search.value, event.shiftKey));
    this.found.value = "";
    const jump = button(columns.marks.length > 1 ? `Next of ${counted(columns.marks.length, "counterexample")}` : "Jump to the counterexample", () => this.next());
    jump.className = "alarm";
    fill(this.tools, [
      histories.length > 1 && choice, columns.marks.length > 0 && jump, this.showAll, columns.keys.length > 1 && this.keyMenu, search, this.found,
      html("span", { class: "gap" }), run.times.length > 0 && this.realTime, this.view.buttons(),
    ]);
    const signs = LEGEND.map(([name, text, occurs]) => occurs(columns) && html("span", { class: name }, text));
    fill(this.legend, [...signs, run.isUnordered && "Only the order within each process is known."]);
    const shown = run.operations.length;
    const part = `Showing ${count(shown)} of ${counted(columns.total, "operation")}: ${columns.marks.length > 0 ? "those around the counterexamples" : "the first ones"}.`;
    const others = allHistories > histories.length ? ` The page has ${histories.length} of ${count(allHistories)} histories.` : "";
    this.note.textContent = `${shown < columns.total ? part : `All ${counted(shown, "operation")} of ${columns.name}.`}${others} ${HISTORY_KEYS}`;
    const { scene } = this;
    if (run !== scene.run || scene.key >= 0 || scene.timed || scene.focus) this.scene = new Scene(run, -1, false);
    this.showAll.hidden = true;
    this.realTime.ariaPressed = "false";
    this.rewind();
    this.refresh();
    if (columns.marks.length > 0) this.jump(columns.marks[0]);
    else this.inspect();
    if (number === 0) this.usualState = `${this.wholeState()}`;
  }

  /** Changes the key, the axis or the processes, and keeps the same operations in view. @param {number} key @param {boolean} timed @param {Set<number>} [focus] */
  arrange(key, timed, focus) {
    const { view, scene: old } = this;
    const visible = key === old.key && (!focus || focus === old.focus) ? old.operations.filter(({ from, to }) => from >= view.from && to <= view.to) : [];
    this.scene = new Scene(old.run, key, timed, focus);
    this.showAll.hidden = !focus;
    this.realTime.ariaPressed = `${timed}`;
    this.keyMenu.selectedIndex = key + 1;
    if (key >= 0 && this.selected?.key !== key) this.selected = undefined;
    this.rewind();
    if (visible.length === old.operations.length && !old.focus) view.whole();
    else if (visible.length > 0) this.fit(visible, 0);
    this.refresh();
    this.inspect();
  }

  /** The longest range of the order axis in which every label is legible. It allows for a scrollbar that has yet to appear. */
  legibleRange() {
    return Math.max(this.track().width / scale() - 16, 200) / LEGIBLE_ZOOM;
  }

  /** Shows the start of a new scene. In real time no zoom suits all labels, so it shows everything. */
  rewind() {
    const { start, end, timed } = this.scene;
    this.view.reset(start, end);
    if (!timed) this.view.show(start, start + this.legibleRange());
  }

  /**
   * Shows operations, with as much around them as keeps the labels legible.
   * @param {Operation[]} operations @param {number} context In real time, the calls and returns to add on each side.
   */
  fit(operations, context) {
    const { scene } = this;
    const from = operations.reduce((least, each) => Math.min(least, each.from), Infinity);
    const to = operations.reduce((most, each) => Math.max(most, each.ret < Infinity ? each.to : each.from), -Infinity);

    const margin = scene.timed
      ? context && Math.max((to - from) / 8, ((scene.end - scene.start) / scene.operations.length / 2) * context)
      : Math.max((to - from) / 30, (this.legibleRange() - (to - from)) / 2);
    this.view.show(from - margin, to + margin);
  }

  next() {
    const { marks } = this.scene.run.columns;
    if (marks.length > 0) this.jump(marks[(marks.indexOf(this.mark ?? marks[0]) + 1) % marks.length]);
  }

  /** @param {import("./data.js").Mark} mark */
  jump(mark) {
    const { run, timed, key: shown } = this.scene;
    const operations = mark.operations.flatMap((index) => run.byIndex.get(index) ?? []);
    if (operations.length === 0) return;
    const key = run.columns.keys.length > 1 && operations.every(({ key }) => key === operations[0].key) ? operations[0].key : -1;
    if (key !== shown || this.scene.focus) this.arrange(key, timed);
    if (this.isCrowdedOut(operations)) this.arrange(key, timed, new Set(operations.map(({ at }) => run.columns.process[at])));
    this.mark = mark;
    this.calloutRows = 0;
    this.selected = run.byIndex.get(mark.failed ?? -1) ?? operations.at(-1);
    this.fit(operations, 4);
    this.inspect();
  }

  /** Whether other processes push these operations off the screen, or so far apart that no label is legible. @param {Operation[]} operations */
  isCrowdedOut(operations) {
    const { scene } = this;
    const processes = new Set(scene.operations.map(({ at }) => scene.run.columns.process[at]));
    const places = operations.map(({ call }) => scene.places[scene.event(call)]);
    const range = places.reduce((a, b) => Math.max(a, b)) - places.reduce((a, b) => Math.min(a, b));
    return scene.lanes.length > CROWD || (processes.size > CROWD && range > this.legibleRange());
  }

  wholeState() {
    const { number, selected, mark, view, scene: { run, key, timed, focus } } = this;
    return stateOf({
      history: number,
      op: selected?.index,
      marked: mark && run.columns.marks.indexOf(mark),
      key: key >= 0 && key,
      axis: timed && "time",
      processes: focus && [...focus].join("."),
      range: view.range(),
    });
  }

  state() {
    const state = this.wholeState();
    return `${state}` === this.usualState ? [] : state;
  }

  /** False if the page lacks what the address names. @param {URLSearchParams} asked */
  restore(asked) {
    const [number, index, key] = [asked.get("history") ?? 0, asked.get("op") ?? -1, asked.get("key") ?? -1].map(Number);
    const columns = this.data.histories[number];
    this.open(columns ? number : 0);
    if (!columns) return false;
    if (!asked.has("range")) return this.go(asked.get("mark"), index);

    const { run } = this.scene;
    const focus = asked.has("processes") ? new Set(asked.get("processes")?.split(".").map(Number)) : undefined;
    const isShown = (/** @type {Operation} */ operation) => (key < 0 || operation.key === key) && (!focus || focus.has(columns.process[operation.at]));
    if (!run.operations.some(isShown)) return false;

    this.mark = columns.marks[Number(asked.get("marked") ?? NaN)];
    this.arrange(key, asked.has("axis") && run.times.length > 0, focus);
    this.view.showRange(asked.get("range"));
    this.select(run.byIndex.get(index));
    return index < 0 || this.selected !== undefined;
  }

  /** Follows a link to a card or an operation; false if the history lacks it. @param {string | null} card @param {number} index */
  go(card, index) {
    const { columns: { marks }, byIndex } = this.scene.run;
    const mark = [this.mark, ...marks].find((each) => (card === null ? each?.operations.includes(index) : each?.card === card));
    const operation = byIndex.get(index);
    if (mark) this.jump(mark);
    this.reveal(operation);

    const isFound = Boolean(mark ?? operation) || (card === null && index < 0);
    if (!isFound) this.select(undefined);
    return isFound;
  }

  /** The operations that have all words of a search. @param {string} query */
  matching(query) {
    const { operations, columns: { label, keys, process, processes, status } } = this.scene.run;
    // A number is matched as a whole, so that `client-1` is not `client-10`.
    const pattern = (/** @type {string} */ word) => new RegExp(`${/^\d/.test(word) ? "(?<!\\d)" : ""}${literally(word)}${/\d$/.test(word) ? "(?!\\d)" : ""}`);
    const words = query.toLowerCase().split(/\s+/).filter(Boolean).map(pattern);
    return operations.filter(({ at, key }) => {
      const text = `${label[at]} ${keys[key].name} ${processes[process[at]]} ${status[at] === PENDING ? "pending" : ""}`.toLowerCase();
      return words.every((word) => word.test(text));
    });
  }

  /** Selects the next of them. @param {string} query @param {boolean} backwards */
  find(query, backwards) {
    const matches = this.matching(query);
    const here = this.selected?.at ?? -1;
    const match = backwards ? (matches.findLast(({ at }) => at < here) ?? matches.at(-1)) : (matches.find(({ at }) => at > here) ?? matches[0]);
    this.found.value = match ? `${count(matches.indexOf(match) + 1)} of ${count(matches.length)}` : "no match";
    this.reveal(match);
  }

  /** The key whose states are shown. */
  key() {
    return this.selected?.key ?? (this.scene.run.columns.keys.length === 1 ? 0 : this.scene.key);
  }

  /** Selects the next or the previous step of the linearization. @param {number} direction */
  step(direction) {
    const { run } = this.scene;
    const order = run.orders[this.key()] ?? [];
    const place = this.selected ? order.indexOf(this.selected) : -1;
    if (place < 0) this.reveal(this.selected ? (direction < 0 ? order.at(-1) : undefined) : order[0]);
    else this.reveal(order[place + direction] ?? (direction > 0 ? run.stuck(this.key()) : undefined));
  }

  /** Selects an operation, and makes sure that it can be seen. @param {Operation | undefined} operation */
  reveal(operation) {
    if (!operation) return;
    const { view } = this;
    if (this.scene.key >= 0 && this.scene.key !== operation.key) this.arrange(-1, this.scene.timed);
    else if (!this.scene.has(operation)) this.arrange(this.scene.key, this.scene.timed);
    const width = view.to - view.from;
    if (operation.to - operation.from < width / 400) this.fit([operation], 20);
    else if (operation.from < view.from || Math.min(operation.to, operation.from + width / 2) > view.to) view.show(operation.from - width / 2, operation.from + width / 2);
    this.select(operation);
  }

  /** @param {Operation | undefined} operation */
  select(operation) {
    this.selected = operation;
    this.repaint();
    this.inspect();
  }

  inspect() {
    const hadFocus = this.inspector.contains(document.activeElement);
    fill(this.inspector, this.selected ? [this.details(this.selected), this.stepsAround(this.selected)] : []);
    this.link(this.inspector);
    if (hadFocus) this.canvas.focus({ preventScroll: true });
  }

  /** @param {Operation} operation */
  details({ at, index, key, call, ret, line, from, to }) {
    const { times, columns } = this.scene.run;
    const marks = columns.marks.filter((mark) => mark.operations.includes(index)).slice(0, 5);
    const faults = this.scene.faults.filter((fault) => fault.from <= to && fault.to >= from).slice(0, 5);
    const outcome = ["returned", "unknown: it may take effect at any time after its call, or never", "failed: it had no effect"][columns.status[at]];
    const links = marks.map(({ card, title }) => html(document.getElementById(card) ? "a" : "span", { href: `#${card}` }, title));
    return html("div", {}, html("h3", {}, html("code", {}, columns.label[at])), facts([
      ["process", columns.processes[columns.process[at]]],
      ["key", columns.keys[key].name || null],
      ["outcome", columns.status[at] !== RETURNED && outcome],
      ["called", times.length > 0 && moment(columns.origin + times[call])],
      ["took", times.length > 0 && ret < Infinity && duration(times[ret] - times[call])],
      ["meanwhile", faults.map(({ label }) => label).join("; ") || null],
      ["violates", links.length > 0 && html("span", { class: "actions" }, ...links)],
      ["line", line > 0 && `${line}`],
      ["span", columns.span[at] ? html("a", { "data-trace": "", "data-span": columns.span[at] }, columns.span[at]) : null],
    ]));
  }

  /** A few steps of the linearization: around an operation, or the last ones if it has no place. @param {Operation} selected */
  stepsAround(selected) {
    const { run } = this.scene;
    const { label, state, step, keys, process, processes } = run.columns;
    const [order, stuck] = [run.orders[selected.key], run.stuck(selected.key)];
    const place = order.indexOf(selected);
    if (keys[selected.key].initial === null) return null;
    if (place < 0 && selected !== stuck) {
      const isLate = stuck && run.columns.status[selected.at] === RETURNED;
      return html("p", { class: "dim" }, isLate ? `The longest valid linearization ends before this operation, at ${label[stuck.at]}.` : "It takes no effect in the order that is shown.");
    }
    const first = clamp(place < 0 ? Infinity : place - 2, 0, Math.max(order.length - (stuck ? 4 : 5), 0));
    /** @param {Operation} operation @param {string} number @param {string} after */
    const row = (operation, number, after) =>
      html("tr", { class: operation === stuck ? "stuck" : undefined, "aria-current": operation === selected && "step" }, html("td", { class: "num" }, number),
        html("td", {}, processes[process[operation.at]]), html("td", {}, button(label[operation.at], () => this.reveal(operation))), html("td", {}, after));
    const rows = order.slice(first, first + 5).map((operation) => row(operation, count(step[operation.at] + 1), state[operation.at]));
    if (stuck && first + 5 > order.length) rows.push(row(stuck, "✗", "no order can include it"));
    const before = html("tr", { class: "dim" }, html("td"), html("td"), html("td", {}, first === 0 ? "at first" : "…"), html("td", {}, run.stateBefore(selected.key, first)));
    const head = html("tr", {}, ...["step", "process", "operation", "state after it"].map((name) => html("th", {}, name)));
    const buttons = html("span", { class: "group" }, button("‹", () => this.step(-1), "Previous step"), button("›", () => this.step(1), "Next step"));
    return html("div", {}, html("h3", {}, stuck ? "Longest valid linearization " : "A valid order ", buttons), html("table", { class: "order" }, head, before, ...rows));
  }

  /** After the scene, the size or the colors have changed. */
  refresh() {
    this.calloutRows = 0;
    if (this.overview.clientWidth > 0) paintOverview(this.overview, this.scene);
    this.repaint();
  }

  repaint() {
    if (this.isDue) return;
    this.isDue = true;
    requestAnimationFrame(() => {
      this.isDue = false;
      const { scene, view, selected, mark, calloutRows } = this;
      const present = (/** @type {number | null} */ index) => {
        const operation = scene.run.byIndex.get(index ?? -1);
        return operation && scene.has(operation) ? [operation] : [];
      };
      const marked = (mark?.operations ?? []).flatMap(present);
      this.calloutRows = paint(this.canvas, { scene, view, selected, marked, failed: present(mark?.failed ?? null)[0], key: this.key(), calloutRows });
      const [left, width] = [view.from - view.least, view.to - view.from].map((length) => `${(100 * length) / (view.most - view.least)}%`);
      Object.assign(this.frame.style, { left, width });
    });
  }
}
