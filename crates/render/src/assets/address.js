// The address of the page, which always describes what is shown. Only this module writes it.
//
// The query has the search and the orders. The fragment has the state of each part that differs from the usual one, as in
// `#trace=ID&span=ID`, and may begin with the id of an element. No handler has to remember the address: all parts are asked after each
// thing that the reader does, and restored from it after each step through the browser's history.

/** @typedef {[string, string][]} State */

/**
 * @typedef {object} Part
 * @property {string[]} names Its parameters.
 * @property {() => State} state Empty in the usual state.
 * @property {(asked: URLSearchParams) => void} restore Gets only its own parameters, and none for the usual state.
 * @property {() => void} [approach] Scrolls to it, if it comes first in the address.
 */

/** @type {Part[]} */
const addressParts = [];
/** The state of each part as the address has it. @type {Map<Part, string>} */
const notedStates = new Map();
/** Marks the entries of the browser's history that describe the whole page. A link describes only what it leads to. */
const COMPLETE = "complete";

/** @param {State} state */
const encodeState = (state) => `${new URLSearchParams(state)}`;

/** The state in the parameters that have a value. @param {Record<string, string | number | false | undefined>} values @returns {State} */
export const stateOf = (values) => Object.entries(values).flatMap(([name, value]) => (value === undefined || value === false ? [] : [[name, `${value}`]]));

/** @param {string} query @param {string} fragment */
const localAddress = (query, fragment) => `${location.pathname}${query && "?"}${query}${fragment && "#"}${fragment}`;

/** Parts are restored in the order of these calls. @param {Part} part */
export const keepInAddress = (part) => addressParts.push(part);

/** Writes what has changed. That comes first, so that a reload scrolls to it. */
export function noteView() {
  const changed = addressParts.filter((part) => notedStates.has(part) && encodeState(part.state()) !== notedStates.get(part));
  if (changed.length === 0) return;

  for (const part of changed) notedStates.set(part, encodeState(part.state()));
  const ordered = [...changed.filter((part) => part.approach), ...addressParts.filter((part) => !part.approach || !changed.includes(part))];
  const fragment = ordered.map((part) => notedStates.get(part)).filter(Boolean).join("&");
  window.history.replaceState(COMPLETE, "", localAddress(location.search.slice(1), fragment));
}

/** Takes the present state as that of the address, after the page itself has changed. */
export function acceptView() {
  for (const part of addressParts) notedStates.set(part, encodeState(part.state()));
}

/** Changes the query, as a step that Back undoes or not. @param {URLSearchParams} query @param {boolean} isStep */
export function setQuery(query, isStep) {
  window.history[isStep ? "pushState" : "replaceState"](COMPLETE, "", localAddress(`${query}`, location.hash.slice(1)));
}

/** The order of a table or a list, which the address has as `order=NAME:ORDER`. @param {string} name */
export const orderOf = (name) => new URLSearchParams(location.search).getAll("order").find((each) => each.startsWith(`${name}:`))?.slice(name.length + 1);

/** @param {string} name @param {string} order */
export function setOrder(name, order) {
  const others = [...new URLSearchParams(location.search)].filter(([key, value]) => key !== "order" || !value.startsWith(`${name}:`));
  setQuery(new URLSearchParams([...others, ["order", `${name}:${order}`]]), true);
}

/** Does what a link to a fragment does. @param {string} fragment */
export function goTo(fragment) {
  window.history.pushState(null, "", `#${fragment}`);
  dispatchEvent(new Event("popstate"));
}

/** @param {(id: string) => void} reveal @param {boolean} isLink */
function arrive(reveal, isLink) {
  const fragment = location.hash.slice(1);
  const asked = [...new URLSearchParams(fragment)];
  const ofPart = (/** @type {Part} */ part) => asked.filter(([name]) => part.names.includes(name));

  const kept = addressParts.filter((part) => isLink && ofPart(part).length === 0 && part.state().length > 0);
  for (const part of addressParts.filter((each) => !kept.includes(each))) {
    if (encodeState(ofPart(part)) !== encodeState(part.state())) part.restore(new URLSearchParams(ofPart(part)));
  }

  const [first] = fragment.split("&");
  if (first.includes("=")) addressParts.find((part) => part.names.includes(asked[0][0]))?.approach?.();
  else reveal(first);

  acceptView();
  const whole = [fragment, ...kept.map((part) => notedStates.get(part))].filter(Boolean).join("&");
  window.history.replaceState(COMPLETE, "", localAddress(location.search.slice(1), whole));
}

/**
 * Shows what the address describes, and keeps the two in step from now on.
 * @param {() => void} applyQuery @param {(id: string) => void} reveal Goes to an element.
 */
export function followAddress(applyQuery, reveal) {
  addEventListener("popstate", () => {
    applyQuery();
    arrive(reveal, window.history.state === null);
  });
  addEventListener("click", ({ target }) => {
    // A link to where the address already points may cause no event.
    if (target instanceof Element && target.closest("a")?.getAttribute("href") === location.hash) arrive(reveal, true);
  });

  // Browsers limit how often the address may change, so a held key and a turning wheel are noted when they stop.
  for (const name of ["click", "dblclick", "change", "input", "keyup", "pointerup"]) addEventListener(name, noteView);
  addEventListener("keydown", (event) => event.repeat || noteView());
  addEventListener("toggle", noteView, true);
  let timer = 0;
  addEventListener("wheel", () => {
    clearTimeout(timer);
    timer = window.setTimeout(noteView, 100);
  }, { passive: true });

  arrive(reveal, false);
}
