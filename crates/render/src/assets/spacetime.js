// The space-time diagram of an explanation, a server fault or a trace: a line for each node, and an arrow for each message.
//
// The axis has the order of the events, not their distances: steps may be seconds apart while a message takes a millisecond.

import { all, arrowhead, bisect, clamp, counted, duration, fill, html, moment, onKeys, onWidth, one, precisely, scale, shorten, svg, toggle } from "./dom.js";
import { stateOf } from "./address.js";
import { EventOrder } from "./causality.js";

/** Below this width, time runs downwards. */
const WIDE = 640;

/** The latest diagram of each name. @type {Map<string, Diagram>} */
const diagrams = new Map();
/** What the address says of them. A folded one is drawn later. */
let askedOfDiagrams = new URLSearchParams();

/** `event=NAME:INDEX` is the selected event of a diagram, and `labels=NAME` shows all its labels. @type {import("./address.js").Part} */
export const DIAGRAMS = {
  names: ["event", "labels"],

  state() {
    const shown = [...diagrams.values()].filter(({ element }) => element.isConnected);
    const isDrawn = (/** @type {string} */ value) => shown.some(({ name }) => name === value.split(":")[0]);
    const folded = [...askedOfDiagrams].filter(([, value]) => !isDrawn(value));
    return [...shown.flatMap(({ name, selected, isListed }) => stateOf({ event: selected >= 0 && `${name}:${selected}`, labels: isListed && name })), ...folded].sort();
  },

  restore(asked) {
    askedOfDiagrams = asked;
    for (const diagram of diagrams.values()) diagram.restore();
  },
};

class Diagram {
  sheet = html("div", { class: "sheet", tabindex: 0, role: "application", "aria-label": "Space-time diagram. The arrow keys select events." });
  status = html("p", { class: "status", "aria-live": "polite" });
  clock = html("div", { class: "causality" });
  selected = -1;
  isListed = false;

  /** @param {string} name @param {import("./data.js").Excerpt} excerpt @param {(root: Element) => void} link @param {HTMLElement[]} items The steps of an explanation. */
  constructor(name, excerpt, link, items = []) {
    this.name = name;
    this.excerpt = excerpt;
    this.link = link;
    this.items = items;
    this.order = new EventOrder(excerpt);
    const { events, messages, omitted } = excerpt;
    this.switch = toggle("Label all events", (pressed) => {
      this.isListed = pressed;
      this.draw();
    });
    const size = `${counted(events.length, "event")} and ${counted(messages.length, "message")}${omitted > 0 ? `; ${counted(omitted, "other event")} omitted` : ""}`;
    const tools = html("div", { class: "tools" }, this.status, html("span", { class: "gap" }), html("small", { class: "dim" }, size), this.switch);
    this.element = html("figure", {}, this.sheet, tools, this.clock);
    this.items.forEach((item, step) => {
      item.tabIndex = 0;
      item.onfocus = () => this.select(excerpt.steps[step] ?? -1);
      item.onkeydown = onKeys({ ArrowDown: () => this.items[step + 1]?.focus(), ArrowUp: () => this.items[step - 1]?.focus() });
    });
    const move = (/** @type {number} */ by) => () => this.select(clamp(this.selected + by, 0, events.length - 1));
    this.sheet.onkeydown = onKeys({ ArrowRight: move(1), ArrowDown: move(1), ArrowLeft: move(-1), ArrowUp: move(-1), Escape: () => this.select(-1) });
    diagrams.set(name, this);
    this.restore();
    onWidth(this.sheet, () => this.draw());
  }

  restore() {
    this.isListed = askedOfDiagrams.has("labels", this.name);
    this.switch.ariaPressed = `${this.isListed}`;
    const event = Number(askedOfDiagrams.getAll("event").find((value) => value.startsWith(`${this.name}:`))?.split(":")[1]);
    this.select(this.excerpt.events[event] ? event : -1);
  }

  /** @param {number} at An event; -1: none. */
  select(at) {
    const { events, nodes, steps, timed, origin } = this.excerpt;
    const event = events[(this.selected = at)];
    this.items.forEach((item, step) => item.classList.toggle("lit", steps[step] === at));
    fill(this.status, !event ? [html("span", { class: "dim" }, "Select an event to see its vector clock, its causal past, and what is concurrent with it.")] : [
      html("b", {}, nodes[event.node].name), ` ${event.label} `, timed && html("span", { class: "dim" }, `${moment(origin + event.time)} `),
      event.span && html("a", { "data-trace": event.trace ?? "", "data-span": event.span, title: `span ${event.span} of trace ${event.trace}` }, `span ${event.span.replace(/^0+/, "").slice(0, 6)}`),
    ]);
    fill(this.clock, event ? this.order.describe(at) : []);
    this.link(this.status);
    this.draw();
    const place = one(".event.selected", this.sheet)?.getBoundingClientRect();
    const { left, top, width, height } = this.sheet.getBoundingClientRect();
    if (place) this.sheet.scrollBy(place.x - left - width / 2, place.y - top - height / 2);
  }

  /** The place of each event along the axis. Different nodes share one at almost the same time, unless each needs a line for its label. @param {boolean} isListed */
  places(isListed) {
    const { events, messages, steps } = this.excerpt;
    /** @type {number[]} */
    const places = [];
    /** @type {number[]} */
    const free = [];
    events.forEach(({ node, time }, at) => {
      const isLater = at > 0 && time - events[at - 1].time > (events.at(-1)?.time ?? 0) / 50;
      const sent = messages.filter(({ to }) => to === at).map(({ from }) => (places[from] ?? 0) + 1.5);
      const room = steps.includes(at) ? 1.8 : 1;
      places.push(isListed ? at : Math.max((places.at(-1) ?? 0) + Number(isLater), free[node] === undefined ? 0 : free[node] + room / 2, ...sent));
      free[node] = places[at] + room / 2;
    });
    return places;
  }

  draw() {
    const unit = scale();
    const room = this.sheet.clientWidth / unit;
    if (room === 0) return;
    const { nodes, events } = this.excerpt;
    const isListed = this.isListed || room < WIDE;
    this.switch.hidden = room < WIDE;
    const places = this.places(isListed);
    const last = (places.at(-1) ?? 0) + 1;
    const names = clamp(Math.max(...nodes.map(({ name }) => name.length)) * 7.5 + 26, 50, 200);
    const across = isListed ? clamp((room - 220) / nodes.length, 34, 110) : clamp(400 / nodes.length, 44, 68);
    const along = isListed ? 22 : Math.max((room - names - 20) / (last + 0.7), 7);
    /** @param {number} place @param {number} node @returns {[number, number]} */
    const point = (place, node) => (isListed ? [(node + 0.5) * across, 50 + place * along] : [names + (place + 0.7) * along, 24 + (node + 0.5) * across]);
    const [width, height] = isListed ? [Math.max(room, nodes.length * across + 200), 56 + last * along] : [names + 20 + (last + 0.7) * along, 46 + nodes.length * across];
    const relations = this.selected < 0 ? null : this.order.relations(this.selected);
    /** @type {Layout} */
    const layout = { isListed, places, point, last, across, width, height, relations, written: [] };
    const parts = [...this.faults(layout), ...this.lines(layout), ...this.messages(layout), ...events.map((_, at) => this.event(layout, at))];
    const { scrollLeft, scrollTop } = this.sheet;
    fill(this.sheet, [svg("svg", { viewBox: `0 0 ${width} ${height}`, width: Math.floor(width * unit), height: Math.floor(height * unit) }, ...parts)]);
    this.sheet.scrollTo(scrollLeft, scrollTop);
  }

  /**
   * @typedef {object} Layout
   * @property {boolean} isListed
   * @property {number[]} places
   * @property {(place: number, node: number) => [number, number]} point
   * @property {number} last
   * @property {number} across
   * @property {number} width
   * @property {number} height
   * @property {import("./causality.js").CausalRelation[] | null} relations Of each event to the selected one.
   * @property {number[][]} written The left end, the right end and the height of the labels so far.
   */

  /** A label, unless it would cover another one. @param {number[][]} written @param {string} text @param {number} x @param {number} y */
  write(written, text, x, y) {
    const end = x + text.length * 6.8;
    if (written.some(([left, right, top]) => left < end && x < right && Math.abs(top - y) < 14)) return null;
    written.push([x, end + 6, y]);
    return svg("text", { x, y }, text);
  }

  /** A time as the steps have it; with a wall clock, the time since the first event. @param {number} time */
  when(time) {
    const { origin, events } = this.excerpt;
    return origin < 1e12 ? precisely(origin + time, Math.min((events.at(-1)?.time ?? 0) / 5, 2e7), 1e9) : `+${duration(time)}`;
  }

  /** A band on each node that a fault touches. @param {Layout} layout */
  faults({ isListed, places, point, last }) {
    const { faults, nodes, events } = this.excerpt;
    const place = (/** @type {number} */ time) => {
      const next = bisect(events.length, (at) => events[at].time < time);
      return next === 0 ? -0.7 : next === events.length ? last - 0.3 : (places[next - 1] + places[next]) / 2;
    };
    /** @type {number[]} */
    const starts = [];
    return faults.toSorted((a, b) => Number(b.blamed) - Number(a.blamed)).map(({ kind, nodes: names, start, end, blamed }) => {
      const title = names.length > 0 ? `${kind}: ${names.join(", ")}` : kind;
      const touched = nodes.flatMap(({ name }, node) => (names.length === 0 || names.includes(name) ? [node] : []));
      const [from, to] = [place(start), place(end ?? Infinity)];
      const bands = touched.map((node) => {
        const [[x, y], [x2, y2]] = [point(from, node), point(to, node)];
        return svg("rect", isListed ? { x: x - 13, y, width: 26, height: Math.max(y2 - y, 4), rx: 3 } : { x, y: y - 13, width: Math.max(x2 - x, 4), height: 26, rx: 3 });
      });
      const [x] = point(from, 0);
      const isNamed = !isListed && starts.every((other) => Math.abs(other - x) > 190);
      if (isNamed) starts.push(x);
      return svg("g", { class: blamed ? "band blamed" : "band" }, svg("title", {}, title), ...bands, isNamed && svg("text", { x, y: 14 }, `⚡ ${shorten(title, 28)}`));
    });
  }

  /** The nodes, and the time at a few events. @param {Layout} layout */
  lines({ isListed, places, point, last, across, height, width }) {
    const { nodes, culprit, events, timed } = this.excerpt;
    const lines = nodes.map(({ name, is_client }, node) => {
      const [[x1, y1], [x2, y2]] = [point(-0.7, node), point(last, node)];
      const label = svg("text", isListed ? { x: x1, y: 18, "text-anchor": "middle" } : { x: 8, y: y1 }, shorten(name, isListed ? Math.floor(across / 7.5) : 22));
      return svg("g", { class: `node${is_client ? " client" : ""}${name === culprit ? " culprit" : ""}` }, svg("title", {}, name), svg("line", { x1, y1, x2, y2 }), label);
    });
    let [free, before] = [0, ""];
    const times = events.flatMap(({ time }, at) => {
      const [x] = point(places[at], 0);
      if (isListed || !timed || x < free || x > width - 60 || this.when(time) === before) return [];
      [free, before] = [x + 110, this.when(time)];
      return [svg("text", { class: "time", x, y: height - 10 }, this.when(time))];
    });
    return [...lines, ...times];
  }

  /** Whether a receive is the last event of its node before a step, as an acknowledgment before a reply. @param {number | null} receive */
  leadsToStep(receive) {
    const { events, steps } = this.excerpt;
    const next = receive === null ? -1 : events.findIndex(({ node }, at) => at > receive && node === events[receive].node);
    return next >= 0 && steps.includes(next);
  }

  /** @param {Layout} layout */
  messages({ isListed, places, point, relations, written }) {
    const { messages, events, steps } = this.excerpt;
    return messages.map(({ from, to, to_node, label }) => {
      const source = events[from].node;
      const [x1, y1] = point(places[from], source);
      const [x, y] = to === null ? point(places[from] + 1, to_node - Math.sign(to_node - source) * 0.3) : point(places[to], events[to].node);
      const length = Math.hypot(x - x1, y - y1) || 1;
      const short = to === null ? 0 : steps.includes(to) ? 11 : 4;
      const [x2, y2] = [x - ((x - x1) / length) * short, y - ((y - y1) / length) * short];
      const isTold = relations ? from === this.selected || to === this.selected : steps.includes(from) || steps.includes(to ?? -1);
      const state = isTold ? " told" : relations?.[to ?? from] === "future" ? " faint" : "";
      const end = to === null ? svg("path", { class: "cross", d: `M${x - 4} ${y - 4}l8 8m0-8l-8 8` }) : arrowhead(x2, y2, x - x1, y - y1, 7);
      const isCause = !isTold && !relations && this.leadsToStep(to);
      // More losses usually follow a lost message, and a reply follows its cause, so their labels are on the left.
      const isLeft = to === null || isCause;
      const text = shorten(label, 24);
      const isNamed = isTold || isCause || (!relations && steps.length === 0);
      const name = isNamed && !isListed && text !== "" && this.write(written, text, (x1 + x) / 2 + (isLeft ? -8 - text.length * 6.8 : 8), y1 + (y - y1) * 0.5 + Math.sign(y1 - y) * 12);
      return svg("g", { class: `message${to === null ? " lost" : ""}${state}` }, svg("title", {}, to === null ? `${label} (no receipt recorded)` : label), svg("line", { x1, y1, x2, y2 }), end, name);
    });
  }

  /** @param {Layout} layout @param {number} at */
  event({ isListed, places, point, relations, across, width, written }, at) {
    const { events, messages, nodes, steps, timed } = this.excerpt;
    const { node, label, time } = events[at];
    const [x, y] = point(places[at], node);
    const numbers = steps.flatMap((event, step) => (event === at ? [step + 1] : []));
    const state = `${numbers.length > 0 ? " step" : ""} ${relations?.[at] ?? ""}`;
    const left = nodes.length * across + 8;
    const listed = isListed && svg("text", { class: "label", x: left, y }, shorten(label, Math.floor((width - left) / 6.6)), timed && svg("tspan", { dx: 8 }, this.when(time)));
    // Arrows explain themselves; a call, a return or a restart does not.
    const isLocal = messages.every(({ from, to }) => from !== at && to !== at);
    const short = shorten(label, 20);
    const named = !isListed && isLocal && this.write(written, short, Math.min(x - short.length * 3.2, width - short.length * 6.8), y + 19);
    return svg("g", { class: `event${state}`, onclick: () => this.select(at === this.selected ? -1 : at) },
      svg("title", {}, label), isListed && svg("line", { x1: x, y1: y, x2: left - 4, y2: y }),
      svg("circle", { cx: x, cy: y, r: numbers.length > 0 ? 10 : 3.2 }), numbers.length > 0 && svg("text", { class: "number", x, y }, numbers.join(",")), listed || named);
  }
}

/** @param {import("./data.js").Excerpt[]} excerpts @param {(root: Element) => void} link */
export function drawExplanations(excerpts, link) {
  excerpts.forEach((excerpt, at) => {
    const card = one(`#why-${at + 1}`);
    if (card && excerpt.events.length > 0) one(".story", card)?.append(new Diagram(card.id, excerpt, link, all(".story li", card)).element);
  });
}

/** A diagram that is drawn when the reader unfolds it. @param {string} id @param {boolean} open @param {() => HTMLElement} draw */
function foldedDiagram(id, open, draw) {
  const details = html("details", { id, class: "spacetime", open }, html("summary", {}, "Space-time diagram"));
  if (open) details.append(draw());
  else details.addEventListener("toggle", () => details.append(draw()), { once: true });
  return details;
}

/** @param {(import("./data.js").Excerpt | null)[]} excerpts @param {(root: Element) => void} link */
export function offerFaultDiagrams(excerpts, link) {
  excerpts.forEach((excerpt, at) => {
    const id = `fault-${at + 1}`;
    if (excerpt) one(`#${id}`)?.after(foldedDiagram(`${id}-diagram`, at === 0, () => new Diagram(id, excerpt, link).element));
  });
}

/** @param {import("./data.js").Trace} trace @param {import("./data.js").Data} data @param {(root: Element) => void} link @param {boolean} open */
export function traceDiagram({ id }, data, link, open) {
  const excerpt = data.traceDiagrams[id];
  const command = html("code", {}, `causet analyze INPUT --trace-id ${id} --open`);
  const absent = html("p", { class: "dim note" }, "This report has no diagram of this trace. ", command, " draws one, unless the trace has more than 20,000 events.");
  const isAsked = excerpt !== undefined && data.allTraces === 1;
  return foldedDiagram("trace-diagram", open || isAsked, () => (excerpt ? new Diagram(id, excerpt, link).element : absent));
}
