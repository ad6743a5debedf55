// Which cards and sections the reader has folded or unfolded, as a part of the address.

import { all } from "./dom.js";

/** By id: whether it was open when it first appeared. @type {Map<string, boolean>} */
const usualFolds = new Map();
/** Sections that the filter has unfolded, which the reader has not. @type {Set<HTMLDetailsElement>} */
export const unfoldedByFilter = new Set();

/** All that have an id, each with its usual state. */
export function knownFolds() {
  const folds = /** @type {HTMLDetailsElement[]} */ (all("main details[id]"));
  for (const { id, open } of folds) if (!usualFolds.has(id)) usualFolds.set(id, open);
  return folds;
}

/** @type {import("./address.js").Part} */
export const FOLDS = {
  names: ["open", "closed"],

  state() {
    const changed = knownFolds().filter((fold) => fold.open !== (usualFolds.get(fold.id) || unfoldedByFilter.has(fold)));
    return changed.map(({ id, open }) => [open ? "open" : "closed", id]);
  },

  restore(asked) {
    for (const fold of knownFolds()) {
      const isUsuallyOpen = usualFolds.get(fold.id) || unfoldedByFilter.has(fold);
      fold.open = asked.has("open", fold.id) || (isUsuallyOpen && !asked.has("closed", fold.id));
    }
  },
};
