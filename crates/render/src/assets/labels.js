// Text layout for a history's timeline: label widths, and callouts for labels that don't fit their bars.

import { clamp } from "./dom.js";

/** The width of a monospace character, and the padding of a label on both sides together, in pixels. */
export const [CHARACTER, PADDING] = [7.25, 8];
/** The most characters that a bar is stretched for, so that one long value can't fill the window. */
const BRIEF = 32;
/** East Asian characters take two columns. So do emoji, whose string length is two already. */
const FULL_WIDTH = /[\u2e80-\ud7a3\uff01-\uff60]/g;

/** An estimate, because `measureText` is too slow for every operation of a long history. @param {string} text */
export const textWidth = (text) => (text.length + (text.match(FULL_WIDTH)?.length ?? 0)) * CHARACTER;

/** The width of the shortest bar in which a label is legible. @param {string} text */
export const legibleWidth = (text) => Math.min(textWidth(text), BRIEF * CHARACTER) + PADDING;

/** How many leading characters fit a width. @param {string[]} characters @param {number} width */
function fitting(characters, width) {
  let used = 0;
  const excess = characters.findIndex((character) => (used += textWidth(character)) > width);
  return excess < 0 ? characters.length : excess;
}

/** Shortens text to a width. It keeps the end if there is room, because long values tend to differ there. @param {string} text @param {number} width */
export function elide(text, width) {
  if (textWidth(text) <= width) return text;

  const characters = [...text];
  const kept = fitting(characters.toReversed(), width >= (BRIEF / 2) * CHARACTER ? width / 2 : 0);
  const tail = `…${characters.slice(characters.length - kept).join("")}`;
  return characters.slice(0, fitting(characters, width - textWidth(tail))).join("") + tail;
}

/** Breaks text into lines, after a space if there is one near the end. @param {string} text @param {number} width */
function wrapLines(text, width) {
  const rest = [...text];
  const lines = [];
  while (rest.length > 0) {
    const most = Math.max(fitting(rest, width), 1);
    const words = rest.lastIndexOf(" ", most - 1) + 1;
    lines.push(rest.splice(0, most < rest.length && words > most / 2 ? words : most).join(""));
  }
  return lines;
}

/**
 * @typedef {object} Callout A label below the lanes, with a leader line to its bar.
 * @property {string} text
 * @property {string} color
 * @property {number} x With `y`: where the leader line leaves the bar.
 * @property {number} y
 */

/**
 * Stacks callouts from right to left, as a compiler does with the labels of a diagnostic: text then passes below the leader lines to its right.
 * @param {Callout[]} callouts @param {number} left @param {number} right
 */
export function stackCallouts(callouts, left, right) {
  /** @type {(Callout & {lines: string[], from: number, to: number, row: number})[]} */
  const placed = [];
  for (const callout of callouts.toSorted((a, b) => b.x - a.x)) {
    const lines = wrapLines(callout.text, right - left - PADDING);
    const width = Math.max(...lines.map(textWidth)) + PADDING;
    const from = clamp(callout.x - PADDING, left, right - width);
    const to = from + width + PADDING;

    const above = placed.filter((other) => other.from < to && from < other.to);
    placed.push({ ...callout, lines, from, to, row: Math.max(0, ...above.map((other) => other.row + other.lines.length)) });
  }
  return placed;
}
