// The filter of the whole page, and the sorting and shortening of lists. They outlast new content of the live page.

import { UNITS, all, button, one } from "./dom.js";
import { orderOf, setOrder } from "./address.js";
import { unfoldedByFilter } from "./folds.js";

/** Hides the cards and rows that lack one of the words or names of a search, and returns how many stay. @param {string} query */
export function applyFilter(query) {
  // Any other search is about spans, which cards and rows are not.
  const plain = query.toLowerCase().replace(/(?<!\S)(service|operation)=|"/g, "");
  const words = /[=<>~(*]|\b(and|or|not|failed|error|since|until|\d\d:\d\d)\b/.test(plain) ? [] : plain.split(/\s+/).filter(Boolean);
  document.body.classList.toggle("filtered", words.length > 0);
  for (const section of unfoldedByFilter) section.open = false;
  unfoldedByFilter.clear();
  let [shown, total] = [0, 0];
  for (const section of all("main > section, main > details")) {
    const items = all(".card, .rows tbody tr", section).filter((item) => !item.closest(".plain[hidden]"));
    for (const item of items) {
      const text = all(":scope > :not(svg, .scroll:has(> svg))", item).map((part) => part.textContent).join(" ").toLowerCase();
      item.hidden = !words.every((word) => text.includes(word));
    }
    const left = items.filter((item) => !item.hidden).length;
    section.classList.toggle("unmatched", left === 0 && items.length > 0 && !one(".board", section));
    if (words.length > 0 && left > 0 && section instanceof HTMLDetailsElement && !section.open) {
      section.open = true;
      unfoldedByFilter.add(section);
    }
    [shown, total] = [shown + left, total + items.length];
  }
  return { shown, total };
}

/** The number in a cell: of `before → after` the second one. @param {string} text */
function numberIn(text) {
  const [, number, unit = ""] = /(-?[\d,.]+) ?([^\d→]*)$/.exec(text) ?? [];
  return number ? Number(number.replaceAll(",", "")) * (Object.hasOwn(UNITS, unit) ? UNITS[unit] : 1) : -1;
}

/** By table: what puts it in the order that the address has. @type {WeakMap<HTMLElement, () => void>} */
const sorters = new WeakMap();

/** Marks the column that the server has sorted by. Its link asks for the other direction. @param {HTMLElement} table */
function markServerOrder(table) {
  for (const head of all("th:has(a)", table)) {
    const [, next] = /[?&]sort=[^&]*%3A(asc|desc)$/.exec(one("a", head)?.getAttribute("href") ?? "") ?? [];
    if (next) head.ariaSort = next === "asc" ? "descending" : "ascending";
  }
}

/** Makes buttons of the heads of a table, and returns its sorter. @param {HTMLTableElement} table @param {string} name */
function sorterOf(table, name) {
  const [heads, body] = [all("th", table), table.tBodies[0]];
  const unsorted = [...body.rows];
  let applied = "";

  const sort = () => {
    // Moving rows takes the focus from them, so an unchanged order leaves them alone.
    const order = orderOf(name) ?? "";
    if (order === applied) return;
    applied = order;

    const [, label, direction] = /^(.+):(asc|desc)$/.exec(order) ?? [];
    const column = heads.findIndex((head) => head.textContent === label);
    const sign = direction === "asc" ? 1 : -1;
    heads.forEach((head, at) => (head.ariaSort = at !== column ? null : sign > 0 ? "ascending" : "descending"));

    const text = (/** @type {HTMLTableRowElement} */ row) => row.cells[column]?.textContent ?? "";
    const isNumeric = heads[column]?.classList.contains("num");
    body.append(...unsorted.toSorted((a, b) => sign * (isNumeric ? numberIn(text(a)) - numberIn(text(b)) : text(a).localeCompare(text(b), "en", { numeric: true }))));
  };

  for (const head of heads.filter((each) => each.textContent && !one("a", each))) {
    head.replaceChildren(button(head.textContent, () => {
      const descends = head.ariaSort ? head.ariaSort === "ascending" : head.classList.contains("num");
      setOrder(name, `${head.textContent}:${descends ? "desc" : "asc"}`);
      sort();
    }));
  }
  return sort;
}

/** Makes new tables sortable, and puts all in the order that the address has. */
export function sortTables() {
  for (const table of /** @type {HTMLTableElement[]} */ (all("table.rows"))) {
    markServerOrder(table);
    if (!sorters.has(table) && table.tBodies[0]?.rows.length > 1) {
      const section = table.closest("main > [id]") ?? document.body;
      sorters.set(table, sorterOf(table, `${section.id}-${all("table.rows", section).indexOf(table) + 1}`));
    }
    sorters.get(table)?.();
  }
}

/** The sections whose lists are shown in full. @type {Set<string>} */
let extended = new Set();

/** Shows only the first items of long lists; the style sheet has their number. */
export function shortenLists() {
  for (const list of all(".cards, #changes .scroll, #checks .scroll")) {
    const [length, id] = [all(".card, tbody tr:not(.race tr, .provoked tr)", list).length, list.closest("[id]")?.id ?? ""];
    if (list.classList.contains("brief")) list.nextElementSibling?.remove();
    list.classList.toggle("brief", length > 15 && !extended.has(id));
    if (!list.classList.contains("brief")) continue;

    list.after(button(`Show all ${length}`, () => {
      extended.add(id);
      shortenLists();
      all(".card > summary, tbody tr a[href]", list)[12]?.focus();
    }));
  }
}

/** @type {import("./address.js").Part} */
export const LONG_LISTS = {
  names: ["all"],
  state: () => [...extended].map((id) => ["all", id]),
  restore(asked) {
    extended = new Set(asked.getAll("all"));
    shortenLists();
  },
};
