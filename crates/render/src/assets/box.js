// The one search box, and the links that fill it. Typing looks up what the page has; Enter asks the server, if there is one.

import { UNITS, all, html, one } from "./dom.js";
import { keepInAddress, noteView, setQuery, stateOf } from "./address.js";

const servedForm = one("#search");
export const isServed = servedForm !== null;
export const searchField = /** @type {HTMLInputElement} */ (one("#filter") ?? html("input", { type: "search", id: "filter", "aria-label": "Search" }));
export const searchForm = servedForm ?? html("div", { id: "search", role: "search" }, searchField);

export const DECLINED = "A saved report can't run this search.";

/** The terms that a drag in the plot writes. */
export const REGION_TERM = /(?<!\S|\b(?:and|or|not) )trace\.(start|duration)(>=|<)([\w:.-]+)(?!\S| (?:and|or)\b)/g;

/** Whether the server has made this page for what the box says. */
export const isAnswered = () => isServed && searchField.value === searchField.defaultValue;

/** The query of a search with the same period and orders. @param {string} text */
function queryOf(text) {
  const kept = [...new URLSearchParams(location.search)].filter(([name, value]) => value && ["since", "until", "order"].includes(name));
  return new URLSearchParams(text ? [["where", text], ...kept] : kept);
}

/** @param {string} text */
function addressOf(text) {
  const query = `${queryOf(text)}`;
  return `${isServed ? "/analysis" : location.pathname}${query && "?"}${query}`;
}

/** Whether the server is making the next page. What was typed for that one is no part of this one. */
const isLeaving = () => document.body.ariaBusy === "true";

function leave() {
  document.body.ariaBusy = "true";
  noteView();
}

/** @param {string} text */
export function searchFor(text) {
  if (isServed) {
    leave();
    location.assign(addressOf(text));
  } else {
    setQuery(queryOf(text), true);
    searchField.value = text;
    searchField.dispatchEvent(new Event("input"));
  }
}

/** Puts the search of the query into the box of a file. */
export function restoreSearch() {
  if (!isServed) searchField.value = new URLSearchParams(location.search).get("where") ?? "";
}

/** A search that requires both. @param {string} search @param {string} terms */
export const narrowed = (search, terms) => `${/\bor\b|\|\|/i.test(search.replace(/\([^()]*\)/g, "")) ? `(${search.trim()})` : search.trim()} ${terms}`.trim();

/** The term that selects a value; null if there is none, as for a private value. @param {string} key @param {string} value */
function termOf(key, value) {
  const [, number, unit] = /^time\((\d+)(s|m|h)\)$/.exec(key) ?? [];
  if (unit) {
    const start = Date.parse(`${value.replace(" ", "T")}Z`);
    const [from, to] = [start, start + (Number(number) * (UNITS[unit] ?? UNITS.min)) / 1e6].map((time) => new Date(time).toISOString().slice(0, 19));
    return `trace.start>=${from} trace.start<${to}`;
  }
  if (!value || /[‹…\n\ufffd]|^[[{]/.test(value) || (value.includes('"') && value.includes("'")) || !/^([\w.-]+|attribute\(.*\))$/.test(key)) return null;

  // The server compares names as they were recorded, before their ids were replaced.
  const isTemplate = key === "operation" && one("#repairs")?.textContent.includes("{id}");
  const text = isTemplate ? value.replaceAll("{id}", "*") : value;
  const quote = /^[\w./:{}-]+$/.test(text) && !["null", "nil"].includes(text) ? "" : text.includes('"') ? "'" : '"';
  return `${key}${value.includes("*") ? "==" : "="}${quote}${text}${quote}`;
}

/**
 * The search that a click on a value leads to. All terms must fit one span, so only the region stays, except in a table of groups.
 * @param {string} key @param {string} value
 */
export function searchWith(key, value) {
  const term = termOf(key, value);
  return term && narrowed(one("#groups") ? searchField.defaultValue : (searchField.value.match(REGION_TERM) ?? []).join(" "), term);
}

/** The value of an attribute, which `linkTerms` makes a link. @param {string} key @param {string} value */
export function attributeTerm(key, value) {
  const isField = /^(service|operation|name|kind|status|duration|error|failed|since|until)$/.test(key);
  return value.length > 100 ? value : html("a", { "data-key": isField ? `attribute("${key}")` : key }, value);
}

/** @param {ParentNode} root */
export function linkTerms(root) {
  for (const link of all("a[data-key]", root)) {
    const search = () => searchWith(link.dataset.key ?? "", link.textContent) ?? "";
    if (!search()) continue;
    Object.assign(link, { href: addressOf(search()), title: "Select the traces with this value" });
    link.onclick = (event) => {
      if (isServed) return;
      event.preventDefault();
      searchFor(search());
    };
  }
}

/** Calls `apply` whenever the box changes. The query has its text, unless the server has answered another one. @param {() => void} apply */
export function watchSearch(apply) {
  Object.assign(searchField, { placeholder: "Search: a word, a \"phrase\", failed, >200ms, key=value, a trace id", autocomplete: "off", spellcheck: false });
  restoreSearch();
  searchField.oninput = () => {
    apply();
    if (!isServed) setQuery(queryOf(searchField.value), false);
  };

  if (servedForm instanceof HTMLFormElement) {
    const restore = (/** @type {URLSearchParams} */ asked) => {
      searchField.value = asked.get("typed") ?? searchField.defaultValue;
      apply();
    };
    keepInAddress({ names: ["typed"], state: () => stateOf({ typed: !isAnswered() && !isLeaving() && searchField.value }), restore });
    servedForm.onsubmit = leave;

    // After Back, a browser may still have what was typed for the next page, also in the folded period.
    addEventListener("pageshow", ({ persisted }) => {
      if (!persisted) return;
      document.body.ariaBusy = null;
      servedForm.reset();
      restore(new URLSearchParams(location.hash.slice(1)));
    });
  }

  addEventListener("keydown", (event) => {
    if (event.key !== "/" || event.ctrlKey || event.metaKey || event.target instanceof HTMLInputElement) return;
    event.preventDefault();
    searchField.select();
    searchField.focus();
  });
}
