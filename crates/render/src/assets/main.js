// Adds the views to the markup, and connects them with the address.
//
// Links lead into them: `#ID` is a card, a step or a section; `#trace=ID&span=ID` a span; `#history=N&op=INDEX` an operation, and
// `#history=N&mark=ID` the counterexample of a card.

import { all, button, counted, fill, html, one } from "./dom.js";
import { acceptView, followAddress, keepInAddress, stateOf } from "./address.js";
import { FOLDS, knownFolds } from "./folds.js";
import { unpack } from "./data.js";
import { spanTest } from "./lookup.js";
import { DECLINED, isAnswered, isServed, linkTerms, restoreSearch, searchField, searchFor, searchForm, searchWith, watchSearch } from "./box.js";
import { captionPlot, showRegion, watchPlot } from "./region.js";
import { watchDots } from "./dots.js";
import { HistoryView } from "./history.js";
import { drawCycles } from "./cycle.js";
import { DIAGRAMS, drawExplanations, offerFaultDiagrams } from "./spacetime.js";
import { serviceGraph } from "./services.js";
import { TraceView } from "./traces.js";
import { LONG_LISTS, applyFilter, shortenLists, sortTables } from "./filter.js";
import { follow } from "./live.js";

const main = /** @type {HTMLElement} */ (one("main"));
const eventsAddress = document.body.dataset.events;
/** @type {HistoryView | undefined} */
let historyView;
/** @type {TraceView | undefined} */
let traceView;
/** The traces of the page, and the trace of each span. @type {Map<string, string>} */
let traceOf = new Map();

const matchCount = html("output");
const navigation = html("div");
/** They say that the page lacks what the address names, until the reader chooses something else. */
const [missingTrace, missingOperation] = [html("span", { class: "of-trace" }), html("span", { class: "of-operation" })];
const brokenLink = html("p", { id: "gone", role: "alert" }, missingTrace, missingOperation);

function filterPage() {
  const typed = isAnswered() ? "" : searchField.value.trim();
  const { shown, total } = applyFilter(typed);
  matchCount.value = shown < total ? `${shown} of ${total}` : "";
  showRegion();
  if (traceView) filterTraces(traceView, typed);
  else captionPlot(false);

  const operations = matchingOperations();
  if (operations > 0) matchCount.value = [matchCount.value, `${counted(operations, "operation")}${leadsToOperations() ? "; Enter selects the next" : ""}`].filter(Boolean).join("; ");
}

const matchingOperations = () => (historyView && searchField.value.trim() ? historyView.matching(searchField.value).length : 0);

/** Whether Enter in the box is for the history. Otherwise it is for the traces, which a server may have more of. */
const leadsToOperations = () => matchingOperations() > 0 && (!traceView || (!isServed && (traceView.isDeclined || traceView.matching().length === 0)));

/** @param {KeyboardEvent} event */
function showNextMatch(event) {
  if (event.key !== "Enter") return;
  if (leadsToOperations()) {
    event.preventDefault();
    historyView?.find(searchField.value, event.shiftKey);
    one("#history")?.scrollIntoView({ block: "nearest" });
  } else if (!isServed) {
    traceView?.nextMatch();
  }
}

/** @param {TraceView} view @param {string} typed */
function filterTraces(view, typed) {
  // What a search has found is known from whoever made the page. Only what is typed after that is looked up here.
  const { data } = view;
  const text = searchField.value.trim();
  view.isSelected = !typed;
  if (!typed && data.matches) view.test = (span) => span.isMatch;
  else view.test = text ? spanTest(text, data) : null;
  view.isDeclined = !isServed && typed !== "" && !view.test;
  captionPlot(!view.isDeclined);
  matchCount.classList.toggle("declined", view.isDeclined);

  if (typed && view.test) matchCount.value = `${counted(view.matching().length, "trace")} in this page${isServed ? "; Enter searches all" : ""}`;
  else if (typed) matchCount.value = isServed ? "Enter searches all traces" : `${DECLINED} It finds words, "phrases", key=value, failed and >200ms; causet view takes any search.`;
  view.refresh();
}

/** Leads the links to spans to their traces, if the page has them, and values to their searches. @param {ParentNode} root */
function linkSpans(root) {
  linkTerms(root);
  for (const link of all("a[data-span]", root)) {
    const trace = traceOf.get(link.dataset.trace || link.dataset.span || "");
    if (trace) link.setAttribute("href", `#trace=${trace}&span=${link.dataset.span}`);
    else if (!link.hasAttribute("href")) link.title = "This trace is not in the page.";
  }
}

/** Puts a view in the place of what a section has without scripts. @param {string} id @param {HTMLElement} view */
function mount(id, view) {
  const plain = one(`#${id} > .plain`);
  plain?.before(view);
  plain?.setAttribute("hidden", "");
}

/** @param {import("./data.js").Data | null} data */
function enhance(data) {
  navigation.replaceChildren(...all("#contents", main));
  watchPlot(data ? watchDots(data) : () => {});
  drawCycles();
  sortTables();
  shortenLists();
  if (data) {
    traceOf = new Map(data.traces.flatMap(({ id, spans }) => [id, ...spans.map((span) => span.id)].map((key) => [key, id])));
    drawExplanations(data.why, linkSpans);
    offerFaultDiagrams(data.faultDiagrams, linkSpans);
    if (data.histories.length > 0) {
      historyView = new HistoryView(data, linkSpans);
      mount("history", historyView.element);
      historyView.open(0);
    }
    data.histories.forEach(({ marks }, number) => {
      for (const { card } of marks) document.getElementById(card)?.querySelector(".actions")?.prepend(html("a", { href: `#history=${number}&mark=${card}` }, "Show in the history"));
    });
    if (traceView?.element.isConnected) traceView.data = data;
    else if (data.traces.length > 0) mount("traces", (traceView = new TraceView(data, linkSpans, eventsAddress !== undefined)).element);
    const table = one("#services > .plain");
    if (table && data.calls.length > 0) {
      const graph = serviceGraph(data, (service) => {
        // A database has no spans of its own, but its callers name it.
        const spans = data.traces.flatMap((trace) => trace.spans);
        const isTraced = data.calls.some(({ caller }) => caller === service) || spans.some((span) => span.service === service);
        const pair = isTraced ? undefined : spans.flatMap((span) => span.attributes).find(([, value]) => value === service);
        const search = searchWith(pair?.[0] ?? "service", service) ?? "";
        searchFor(search === searchField.value ? "" : search);
      });
      table.before(graph);
      graph.after(html("details", { id: "calls", open: isTableOpen, ontoggle: (event) => (isTableOpen = event.target.open) }, html("summary", {}, "The calls as a table"), table));
    }
  }
  linkSpans(main);
  knownFolds();
  filterPage();
}

let isTableOpen = false;

/** The trace that the address names, while the page has no traces at all. @type {string | null} */
let absentTrace = null;

/** Says which trace the page lacks. A server may still have it. */
function noteMissingTrace() {
  const id = traceView ? !traceView.waterfall && traceView.chosen : absentTrace;
  const link = isServed && html("a", { href: `/trace/${encodeURIComponent(id || "")}${location.hash}` }, "Look for it in the store");
  fill(missingTrace, id ? [`Trace ${id} is not in this page${eventsAddress ? " any more" : ""}. `, link] : []);
}

/** @type {import("./address.js").Part} */
const TRACES = {
  names: ["trace", "listed", "span", "row", "folded", "critical", "zoom"],
  state: () => traceView?.state() ?? stateOf({ trace: absentTrace ?? undefined }),
  restore(asked) {
    absentTrace = asked.get("trace");
    traceView?.restore(asked);
    noteMissingTrace();
  },
  approach() {
    if (traceView?.waterfall) traceView.stage.scrollIntoView();
    traceView?.waterfall?.selected?.element?.focus({ preventScroll: true });
  },
};

/** @type {import("./address.js").Part} */
const HISTORY = {
  names: ["history", "op", "mark", "marked", "key", "axis", "processes", "range"],
  state: () => historyView?.state() ?? [],
  restore(asked) {
    const isFound = historyView?.restore(asked) ?? asked.size === 0;
    if (!isFound) historyView?.select(undefined);
    fill(missingOperation, [!isFound && "The operation that this link names is not in this page."]);
  },
  approach() {
    if (!missingOperation.textContent) one("#history")?.scrollIntoView();
    historyView?.canvas.focus({ preventScroll: true });
  },
};

/** Goes to an element, and undoes whatever hides it. @param {string} id */
function revealElement(id) {
  const target = document.getElementById(id);
  if (target?.closest("[hidden], .unmatched")) {
    searchField.value = searchField.defaultValue;
    searchField.dispatchEvent(new Event("input"));
  }
  target?.closest(".brief")?.nextElementSibling?.dispatchEvent(new Event("click"));
  for (let details = target?.closest("details"); details; details = details.parentElement?.closest("details")) details.open = true;
  target?.scrollIntoView();
  target?.focus({ preventScroll: true });
}

function applyQuery() {
  restoreSearch();
  sortTables();
  traceView?.restoreOrder();
  filterPage();
}

/** @param {import("./data.js").Data | null} data */
function renew(data) {
  enhance(data);
  if (traceView && absentTrace !== null && traceView.chosen === null) TRACES.restore(new URLSearchParams(location.hash.slice(1)));
  acceptView();
}

/** A button that changes between light and dark, by rewriting the conditions of the style sheet. */
function themeButton() {
  const system = matchMedia("(prefers-color-scheme: dark)");
  const rules = [...document.styleSheets[0].cssRules].filter((rule) => rule instanceof CSSMediaRule).filter((rule) => rule.conditionText.includes("color-scheme"));
  let isInverted = false;
  system.onchange = () => historyView?.refresh();
  return button("◐", () => {
    isInverted = !isInverted;
    for (const rule of rules) rule.media.mediaText = `(prefers-color-scheme: ${isInverted ? "light" : "dark"})`;
    historyView?.refresh();
  }, "Change between light and dark");
}

const topBar = html("div", { id: "bar" }, html("a", { href: "#top", class: "brand" }, "causet"), searchForm, themeButton(), html("div", { class: "below" }, navigation, matchCount), brokenLink);
watchSearch(filterPage);
searchField.addEventListener("keydown", showNextMatch);
main.before(topBar);
enhance(await unpack(main));
if (eventsAddress) searchForm.after(follow(eventsAddress, main, renew));
for (const part of [HISTORY, TRACES, LONG_LISTS, FOLDS, DIAGRAMS]) keepInAddress(part);
followAddress(applyQuery, revealElement);
document.body.classList.add("ready");
