// Elements, numbers and gestures, for all views. Text only ever enters the page as text nodes and attribute values.
//
// The modules of this folder are joined into one script (see html/frame.rs): an import takes one line, and names at the top
// level are unique among all of them.

/** @typedef {Node | string | false | null | undefined} Child */
/** @typedef {Record<string, string | number | boolean | undefined | ((event: any) => void)>} Attributes */

/** @template {Element} E @param {E} element @param {Attributes} attributes @param {Child[]} children */
function build(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : `${value}`);
  }
  for (const child of children) if (child) element.append(child);
  return element;
}

/** @template {keyof HTMLElementTagNameMap} T @param {T} tag @param {Attributes} attributes @param {Child[]} children */
export const html = (tag, attributes = {}, ...children) => build(document.createElement(tag), attributes, children);

/** @template {keyof SVGElementTagNameMap} T @param {T} tag @param {Attributes} attributes @param {Child[]} children */
export const svg = (tag, attributes = {}, ...children) =>
  build(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

/** @param {Element} element @param {Child[]} children */
export function fill(element, children) {
  element.replaceChildren();
  build(element, {}, children);
}

/** @param {string} selector @param {ParentNode} root */
export const all = (selector, root = document) => /** @type {HTMLElement[]} */ ([...root.querySelectorAll(selector)]);

/** @param {string} selector @param {ParentNode} root @returns {HTMLElement | null} */
export const one = (selector, root = document) => root.querySelector(selector);

/** @param {string} label @param {() => void} onclick @param {string} [title] */
export const button = (label, onclick, title) =>
  html("button", { type: "button", onclick, title, "aria-label": label.length === 1 ? title : undefined }, label);

/** @param {string} label @param {(pressed: boolean) => void} change */
export function toggle(label, change) {
  const element = button(label, () => {
    element.ariaPressed = `${element.ariaPressed !== "true"}`;
    change(element.ariaPressed === "true");
  });
  element.ariaPressed = "false";
  return element;
}

/** @param {string} label @param {string[]} options @param {(index: number) => void} change */
export function menu(label, options, change) {
  const element = html("select", { "aria-label": label, onchange: () => change(element.selectedIndex) });
  fill(element, options.map((text) => html("option", {}, shorten(text, 80))));
  return element;
}

/** Keys and values as a list. @param {[string, Child][]} pairs */
export const facts = (pairs) =>
  html("dl", { class: "pairs" }, ...pairs.filter(([, value]) => value || value === "").flatMap(([key, value]) => [html("dt", {}, key), html("dd", {}, value)]));

/** @param {number} value @param {number} least @param {number} most */
export const clamp = (value, least, most) => Math.max(least, Math.min(most, value));

/** The number of leading items that pass a test. @param {number} length @param {(at: number) => boolean} passes */
export function bisect(length, passes) {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** @param {string} text @param {number} most */
export const shorten = (text, most) => (text.length <= most ? text : `${text.slice(0, Math.max(most - 1, 0))}…`);

/** A regular expression for exactly a text. @param {string} text */
export const literally = (text) => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");

/** @param {number} number */
export const count = (number) => number.toLocaleString("en-US");

/** @param {number} number @param {string} noun */
export const counted = (number, noun) => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;

/** @type {Record<string, number>} */
export const UNITS = { h: 3.6e12, min: 6e10, s: 1e9, ms: 1e6, µs: 1e3, us: 1e3, ns: 1 };

/** Three digits, as in the other reports. @param {number} nanos @returns {string} */
export function duration(nanos) {
  if (nanos < 0) return `−${duration(-nanos)}`;
  const unit = Object.keys(UNITS).find((name) => nanos / UNITS[name] >= 0.9995) ?? "ns";
  const value = nanos / UNITS[unit];
  return `${value.toFixed(unit === "ns" || value >= 99.95 ? 0 : value < 9.995 ? 2 : 1)} ${unit}`;
}

/** A time with enough digits to tell twenty parts of a range apart, in the unit that suits `size`. @param {number} nanos @param {number} range */
export function precisely(nanos, range, size = nanos) {
  const unit = ["s", "ms", "µs"].find((name) => size >= UNITS[name]) ?? "ns";
  return `${(nanos / UNITS[unit]).toFixed(clamp(Math.ceil(Math.log10((UNITS[unit] * 20) / Math.max(range, 20)) - 1e-9), 0, 9))} ${unit}`;
}

/** Round places on an axis, with labels that tell them apart. @param {number} from @param {number} to @param {number} most @param {boolean} timed */
export function ticks(from, to, most, timed) {
  const rough = Math.max((to - from) / Math.max(most, 1), 1);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((factor) => power * factor >= rough) ?? 10);
  const first = Math.ceil(Math.max(from, 0) / step);
  const places = Array.from({ length: clamp(Math.floor(to / step) - first + 1, 0, 100) }, (_, at) => (first + at) * step);
  return places.map((at) => ({ at, label: timed ? precisely(at, step * 20, to) : count(at) }));
}

/** A time on the clock of the input: since the start of a run, or the time of day. @param {number} nanos */
export const moment = (nanos) =>
  nanos > 3e16 ? `${new Date(nanos / 1e6).toISOString().slice(11, 23)} UTC` : nanos < 1e6 ? duration(nanos) : `${(nanos / 1e9).toFixed(6)} s`;

/** Pixels of the root font, which grows with the window, relative to the smallest one. */
export const scale = () => parseFloat(getComputedStyle(document.documentElement).fontSize) / 15;

/** Draws when an element gets a width, and whenever that changes. @param {Element} element @param {(width: number) => void} draw */
export function onWidth(element, draw) {
  let known = 0;
  const observer = new ResizeObserver(() => {
    const width = element.clientWidth;
    if (!element.isConnected) observer.disconnect();
    // Drawing changes sizes, which an observer must not do.
    else if (width > 0 && width !== known) requestAnimationFrame(() => draw(width));
    known = width;
  });
  observer.observe(element);
}

/** Handles keys without modifiers. @param {Record<string, () => void>} actions */
export const onKeys = (actions) => (/** @type {KeyboardEvent} */ event) => {
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || !Object.hasOwn(actions, event.key)) return;
  event.preventDefault();
  actions[event.key]();
};

/** An arrowhead at a point. @param {number} x @param {number} y @param {number} dx @param {number} dy @param {number} size */
export const arrowhead = (x, y, dx, dy, size) =>
  svg("path", { class: "head", d: `M0 0l${-size} ${size * 0.42}v${-size * 0.84}z`, transform: `translate(${x} ${y}) rotate(${(Math.atan2(dy, dx) * 180) / Math.PI})` });

/** The visible part of an axis. */
export class Viewport {
  from = 0;
  to = 1;
  least = 0;
  most = 1;

  /** @param {() => void} changed */
  constructor(changed) {
    this.changed = changed;
  }

  /** @param {number} least @param {number} most */
  reset(least, most) {
    [this.least, this.most] = [least, Math.max(most, least + 1)];
    this.whole();
  }

  whole() {
    this.show(this.least, this.most);
  }

  /** @param {number} from @param {number} to */
  show(from, to) {
    const width = Math.min(Math.max(to - from, 2), this.most - this.least);
    this.from = clamp((from + to - width) / 2, this.least, this.most - width);
    this.to = this.from + width;
    this.changed();
  }

  /** The visible part as the address has it. */
  range() {
    return `${+this.from.toFixed(2)}_${+this.to.toFixed(2)}`;
  }

  /** Ignores a text that is no range. @param {string | null} range */
  showRange(range) {
    const [from, to] = (range ?? "").split("_").map(parseFloat);
    if (Number.isFinite(from) && Number.isFinite(to)) this.show(from, to);
  }

  /** @param {number} factor @param {number} around From 0 to 1. */
  zoom(factor, around = 0.5) {
    const width = this.to - this.from;
    const [fixed, wanted] = [this.from + width * around, Math.max(width / factor, 2)];
    this.show(fixed - wanted * around, fixed + wanted * (1 - around));
  }

  /** @param {number} share */
  pan(share) {
    const shift = (this.to - this.from) * share;
    this.show(this.from + shift, this.to + shift);
  }

  buttons() {
    const parts = [button("−", () => this.zoom(0.5), "Zoom out"), button("+", () => this.zoom(2), "Zoom in"), button("Whole", () => this.whole())];
    return html("span", { class: "group" }, ...parts);
  }

  /**
   * Dragging pans; two fingers and the wheel with Ctrl zoom. The wheel alone scrolls the page.
   * @param {HTMLElement} element @param {() => {left: number, width: number}} track Where the axis is in the window.
   */
  follow(element, track) {
    /** @type {Map<number, number>} */
    const pointers = new Map();
    let dragged = 0;
    const share = (/** @type {number} */ x) => clamp((x - track().left) / track().width, 0, 1);
    element.addEventListener("wheel", (event) => {
      const isAcross = Math.abs(event.deltaX) > Math.abs(event.deltaY);
      if (event.ctrlKey || event.metaKey) this.zoom(Math.exp(-clamp(event.deltaY, -50, 50) / 100), share(event.clientX));
      else if (isAcross) this.pan(event.deltaX / track().width);
      else return;
      event.preventDefault();
    }, { passive: false });
    element.addEventListener("pointerdown", (event) => {
      dragged = 0;
      if (event.button === 0 && event.clientX >= track().left && !(event.target instanceof Element && event.target.closest(".detail"))) pointers.set(event.pointerId, event.clientX);
    });
    element.addEventListener("pointermove", (event) => {
      const before = pointers.get(event.pointerId);
      if (before === undefined) return;
      const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
      pointers.set(event.pointerId, event.clientX);
      dragged += Math.abs(event.clientX - before);
      if (other === undefined) this.pan((before - event.clientX) / track().width);
      else this.zoom((Math.abs(event.clientX - other) + 20) / (Math.abs(before - other) + 20), share(other));
    });
    for (const name of /** @type {const} */ (["pointerup", "pointercancel", "pointerleave"])) {
      element.addEventListener(name, (event) => pointers.delete(event.pointerId));
    }
    // The end of a drag is no click.
    element.addEventListener("click", (event) => dragged > 4 && event.detail > 0 && event.stopImmediatePropagation(), true);
  }
}
