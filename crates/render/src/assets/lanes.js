// The geometry of a history: its operations in lanes, on an axis of order or of time, and where each takes effect.

import { bisect, clamp } from "./dom.js";
import { legibleWidth } from "./labels.js";

export const [RETURNED, PENDING, FAILED] = [0, 1, 2];

/** With more processes, one that has ended leaves its lane to the next: a client that times out often gets a new name. */
const OWN_LANES = 8;
const MOST_LANES = 300;
/** A pending operation keeps its lane until it takes effect, if that is within this many calls and returns. */
const PATIENCE = 60;
/** Pixels per unit of the order axis at the zoom where every label is legible. Calls and returns are at least one unit apart. */
export const LEGIBLE_ZOOM = 12;

/**
 * @typedef {object} Operation
 * @property {number} at Its row in the columns.
 * @property {number} index Its index in the history.
 * @property {number} key
 * @property {number} call
 * @property {number} ret Infinity without a return.
 * @property {number} line
 * @property {number} point The rank at which it takes effect in the linearization; NaN if it has no place there.
 * @property {number} lane With `from` and `to`: its place in the latest scene that has it.
 * @property {number} from
 * @property {number} to
 */

/** A history, decoded. */
export class Run {
  /** @param {import("./data.js").Columns} columns */
  constructor(columns) {
    this.columns = columns;
    let [index, call, line, time, latest] = [0, 0, 0, 0, 0];
    /** @type {Operation[]} */
    this.operations = columns.call.map((step, at) => {
      index += columns.index[at];
      call += step;
      line += columns.line[at];
      const ret = columns.length[at] < 0 ? Infinity : call + columns.length[at];
      return { at, index, key: columns.key[at], call, ret, line, point: NaN, lane: 0, from: NaN, to: NaN };
    });
    /** Some recorders keep only the order within each process. */
    this.isUnordered = call === 0 && this.operations.length > 1 && this.operations.every(({ ret }) => ret === 0 || ret === Infinity);
    if (this.isUnordered) {
      const counts = columns.processes.map(() => 0);
      for (const operation of this.operations) {
        operation.call = counts[columns.process[operation.at]]++;
        operation.ret += operation.call + 1;
      }
      this.operations.sort((a, b) => a.call - b.call);
    }
    this.byIndex = new Map(this.operations.map((operation) => [operation.index, operation]));
    /** The indices of the operations at which counterexamples fail. */
    this.violating = new Set(columns.marks.map(({ failed }) => failed));
    this.times = columns.times.some(Boolean) ? columns.times.map((step) => (time += step)) : [];
    // Small times count from the start of the run.
    const base = columns.origin > 0 && columns.origin < 1e12 ? columns.origin : 0;
    /** Clocks may disagree with the order, but an axis can't run backwards. */
    this.rising = this.times.map((each) => base + (latest = Math.max(latest, each)));
    this.last = this.operations.reduce((last, { call, ret }) => Math.max(last, ret < Infinity ? ret : call), 0);
    /** For each key, its operations in the order of the linearization. @type {Operation[][]} */
    this.orders = columns.keys.map(() => []);
    for (const operation of this.operations) if (columns.step[operation.at] >= 0) this.orders[operation.key].push(operation);
    this.orders.forEach((order, key) => {
      order.sort((a, b) => columns.step[a.at] - columns.step[b.at]);
      spread(order, Math.min(this.stuck(key)?.ret ?? Infinity, this.last + 1));
    });
  }

  /** The operation whose return no order of a key passes. @param {number} key */
  stuck(key) {
    return this.byIndex.get(this.columns.keys[key].stuck ?? -1);
  }

  /** The state before the step at a place in the order of a key; null if the step before it is omitted. @param {number} key @param {number} place */
  stateBefore(key, place) {
    const { step, state, keys } = this.columns;
    const [before, own] = [this.orders[key][place - 1], this.orders[key][place]];
    if (!before) return !own || step[own.at] === 0 ? keys[key].initial : null;
    return !own || step[own.at] === step[before.at] + 1 ? state[before.at] : null;
  }
}

/** Gives the steps of an order rising points, each between its call and its return. @param {Operation[]} order @param {number} end */
function spread(order, end) {
  /** The latest point of each step, and how many steps from it on have the same. */
  const [latest, sharing] = [new Float64Array(order.length), new Float64Array(order.length)];
  for (let at = order.length - 1; at >= 0; at--) {
    latest[at] = Math.min(order[at].ret, latest[at + 1] ?? end);
    sharing[at] = latest[at] === latest[at + 1] ? sharing[at + 1] + 1 : 1;
  }
  let point = 0;
  order.forEach((operation, at) => {
    point = Math.max(point, operation.call);
    point += Math.max(latest[at] - point, 0) / (sharing[at] + 1);
    operation.point = point;
  });
}

/** The operations of one key or of all, and of some processes or of all, placed. */
export class Scene {
  /** @param {Run} run @param {number} key -1: all. @param {boolean} timed @param {Set<number>} [focus] The only processes to show. */
  constructor(run, key, timed, focus) {
    this.run = run;
    this.key = key;
    this.timed = timed;
    this.focus = focus;
    const isWhole = key < 0 && !focus;
    this.operations = isWhole ? run.operations : run.operations.filter((operation) => this.has(operation));
    /** The ranks of their calls and returns; null if no rank is skipped. */
    this.ranks = isWhole ? null : Float64Array.from(new Set(this.operations.flatMap(({ call, ret }) => (ret < Infinity ? [call, ret] : [call])))).sort();
    const [first, last] = this.ranks ? [this.ranks[0], this.ranks[this.ranks.length - 1]] : [0, run.last];
    this.lanes = this.pack();
    /** The place of each event (a call or a return) on the order axis, and then the end of the axis. */
    this.places = this.stretch(this.event(last) + 1);

    const margin = timed ? Math.max((this.x(last) - this.x(first)) / 50, 0.5) : 0.5;
    this.start = this.x(first) - margin;
    this.end = this.x(timed ? last : last + 1) + margin * 2;
    for (const lane of this.lanes) {
      lane.forEach((operation, at) => {
        const end = this.barEnd(operation, lane[at + 1]);
        operation.from = this.x(operation.call);
        operation.to = end < Infinity ? this.x(end) : this.end;
        // An instantaneous operation extends halfway to the next event.
        if (end === operation.call && !timed) operation.to = (operation.from + this.places[this.event(end) + 1]) / 2;
      });
    }

    /** Faults, each in the first of a few rows that is free. */
    const ends = [-Infinity, -Infinity, -Infinity, -Infinity];
    this.faults = run.columns.faults.toSorted((a, b) => a.from - b.from).map(({ kind, nodes, from, to }) => {
      const row = Math.max(ends.findIndex((end) => end <= from), 0);
      ends[row] = Math.max(ends[row], to);
      const label = nodes.length > 0 ? `${kind} of ${nodes.join(", ")}` : kind;
      return { label, row, from: from < first ? this.start : this.x(from), to: to > last ? this.end : this.x(to) };
    });
    this.faultRows = ends.filter((end) => end > -Infinity).length;
  }

  /** @param {Operation} operation */
  has({ key, at }) {
    return (this.key < 0 || key === this.key) && (this.focus?.has(this.run.columns.process[at]) ?? true);
  }

  /** The label of an operation. @param {Operation} operation */
  caption({ at, key, index }) {
    const { columns: { keys, label }, violating } = this.run;
    const prefix = this.key < 0 && keys.length > 1 ? `${keys[key].name}: ` : "";
    return `${prefix}${label[at]}${violating.has(index) ? " ✗" : ""}`;
  }

  /** The rank at which a bar ends: a pending operation lasts until the next in its lane. @param {Operation} operation @param {Operation | undefined} next */
  barEnd({ ret }, next) {
    return ret < Infinity ? ret : (next?.call ?? Infinity);
  }

  /**
   * Places each event as far left as the labels of the bars that end there allow, as Porcupine does. With even spacing, the shortest
   * operation would dictate the zoom.
   * @param {number} events
   */
  stretch(events) {
    const bars = this.lanes.flatMap((lane) => lane.map((operation, at) => {
      const end = this.barEnd(operation, lane[at + 1]);
      const [from, to] = [this.event(operation.call), end < Infinity ? this.event(end) : events];
      const width = legibleWidth(this.caption(operation)) / LEGIBLE_ZOOM + 0.5;
      return to > from ? { from, to, width } : { from, to: from + 1, width: 2 * width };
    }));
    bars.sort((a, b) => a.to - b.to);

    const places = new Float64Array(events + 1);
    for (let event = 1, at = 0; event <= events; event++) {
      places[event] = places[event - 1] + 1;
      for (; bars[at]?.to === event; at++) places[event] = Math.max(places[event], places[bars[at].from] + bars[at].width);
    }
    return places;
  }

  /** The number of the last event at or before a rank. @param {number} rank */
  event(rank) {
    const { ranks, run } = this;
    return Math.max(ranks ? bisect(ranks.length, (at) => ranks[at] <= rank) - 1 : Math.min(Math.floor(rank), run.last), 0);
  }

  /** The number of the last event at or before a place on the order axis. @param {number} x */
  eventAt(x) {
    return Math.max(bisect(this.places.length - 1, (at) => this.places[at] <= x) - 1, 0);
  }

  /** The place of a rank, which may have a fraction. @param {number} rank */
  x(rank) {
    const { ranks, places, run: { rising } } = this;
    if (this.timed) {
      const at = clamp(Math.floor(rank), 0, rising.length - 1);
      return rising[at] + ((rising[at + 1] ?? rising[at]) - rising[at]) * Math.max(rank - at, 0);
    }

    const at = this.event(rank);
    const share = ranks ? (rank - ranks[at]) / ((ranks[at + 1] ?? ranks[at] + 1) - ranks[at]) : rank - at;
    return places[at] + (places[at + 1] - places[at]) * clamp(share, 0, 1);
  }

  /** @param {number} event */
  timeOf(event) {
    return this.run.rising[this.ranks ? this.ranks[event] : event];
  }

  pack() {
    const { process } = this.run.columns;
    const finals = new Map(this.operations.map((operation) => [process[operation.at], operation]));
    /** @type {{owner: number, busy: number, isLeft: boolean, operations: Operation[]}[]} */
    const lanes = [];
    for (const operation of this.operations) {
      const owner = process[operation.at];
      let lane = lanes.find((each) => each.owner === owner && each.busy <= operation.call);
      if (!lane && finals.size > OWN_LANES) lane = lanes.find((each) => each.isLeft && each.busy + 2 < operation.call);
      if (!lane && lanes.length >= MOST_LANES) lane = lanes.reduce((a, b) => (a.busy <= b.busy ? a : b));
      if (!lane) lanes.push((lane = { owner, busy: 0, isLeft: false, operations: [] }));
      lane.owner = owner;
      lane.busy = operation.ret < Infinity ? operation.ret : operation.point < operation.call + PATIENCE ? operation.point : operation.call;
      lane.isLeft = finals.get(owner) === operation;
      lane.operations.push(operation);
    }
    const name = (/** @type {Operation[]} */ [first]) => this.run.columns.processes[process[first.at]];
    const { compare } = new Intl.Collator("en", { numeric: true });
    const sorted = lanes.map((lane) => lane.operations).sort((a, b) => compare(name(a), name(b)));
    sorted.forEach((lane, at) => lane.forEach((operation) => (operation.lane = at)));
    return sorted;
  }

  /** The operation of a lane that is nearest to a place. @param {number} number @param {number} x */
  nearest(number, x) {
    const lane = this.lanes[number];
    if (!lane) return undefined;
    const next = bisect(lane.length, (at) => lane[at].from <= x);
    const [before, after] = [lane[next - 1], lane[next]];
    return !after || (before && x - before.to <= after.from - x) ? before : after;
  }
}
