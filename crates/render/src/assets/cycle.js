// The transactions of a counterexample as a graph, drawn from the markup of its argument. Each case has its own cycle.

import { all, arrowhead, fill, html, onKeys, onWidth, one, scale, svg } from "./dom.js";

/** What an edge from one transaction to another says. @type {Record<string, string>} */
const MEANINGS = {
  ww: "overwrote a write", wr: "read a write", rw: "overwrote what was read", seen: "must have written later",
  session: "came later in the session", realtime: "was called after the return",
};

/** The keys that a step or a part of a transaction names. @param {string} text */
const keysIn = (text) => [...text.matchAll(/(?:read|write|wrote) (\S+) =|append(?:ed)? .+? to ([^\s,]+)/g)].map((match) => match[1] ?? match[2]);

/** `T1 (process 3): read x = 1, write y = 2` as a box. @param {HTMLElement} item */
function transactionBox(item) {
  const [, name = "", about = "", rest = item.textContent] = /^([A-Z]\d*)(?: \((.*?)\))?: (.*)$/s.exec(item.textContent) ?? [];
  const parts = rest.split(/, (?=read |write |append |delete |\d+ more steps$)/).map((text) => html("li", {}, text));
  return html("div", { class: "transaction" }, html("p", {}, html("b", {}, name), " ", about), html("ul", {}, ...parts));
}

/** A line between two boxes; `bend` moves its middle to its left. @param {DOMRect} a @param {DOMRect} b @param {number} bend */
function route(a, b, bend) {
  const [from, to] = [a, b].map((box) => ({ x: box.x + box.width / 2, y: box.y + box.height / 2 }));
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const via = { x: (from.x + to.x) / 2 + ((to.y - from.y) / length) * bend, y: (from.y + to.y) / 2 - ((to.x - from.x) / length) * bend };
  /** Where the way from a center to the middle leaves its box. @param {DOMRect} box @param {{x: number, y: number}} center */
  const rim = (box, { x, y }) => {
    const share = Math.min((box.width / 2 + 3) / Math.abs(via.x - x), (box.height / 2 + 3) / Math.abs(via.y - y));
    return { x: x + (via.x - x) * share, y: y + (via.y - y) * share };
  };
  const [start, end] = [rim(a, from), rim(b, to)];
  const middle = { x: (start.x + end.x) / 2 + ((to.y - from.y) / length) * bend * 0.4, y: (start.y + end.y) / 2 - ((to.x - from.x) / length) * bend * 0.4 };
  return { start, end, middle };
}

class Cycle {
  drawing = svg("svg", { "aria-hidden": "true" });
  ring = html("div", { class: "ring" });
  legend = html("figcaption", { class: "dim" });
  /** @type {HTMLElement[]} */
  steps = [];

  /** @param {HTMLElement} argument */
  constructor(argument) {
    this.argument = argument;
    this.boxes = new Map(all(".cast li", argument).map((item) => [item.dataset.from, transactionBox(item)]));
    one(".cast", argument)?.replaceWith(html("figure", {}, this.ring, this.legend));
    argument.classList.add("drawn");
    const steps = all(".steps li[data-to]", argument);
    for (const step of steps) {
      step.tabIndex = 0;
      step.onfocus = step.onpointerenter = () => this.point(step);
      step.onblur = step.onpointerleave = () => this.point(null);
      step.onkeydown = onKeys({ ArrowDown: () => steps[steps.indexOf(step) + 1]?.focus(), ArrowUp: () => steps[steps.indexOf(step) - 1]?.focus() });
    }
    for (const summary of all(".case summary", argument)) {
      summary.onfocus = summary.onpointerenter = () => this.choose(one("li[data-to]", summary.parentElement ?? summary)?.parentElement);
    }
    this.choose(steps[0]?.parentElement ?? argument);
    onWidth(this.ring, () => this.draw());
  }

  /** Shows the steps of one case: their transactions go clockwise around two columns. @param {HTMLElement | null | undefined} list */
  choose(list) {
    if (!list || list.classList.contains("chosen")) return;
    one(".chosen", this.argument)?.classList.remove("chosen");
    list.classList.add("chosen");
    this.steps = all(":scope > li[data-to]", list).filter(({ dataset }) => this.boxes.has(dataset.from) && this.boxes.has(dataset.to));
    const ids = [...new Set(this.steps.flatMap(({ dataset }) => [dataset.from, dataset.to]))];
    const rows = Math.ceil(ids.length / 2);
    for (const [id, box] of this.boxes) {
      const at = ids.indexOf(id);
      const isBottom = ids.length % 2 === 1 && at === rows;
      const [row, column] = at === 0 ? [1, 1] : at <= rows ? [at, 2] : [ids.length + 1 - at, 1];
      box.style.gridArea = at < 0 ? (ids.length > 0 ? "auto / 1 / auto / 3" : "") : isBottom ? `${row} / 1 / auto / 3` : `${row} / ${column}`;
      box.classList.toggle("aside", at < 0 && ids.length > 0);
    }
    for (const part of all("li", this.ring)) part.classList.remove("involved");
    fill(this.ring, [...this.boxes.values(), this.drawing]);
    for (const part of this.steps.flatMap((step) => this.partsOf(step))) part.classList.add("involved");
    const kinds = [...new Set(this.steps.map(({ dataset }) => dataset.kind ?? ""))].filter((kind) => Object.hasOwn(MEANINGS, kind));
    fill(this.legend, kinds.map((kind) => html("span", {}, html("b", { class: `edge ${kind}` }, kind), ` ${MEANINGS[kind]}`)));
    this.draw();
  }

  /** The key that a step is about, if one of its transactions names it. @param {HTMLElement} step */
  keyOf(step) {
    const names = (/** @type {string | undefined} */ id) => all("li", this.boxes.get(id)).flatMap((part) => keysIn(part.textContent));
    return keysIn(step.textContent).find((key) => names(step.dataset.from).includes(key) || names(step.dataset.to).includes(key));
  }

  /** The parts of two transactions that a step is about. @param {HTMLElement} step */
  partsOf(step) {
    const key = this.keyOf(step) ?? "";
    return [step.dataset.from, step.dataset.to].flatMap((id) => all("li", this.boxes.get(id))).filter((part) => keysIn(part.textContent).includes(key));
  }

  draw() {
    const frame = this.ring.getBoundingClientRect();
    if (frame.width === 0) return;
    const rectangle = (/** @type {string | undefined} */ id) => {
      const { x, y, width, height } = this.boxes.get(id)?.getBoundingClientRect() ?? frame;
      return new DOMRect(x - frame.x, y - frame.y, width, height);
    };
    const unit = scale();
    fill(this.drawing, this.steps.map((step) => {
      const { from, to, kind = "" } = step.dataset;
      const hasReverse = this.steps.some(({ dataset }) => dataset.from === to && dataset.to === from);
      const { start, end, middle } = route(rectangle(from), rectangle(to), hasReverse ? 26 * unit : 0);
      const isEdge = Object.hasOwn(MEANINGS, kind);
      const key = this.keyOf(step);
      const label = isEdge && key && key.length <= 6 ? `${kind} ${key}` : kind;
      const [x, y, width] = [(start.x + end.x) / 4 + middle.x / 2, (start.y + end.y) / 4 + middle.y / 2, (label.length * 7.4 + 10) * unit];
      return svg("g", { class: `link ${isEdge ? kind : "other"}`, onpointerenter: () => this.point(step), onpointerleave: () => this.point(null) },
        svg("path", { d: `M${start.x} ${start.y}Q${middle.x} ${middle.y} ${end.x} ${end.y}` }),
        isEdge && arrowhead(end.x, end.y, end.x - middle.x, end.y - middle.y, 10 * unit),
        svg("rect", { x: x - width / 2, y: y - 10 * unit, width, height: 20 * unit, rx: 5 }), svg("text", { x, y }, label));
    }));
  }

  /** Marks a step, its edge, and the parts of the transactions that it is about. @param {HTMLElement | null} step */
  point(step) {
    for (const element of all(".lit", this.argument)) element.classList.remove("lit");
    if (!step) return;
    this.choose(step.parentElement);
    for (const element of [step, this.drawing.children[this.steps.indexOf(step)], ...this.partsOf(step)]) element?.classList.add("lit");
  }
}

export function drawCycles() {
  for (const argument of all(".argument")) if (one(".cast", argument)) new Cycle(argument);
}
