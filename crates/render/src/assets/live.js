// The live page: takes new content from the collector, and keeps what the reader has unfolded, focused and scrolled to.

import { all, button, one } from "./dom.js";
import { unpack } from "./data.js";

const RETRY_MS = 3000;
const FOCUSABLE = "a[href], button, summary, [tabindex]";

/** @param {string} markup The collector has escaped all text in it. */
const parse = (markup) => new DOMParser().parseFromString(markup, "text/html").body;

/** Replaces the sections, except the view of the traces. @param {HTMLElement} main @param {HTMLElement} content @param {() => void} enhance */
function replace(main, content, enhance) {
  const folds = new Map(all("details[id]", main).map((details) => [details.id, details.hasAttribute("open")]));
  const anchor = scrollY > 0 ? all(":scope > [id]", main).find((part) => part.getBoundingClientRect().bottom > 80) : undefined;
  const top = anchor?.getBoundingClientRect().top ?? 0;
  const focused = /** @type {HTMLElement} */ (document.activeElement);
  const owner = focused.closest("[id]");
  const place = owner ? all(FOCUSABLE, owner).indexOf(focused) : -1;
  const across = all(".graph, .scroll", main).map(({ scrollLeft }) => scrollLeft);
  for (const details of all("details[id]", content)) details.toggleAttribute("open", folds.get(details.id) ?? details.hasAttribute("open"));
  const kept = one("#traces", content) && one("#traces:has(.traces)", main);
  for (const part of all(":scope > :not(#rates)", main)) if (part !== kept) part.remove();
  const parts = all(":scope > *", content);
  const at = kept ? parts.findIndex(({ id }) => id === "traces") : -1;
  kept?.before(...parts.slice(0, at));
  main.append(...parts.slice(at + 1));
  enhance();
  all(".graph, .scroll", main).forEach((element, number) => (element.scrollLeft = across[number] ?? 0));
  const successor = owner && !focused.isConnected && document.getElementById(owner.id);
  if (successor) all(FOCUSABLE, successor)[place]?.focus({ preventScroll: true });
  const moved = anchor && document.getElementById(anchor.id);
  if (moved) scrollBy(0, moved.getBoundingClientRect().top - top);
}

/**
 * Follows the events at an address, and returns the button that pauses.
 * @param {string} address @param {HTMLElement} main @param {(data: import("./data.js").Data | null) => void} enhance
 */
export function follow(address, main, enhance) {
  let [latest, isPaused, isConnected] = ["", false, true];
  let queue = Promise.resolve();
  const hasSelection = () => `${getSelection()}` !== "" && !(document.activeElement instanceof HTMLInputElement);
  const show = async () => {
    if (isPaused || !latest || hasSelection() || one("#durations .chart:active")) return;
    const content = parse(latest);
    latest = "";
    const data = await unpack(content);
    replace(main, content, () => enhance(data));
    document.title = `causet: ${one("h1")?.textContent}`;
  };
  const update = () => {
    pause.textContent = !isConnected ? "No connection; trying again" : isPaused ? "Continue" : hasSelection() ? "Paused while text is selected" : "Pause";
    pause.className = pause.textContent === "Pause" ? "" : "alarm";
    queue = queue.then(show).catch(reportError);
  };
  const pause = button("Pause", () => {
    if (hasSelection() && !isPaused) getSelection()?.removeAllRanges();
    else isPaused = !isPaused;
    update();
  });
  Object.assign(pause, { id: "live", ariaLive: "polite" });

  /** @returns {EventSource} */
  const connect = () => {
    const events = new EventSource(address);
    events.addEventListener("content", (event) => {
      latest = event.data;
      update();
    });
    events.addEventListener("rates", (event) => {
      if (!isPaused) one("#rates")?.replaceWith(...parse(event.data).children);
      update();
    });
    events.onopen = events.onerror = () => {
      isConnected = events.readyState === EventSource.OPEN;
      // A browser tries again by itself only if the server did not answer. That may have had too many viewers.
      if (events.readyState === EventSource.CLOSED) setTimeout(() => connection === events && (connection = connect()), RETRY_MS);
      update();
    };
    return events;
  };
  // A browser opens at most six connections to a server, so a hidden tab gives up its own.
  let connection = document.hidden ? undefined : connect();
  document.addEventListener("visibilitychange", () => {
    connection?.close();
    connection = document.hidden ? undefined : connect();
  });

  document.addEventListener("selectionchange", update);
  addEventListener("keydown", (event) => {
    if (event.key !== " " || event.target !== document.body) return;
    event.preventDefault();
    pause.click();
  });
  return pause;
}
