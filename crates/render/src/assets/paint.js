// Paints a history and its overview on canvases. The work depends on the pixels, not on the number of operations.

import { bisect, clamp, count, precisely, scale, shorten, ticks } from "./dom.js";
import { CHARACTER, PADDING, elide, legibleWidth, stackCallouts, textWidth } from "./labels.js";
import { FAILED, PENDING } from "./lanes.js";

/** @typedef {import("./lanes.js").Operation} Operation */
/** @typedef {import("./lanes.js").Scene} Scene */

/**
 * @typedef {object} Picture
 * @property {Scene} scene
 * @property {{from: number, to: number}} view
 * @property {Operation[]} marked The counterexample in question.
 * @property {Operation | undefined} failed
 * @property {Operation | undefined} selected
 * @property {number} key The key whose states are shown; -1: none.
 * @property {number} calloutRows The rows to reserve for callouts, even if fewer are needed.
 */

const [AXIS, ROW, TICK_GAP] = [22, 20, 110];
/** The thinnest bar that can hold text. */
const TEXT_HEIGHT = 13;
/** Lanes shrink to fit the first height while their labels stay legible, and to fit the second in any case. */
const [USUAL_HEIGHT, MOST_HEIGHT] = [560, 2400];
const MOST_CALLOUTS = 12;
const MONO = "12px ui-monospace, monospace";

/** Sizes a canvas; its unit is a pixel at the smallest font. @param {HTMLCanvasElement} canvas @param {number} height */
function prepare(canvas, height) {
  const unit = scale();
  canvas.style.height = `${height * unit}px`;
  const [width, density] = [canvas.clientWidth / unit, unit * Math.min(devicePixelRatio, 2)];
  [canvas.width, canvas.height] = [width * density, height * density];
  const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  pen.scale(density, density);
  pen.textBaseline = "middle";
  const style = getComputedStyle(canvas);
  const names = ["ink", "dim", "line", "paper", "panel", "bad", "bad-fill", "odd", "odd-fill", "path", "path-fill", "good", "good-fill", "fault", "bar"];
  const colors = Object.fromEntries(names.map((name) => [name, style.getPropertyValue(`--${name}`)]));
  return { pen, width, colors, sans: `12px ${style.fontFamily}` };
}

/** Where the parts of the picture are. @param {Scene} scene @param {number} width */
export function measures(scene, width) {
  const { keys, processes } = scene.run.columns;
  const longest = processes.reduce((most, name) => Math.max(most, name.length), 5);
  const states = AXIS + scene.faultRows * ROW;
  const top = states + (keys.some((key) => key.initial !== null) ? ROW + 10 : 4);
  const lane = Math.floor(Math.min(clamp(USUAL_HEIGHT / scene.lanes.length, TEXT_HEIGHT + 5, 34), MOST_HEIGHT / scene.lanes.length));
  return { left: Math.min(longest * (processes.length > scene.lanes.length ? 12 : 7) + 14, width / 6), states, top, lane, height: top + lane * scene.lanes.length + 6 };
}

class Painter {
  /** @param {HTMLCanvasElement} canvas @param {Picture} picture */
  constructor(canvas, picture) {
    this.picture = picture;
    this.width = canvas.clientWidth / scale();
    this.at = measures(picture.scene, this.width);
    this.density = (this.width - this.at.left) / (picture.view.to - picture.view.from);
    this.thick = clamp(TEXT_HEIGHT + 3, this.at.lane - 10, this.at.lane - 2);
    /** The operations whose bars have room for a linearization point. @type {Operation[]} */
    this.distinct = [];

    this.callouts = stackCallouts(this.neededCallouts(), this.at.left, this.width);
    this.calloutRows = Math.max(picture.calloutRows, ...this.callouts.map(({ row, lines }) => row + lines.length));
    const { pen, colors, sans } = prepare(canvas, this.at.height + (this.calloutRows && this.calloutRows * ROW + 8));
    this.pen = pen;
    this.colors = colors;
    this.sans = sans;
  }

  /** @param {number} place */
  x(place) {
    return clamp(this.at.left + (place - this.picture.view.from) * this.density, -50, this.width + 50);
  }

  /** The top of a bar. @param {Operation} operation */
  y(operation) {
    return this.at.top + operation.lane * this.at.lane + (this.at.lane - this.thick) / 2;
  }

  /** @param {string} color @param {number} x @param {number} y @param {number} width @param {number} height */
  box(color, x, y, width, height, alpha = 1) {
    Object.assign(this.pen, { fillStyle: this.colors[color], globalAlpha: alpha });
    this.pen.fillRect(x, y, width, height);
    this.pen.globalAlpha = 1;
  }

  /** The visible width between two places. @param {number} from @param {number} to */
  room(from, to) {
    return Math.min(to, this.width) - Math.max(from, this.at.left);
  }

  /** Writes as much as fits between two places. @param {string} text @param {string} color @param {number} from @param {number} to @param {number} y */
  write(text, color, from, to, y) {
    const room = this.room(from, to) - PADDING;
    if (room < Math.min(text.length, 4) * CHARACTER) return;
    Object.assign(this.pen, { fillStyle: this.colors[color], font: MONO });
    this.pen.fillText(elide(text, room), Math.max(from, this.at.left) + 5, y + 0.5, room);
  }

  /** Ticks at round times, or at events: the order axis has no times between them. */
  axisTicks() {
    const { view, scene } = this.picture;
    const even = ticks(view.from, view.to, (this.width - this.at.left) / TICK_GAP, scene.timed);
    if (scene.timed) return even;

    const range = scene.timeOf(scene.eventAt(view.to)) - scene.timeOf(scene.eventAt(view.from));
    const snapped = [...new Set(even.map(({ at }) => scene.eventAt(at)))].map((event) => ({
      at: scene.places[event],
      label: scene.run.times.length > 0 ? precisely(scene.timeOf(event), range) : count(event),
    }));
    return snapped.filter(({ at, label }, number) => at >= view.from && ((snapped[number + 1]?.at ?? Infinity) - at) * this.density > legibleWidth(label));
  }

  axis() {
    const { pen, picture: { scene } } = this;
    for (const { at, label } of this.axisTicks()) {
      this.box("line", Math.round(this.x(at)), 4, 1, this.at.height - 4, 0.55);
      Object.assign(pen, { fillStyle: this.colors.dim, font: this.sans });
      pen.fillText(label, this.x(at) + 5, AXIS / 2);
    }

    for (const { label, row, from, to } of scene.faults) {
      const [start, end, y] = [this.x(from), this.x(to), AXIS + row * ROW];
      if (end < 0 || start > this.width) continue;
      this.box("fault", start, y, Math.max(end - start, 1.5), this.at.height - y, 0.07);
      this.box("fault", start, y, Math.max(end - start, 1.5), ROW - 2, 0.13);
      this.box("fault", start, y, 1.5, ROW - 2);
      this.write(label, "fault", start, end, y + ROW / 2 - 1);
    }
  }

  /** @param {Operation} operation @param {string} color @param {boolean} isStrong */
  bar(operation, color, isStrong) {
    const { pen, thick, picture: { scene } } = this;
    const [from, y] = [this.x(operation.from), this.y(operation)];
    const length = Math.max(this.x(operation.to) - from - 1, isStrong ? 4 : 1);
    // A pending operation goes on as a line.
    const width = operation.ret < Infinity || isStrong ? length : Math.min(length, 250);
    if (width < length) this.box(color, from + width, y + thick / 2 - 0.5, length - width, 1, 0.5);
    const status = scene.run.columns.status[operation.at];
    if (width < 4) return this.box(color, from, y, width, thick, 0.6);
    pen.beginPath();
    if (operation.ret < Infinity) pen.roundRect(from + 0.5, y + 0.5, width - 1, thick - 1, 3);
    else for (const [dx, dy] of [[width - 6, 0.5], [0.5, 0.5], [0.5, thick - 0.5], [width - 6, thick - 0.5], [width, thick / 2], [width - 6, 0.5]]) pen.lineTo(from + Math.max(dx, 0.5), y + dy);
    Object.assign(pen, { fillStyle: this.colors[`${color}-fill`] ?? this.colors.panel, strokeStyle: this.colors[color], lineWidth: isStrong ? 2 : 1 });
    pen.setLineDash(status === PENDING ? [4, 3] : status === FAILED ? [1, 2] : []);
    pen.fill();
    pen.globalAlpha = isStrong ? 1 : 0.6;
    pen.stroke();
    pen.globalAlpha = 1;
    pen.setLineDash([]);
    if (width >= 10) this.distinct.push(operation);

    // A fragment such as "get…" would hide the value that a counterexample is about; a callout has the label instead.
    const text = scene.caption(operation);
    if (thick < TEXT_HEIGHT || (isStrong && this.room(from, from + width) < legibleWidth(text))) return;
    this.write(text, status === FAILED ? "dim" : "ink", from, from + width, y + thick / 2);
  }

  lanes() {
    const { scene, view } = this.picture;
    const marked = new Set(this.picture.marked);
    for (const lane of scene.lanes) {
      let at = Math.max(bisect(lane.length, (each) => lane[each].from <= view.from) - 1, 0);
      while (at < lane.length && lane[at].from <= view.to) {
        const operation = lane[at];
        if (!marked.has(operation)) this.bar(operation, ["path", "odd", "dim"][scene.run.columns.status[operation.at]], false);
        // Of those that begin in the same pixel, the last one may be long.
        const pixel = operation.from + 1 / this.density;
        at = Math.max(at + 1, lane[at + 2]?.from < pixel ? bisect(lane.length, (each) => lane[each].from < pixel) - 1 : 0);
      }
    }
  }

  /** The steps in view, with one more on each side; none if they are too dense. */
  steps() {
    const { scene, view, key } = this.picture;
    const whole = scene.run.orders[key] ?? [];
    const { state } = scene.run.columns;
    // A step of a hidden process matters only if it changes the state.
    const order = scene.focus ? whole.filter((step, at) => scene.has(step) || state[step.at] !== state[whole[at - 1]?.at]) : whole;
    const [first, last] = [view.from, view.to].map((edge) => bisect(order.length, (at) => scene.x(order[at].point) < edge));
    const start = Math.max(first - 1, 0);
    return { order, start, shown: last - first > this.width / 5 ? null : order.slice(start, last + 1) };
  }

  /** The state between the steps, and a line from each step to the next. */
  states() {
    const { pen, picture: { scene, key, selected } } = this;
    if (this.at.top - this.at.states < ROW) return;
    const { order, start, shown } = this.steps();
    const [y, { keys, state }] = [this.at.states + 3, scene.run.columns];
    const hint = key < 0 ? "select an operation" : keys[key].initial === null ? "no order is known" : !shown && "zoom in";
    if (hint || !shown) return this.write(`${hint}`, "dim", 0, this.width, y + ROW / 2);
    const stuck = scene.run.stuck(key);
    const end = stuck ? this.x(scene.has(stuck) ? stuck.to : scene.x(stuck.ret)) : this.width;
    const changes = [{ x: 0, text: start === 0 ? (scene.run.stateBefore(key, 0) ?? "") : "" }];
    for (const operation of shown) {
      if (state[operation.at] !== changes.at(-1)?.text) changes.push({ x: this.x(scene.x(operation.point)), text: state[operation.at] });
    }
    changes.forEach(({ x, text }, at) => {
      const to = changes[at + 1]?.x ?? end;
      this.box("good-fill", x, y, Math.max(to - x, 0), ROW);
      this.box("good", x, y, 1.5, ROW);
      this.write(text, "ink", x, to, y + ROW / 2);
    });
    if (stuck) {
      this.box("bad", end - 1, y, 2, (scene.has(stuck) ? this.y(stuck) : this.at.height) - y);
      this.write("no order gets past here", "bad", end, this.width, y + ROW / 2);
    }
    if (selected && order.includes(selected)) this.box("good", this.x(scene.x(selected.point)), y, 1.5, this.y(selected) - y);
    pen.beginPath();
    for (const operation of shown) if (scene.has(operation) && scene.x(operation.point) <= operation.to) pen.lineTo(this.x(scene.x(operation.point)), this.y(operation));
    Object.assign(pen, { strokeStyle: this.colors.good, lineWidth: 1, globalAlpha: 0.4 });
    pen.stroke();
    pen.globalAlpha = 1;
  }

  /** The linearization points of all keys. Linearizability is local, so the orders of the keys combine into a valid one. */
  points() {
    const { pen, picture: { scene } } = this;
    Object.assign(pen, { fillStyle: this.colors.good, strokeStyle: this.colors.paper, lineWidth: 1 });
    for (const operation of new Set([...this.distinct, ...(this.steps().shown ?? [])])) {
      if (!scene.has(operation) || Number.isNaN(operation.point) || scene.x(operation.point) > operation.to) continue;
      pen.beginPath();
      pen.arc(this.x(scene.x(operation.point)), this.y(operation), Math.min(3.5, this.thick / 2), 0, 7);
      pen.fill();
      pen.stroke();
    }
  }

  /** The counterexample and the selection. */
  marks() {
    const { pen, picture: { marked, selected } } = this;
    for (const operation of marked) this.bar(operation, "bad", true);
    if (!selected) return;

    const [from, to] = [this.x(selected.from), this.x(selected.to)];
    Object.assign(pen, { strokeStyle: this.colors.ink, lineWidth: 2 });
    pen.beginPath();
    pen.roundRect(from - 2, this.y(selected) - 2, Math.max(to - from, 5) + 3, this.thick + 4, 5);
    pen.stroke();
  }

  /** Callouts for the selection and the counterexample, where a bar can't hold its whole label. Operations near the violation have priority. */
  neededCallouts() {
    const { scene, marked, failed, selected } = this.picture;
    const { processes, process } = scene.run.columns;
    const distance = (/** @type {Operation} */ { from }) => Math.abs(from - (failed?.from ?? 0));
    const candidates = new Set([failed, selected, ...marked.toSorted((a, b) => distance(a) - distance(b))]);

    return [...candidates].flatMap((operation) => {
      if (!operation) return [];
      const [from, to, label] = [this.x(operation.from), this.x(operation.to), scene.caption(operation)];
      const fits = this.thick >= TEXT_HEIGHT && this.room(from, to - 1) - PADDING >= textWidth(label);
      if (fits || this.room(from, to) < 0) return [];

      return {
        text: `${label} (process ${shorten(processes[process[operation.at]], 20)})`,
        color: marked.includes(operation) ? "bad" : "ink",
        x: Math.round(Math.max(from, this.at.left) + Math.min(this.room(from, to) / 2, PADDING)),
        y: this.y(operation) + this.thick,
      };
    }).slice(0, MOST_CALLOUTS);
  }

  /** Callouts are bare text outside the lanes, because any box in a lane reads as an operation. */
  annotate() {
    const { pen, callouts } = this;
    const top = (/** @type {number} */ row) => this.at.height + 4 + row * ROW;
    for (const { color, x, y, row } of callouts) this.box(color, x, y, 1, top(row) + 2 - y);

    // The halo interrupts a leader line that has to cross text at the right edge.
    pen.save();
    Object.assign(pen, { font: MONO, strokeStyle: this.colors.paper, lineWidth: 7, lineJoin: "round" });
    for (const { color, lines, from, row } of callouts) {
      pen.fillStyle = this.colors[color];
      lines.forEach((line, at) => {
        const [x, y] = [from + PADDING / 2, top(row + at) + ROW / 2];
        pen.strokeText(line, x, y, textWidth(line));
        pen.fillText(line, x, y, textWidth(line));
      });
    }
    pen.restore();
  }

  names() {
    const { pen, at, picture: { scene, view } } = this;
    const { processes, process } = scene.run.columns;
    this.box("paper", 0, 0, at.left, at.height);
    Object.assign(pen, { fillStyle: this.colors.dim, font: this.sans });
    if (at.top - at.states > ROW) pen.fillText("state", 6, at.states + 3 + ROW / 2);
    scene.lanes.forEach((_, lane) => {
      // A lane passes from one process to the next.
      const [first, last] = [view.from, view.to].map((edge) => processes[process[scene.nearest(lane, edge)?.at ?? 0]]);
      if (at.lane >= 12) pen.fillText(shorten(first === last ? first : `${first}…${last}`, Math.floor(at.left / 7) - 1), 6, at.top + (lane + 0.5) * at.lane);
    });
  }
}

/** Returns the number of rows reserved for callouts. @param {HTMLCanvasElement} canvas @param {Picture} picture */
export function paint(canvas, picture) {
  const painter = new Painter(canvas, picture);
  painter.axis();
  painter.states();
  painter.annotate();
  painter.lanes();
  painter.marks();
  painter.points();
  painter.names();
  return painter.calloutRows;
}

/** The whole scene: calls by outcome, faults, and all counterexamples. @param {HTMLCanvasElement} canvas @param {Scene} scene */
export function paintOverview(canvas, scene) {
  const HEIGHT = 34;
  const { pen, width, colors } = prepare(canvas, HEIGHT);
  const x = (/** @type {number} */ place) => ((place - scene.start) / (scene.end - scene.start)) * width;
  Object.assign(pen, { fillStyle: colors.fault, globalAlpha: 0.2 });
  for (const { from, to } of scene.faults) pen.fillRect(x(from), 0, Math.max(x(to) - x(from), 1), HEIGHT);
  pen.globalAlpha = 1;
  const color = (/** @type {number} */ status) => colors[["bar", "odd", "dim"][status]];
  const isSparse = scene.operations.length < width / 2;
  const lane = (HEIGHT - 8) / scene.lanes.length;
  const draw = (/** @type {Operation} */ { from, to, lane: row }) => pen.fillRect(x(from), 4 + row * lane, Math.max(x(to) - x(from) - 1, 1), Math.max(lane - 1, 1));
  // Many operations are counted in bins.
  const bins = Array.from({ length: Math.ceil(width / 4) }, () => [0, 0, 0]);
  for (const operation of scene.operations) {
    const status = scene.run.columns.status[operation.at];
    if (isSparse) {
      pen.fillStyle = color(status);
      draw(operation);
    } else bins[clamp(Math.floor(x(operation.from) / 4), 0, bins.length - 1)][status]++;
  }
  const most = Math.max(...bins.map(([a, b, c]) => a + b + c));
  bins.forEach((bin, at) => {
    let y = HEIGHT;
    bin.forEach((number, status) => {
      const high = number && Math.max((number / most) * (HEIGHT - 10), 1);
      pen.fillStyle = color(status);
      pen.fillRect(at * 4, (y -= high), 3, high);
    });
  });
  pen.fillStyle = colors.bad;
  for (const index of scene.run.columns.marks.flatMap((mark) => mark.operations)) {
    const operation = scene.run.byIndex.get(index);
    if (!operation || !scene.has(operation)) continue;
    if (isSparse) draw(operation);
    else pen.fillRect(x(operation.from) - 1, 0, 2, HEIGHT);
  }
}
