// How the events of a space-time diagram are related to the selected one, according to their vector clocks.

import { count, html } from "./dom.js";

/** @typedef {import("./data.js").Excerpt} Drawn */
/** @typedef {"selected" | "past" | "future" | "concurrent" | "unordered"} CausalRelation */

/** @type {[CausalRelation, string][]} */
const RELATION_NAMES = [["past", "in its causal past"], ["concurrent", "concurrent"], ["unordered", "of unknown order"], ["future", "after it"]];

/**
 * Clocks that count only the drawn events. Others may connect them, so these clocks never show that two events are concurrent.
 * @param {Drawn} excerpt @returns {import("./data.js").Causality}
 */
function drawnCausality({ nodes, events, messages }) {
  const latest = nodes.map(() => nodes.map(() => 0));
  /** @type {number[][]} */
  const vectors = [];
  events.forEach(({ node }, at) => {
    let clock = [...latest[node]];
    for (const { from } of messages.filter((message) => message.to === at && message.from < at)) {
      clock = clock.map((entry, lane) => Math.max(entry, vectors[from][lane]));
    }
    clock[node] += 1;

    latest[node] = clock;
    vectors.push(clock);
  });
  return { exact: false, lanes: nodes.map(({ name }) => name), vectors, own: events.map(({ node }) => node), unknown: [] };
}

export class EventOrder {
  /** @param {Drawn} excerpt */
  constructor(excerpt) {
    this.isPartial = excerpt.causality === null;
    this.causality = excerpt.causality ?? drawnCausality(excerpt);
  }

  /** The relation of each event to one of them. @param {number} selected @returns {CausalRelation[]} */
  relations(selected) {
    const { vectors, own, unknown } = this.causality;
    return own.map((lane, at) => {
      if (at === selected) return "selected";
      if (vectors[at][lane] <= vectors[selected][lane]) return "past";
      if (vectors[selected][own[selected]] <= vectors[at][own[selected]]) return "future";
      return this.isPartial || unknown[Math.max(at, selected)].includes(Math.min(at, selected)) ? "unordered" : "concurrent";
    });
  }

  /** The vector clock of an event, and a legend that counts the other events. @param {number} selected */
  describe(selected) {
    const { exact, lanes, vectors, own } = this.causality;
    const entries = lanes.map((name, lane) => html("code", { class: lane === own[selected] && "own" }, `${name}: ${vectors[selected][lane]}`));
    const basis = this.isPartial ? "counts only the events shown" : "assumes that timestamps order each process";

    const relations = this.relations(selected);
    const legend = RELATION_NAMES.map(([relation, name]) => {
      const number = relations.filter((other) => other === relation).length;
      const isListed = number > 0 || relation === "past" || (relation === "concurrent" && !relations.includes("unordered"));
      return isListed && html("span", { class: relation }, `${count(number)} ${name}`);
    });
    return [
      html("p", { class: "vector" }, "Vector clock", ...entries, !exact && html("span", { class: "dim" }, basis)),
      html("p", { class: "relations" }, "Of the events shown:", ...legend),
    ];
  }
}
