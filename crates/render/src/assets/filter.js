// The filter of the whole page, and the sorting and shortening of lists. They outlast new content of the live page.

import { UNITS, all, button, one } from "./dom.js";

/** Sections that the filter has unfolded. @type {Set<HTMLDetailsElement>} */
const unfolded = new Set();

/** Hides the cards and rows that lack one of the words or names of a search, and returns how many stay. @param {string} query */
export function applyFilter(query) {
  // Any other search is about spans, which cards and rows are not.
  const plain = query.toLowerCase().replace(/(?<!\S)(service|operation)=|"/g, "");
  const words = /[=<>~(*]|\b(and|or|not|failed|error|since|until|\d\d:\d\d)\b/.test(plain) ? [] : plain.split(/\s+/).filter(Boolean);
  document.body.classList.toggle("filtered", words.length > 0);
  for (const section of unfolded) section.open = false;
  unfolded.clear();
  let [shown, total] = [0, 0];
  for (const section of all("main > section, main > details")) {
    const items = all(".card, .rows tbody tr", section).filter((item) => !item.closest(".plain[hidden]"));
    for (const item of items) {
      const text = all(":scope > :not(svg)", item).map((part) => part.textContent).join(" ").toLowerCase();
      item.hidden = !words.every((word) => text.includes(word));
    }
    const left = items.filter((item) => !item.hidden).length;
    section.classList.toggle("unmatched", left === 0 && items.length > 0 && !one(".board", section));
    if (words.length > 0 && left > 0 && section instanceof HTMLDetailsElement && !section.open) {
      section.open = true;
      unfolded.add(section);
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

/** By table: the column that it is sorted by, and the direction. @type {Map<string, [number, number]>} */
const sortings = new Map();

/** Marks the column that the address sorts by. @param {HTMLElement} table */
function markServerOrder(table) {
  const orderIn = (/** @type {string} */ address) => new URL(address, location.href).searchParams.get("sort");
  for (const head of all("th:has(a)", table)) {
    const order = orderIn(one("a", head)?.getAttribute("href") ?? "");
    if (order === orderIn(location.href)) head.ariaSort = head.classList.contains("num") || order === "start" ? "descending" : "ascending";
  }
}

export function makeSortable() {
  for (const table of /** @type {HTMLTableElement[]} */ (all("table.rows"))) {
    markServerOrder(table);
    const [heads, body] = [all("th", table), table.tBodies[0]];
    const id = `${table.closest("[id]")?.id} ${heads.length}`;
    const sort = () => {
      const [column, direction] = sortings.get(id) ?? [-1, 0];
      if (!heads[column]) return;
      heads.forEach((head, at) => (head.ariaSort = at !== column ? null : direction > 0 ? "ascending" : "descending"));
      const text = (/** @type {HTMLTableRowElement} */ row) => row.cells[column].textContent;
      const isNumeric = heads[column].classList.contains("num");
      body.append(...[...body.rows].sort((a, b) => direction * (isNumeric ? numberIn(text(a)) - numberIn(text(b)) : text(a).localeCompare(text(b), "en", { numeric: true }))));
    };
    heads.forEach((head, at) => {
      if (!head.textContent || body.rows.length < 2 || one("a", head)) return;
      head.replaceChildren(button(head.textContent, () => {
        const [column, direction] = sortings.get(id) ?? [-1, 0];
        sortings.set(id, [at, column === at ? -direction : head.classList.contains("num") ? -1 : 1]);
        sort();
      }));
    });
    sort();
  }
}

/** The sections whose lists are shown in full. */
const extended = new Set();

/** Shows only the first items of long lists; the style sheet has their number. */
export function shortenLists() {
  for (const list of all(".cards, #changes .scroll, #checks .scroll")) {
    const [length, id] = [all(".card, tbody tr:not(.race tr, .provoked tr)", list).length, list.closest("[id]")?.id];
    if (length <= 15 || extended.has(id)) continue;
    const more = button(`Show all ${length}`, () => {
      extended.add(id);
      list.classList.remove("brief");
      all(".card > summary, tbody tr a[href]", list)[12]?.focus();
      more.remove();
    });
    list.classList.add("brief");
    list.after(more);
  }
}
