// Adds the views to the markup, and follows links into them.
//
// `#ID` is a card, a step or a section; `#trace=ID&span=ID` a span; `#history=N&op=INDEX` an operation, and
// `#history=N&mark=ID` the counterexample of a card.

import { all, button, counted, html, onKeys, one } from "./dom.js";
import { unpack } from "./data.js";
import { spanTest } from "./lookup.js";
import { DECLINED, isAnswered, isServed, linkTerms, searchField, searchFor, searchForm, searchWith, watchSearch } from "./box.js";
import { captionPlot, showRegion, watchPlot } from "./region.js";
import { watchDots } from "./dots.js";
import { HistoryView } from "./history.js";
import { drawCycles } from "./cycle.js";
import { drawExplanations, offerFaultDiagrams } from "./spacetime.js";
import { serviceGraph } from "./services.js";
import { TraceView } from "./traces.js";
import { applyFilter, shortenLists, sortTables } from "./filter.js";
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
/** Says that the page lacks what the address names. */
const brokenLink = html("p", { id: "gone", role: "alert" });

function filterPage() {
  const typed = isAnswered() ? "" : searchField.value.trim();
  const { shown, total } = applyFilter(typed);
  matchCount.value = shown < total ? `${shown} of ${total}` : "";
  showRegion();
  if (!traceView) return captionPlot(false);

  // What a search has found is known from whoever made the page. Only what is typed after that is looked up here.
  const { data } = traceView;
  const text = searchField.value.trim();
  traceView.isSelected = !typed;
  if (!typed && data.matches) traceView.test = (span) => span.isMatch;
  else traceView.test = text ? spanTest(text, data) : null;
  traceView.isDeclined = !isServed && typed !== "" && !traceView.test;
  captionPlot(!traceView.isDeclined);
  matchCount.classList.toggle("declined", traceView.isDeclined);

  if (typed && traceView.test) matchCount.value = `${counted(traceView.matching().length, "trace")} in this page${isServed ? "; Enter searches all" : ""}`;
  else if (typed) matchCount.value = isServed ? "Enter searches all traces" : `${DECLINED} It finds words, "phrases", key=value, failed and >200ms; causet view takes any search.`;
  traceView.refresh();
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
  filterPage();
}

let isTableOpen = false;

/** Goes where the address points. */
function navigate() {
  const hash = location.hash.slice(1);
  const asked = new URLSearchParams(hash);
  const [trace, number] = [asked.get("trace"), asked.get("history")];
  brokenLink.textContent = "";
  if (trace !== null) {
    if (traceView?.go(trace, asked.get("span"))) traceView.stage.scrollIntoView();
    else brokenLink.textContent = `Trace ${trace} is not in this page${eventsAddress ? " any more" : ""}.`;
    traceView?.waterfall?.selected?.element?.focus({ preventScroll: true });
  } else if (number !== null) {
    if (historyView?.go(Number(number), asked.get("mark"), Number(asked.get("op") ?? -1))) one("#history")?.scrollIntoView();
    else brokenLink.textContent = "The operation that this link names is not in this page.";
    historyView?.canvas.focus({ preventScroll: true });
  } else {
    const target = document.getElementById(hash);
    if (target?.closest("[hidden], .unmatched")) {
      searchField.value = searchField.defaultValue;
      searchField.dispatchEvent(new Event("input"));
    }
    target?.closest(".brief")?.nextElementSibling?.dispatchEvent(new Event("click"));
    for (let details = target?.closest("details"); details; details = details.parentElement?.closest("details")) details.open = true;
    target?.scrollIntoView();
    target?.focus({ preventScroll: true });
  }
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
if (!isServed) searchField.onkeydown = onKeys({ Enter: () => traceView?.nextMatch() });
main.before(topBar);
enhance(await unpack(main));
if (eventsAddress) searchForm.after(follow(eventsAddress, main, enhance));
addEventListener("hashchange", navigate);
addEventListener("popstate", () => {
  sortTables();
  traceView?.restoreOrder();
});
// A link to where the address already points causes no event.
addEventListener("click", ({ target }) => {
  if (target instanceof Element && target.closest("a")?.getAttribute("href") === location.hash) navigate();
});
navigate();
document.body.classList.add("ready");
