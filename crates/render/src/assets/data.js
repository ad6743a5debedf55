// The data that html/data.rs embeds.

import { one } from "./dom.js";

/** @typedef {[string, string][]} Pairs */

/**
 * @typedef {object} Span Times are nanoseconds from the start of its trace.
 * @property {string} id
 * @property {number} depth
 * @property {string} service
 * @property {string | null} node
 * @property {string} name
 * @property {string} kind
 * @property {string} status
 * @property {number | null} start
 * @property {number | null} duration
 * @property {number} own
 * @property {string} [title]
 * @property {number} skew
 * @property {[number, number][]} critical
 * @property {string | null} error
 * @property {string[]} notes
 * @property {Pairs} attributes
 * @property {[number, string, Pairs][]} events
 * @property {Pairs} links
 * @property {number} resource
 * @property {boolean} isMatch Whether it matches the search that the page was made for.
 */

/** @typedef {{id: string, start: number | null, duration: number, extent: number, total: number, errors: number, reason: string, spans: Span[], request: string[]}} Trace The request is the service and the title of the span that handles it. */
/** @typedef {{column: number, row: number, traces: number, id: string}} Dot */
/** @typedef {{lines: number, folded: number, raised: boolean}} StackPart `folded` counts frames of libraries. */
/** @typedef {{caller: string, callee: string, calls: number, errors: number, p50: number, p99: number, change: string | null}} Call */
/** @typedef {{service: string, name: string, p50: number, p95: number, slower: boolean}} Normal */
/** @typedef {{card: string, title: string, operations: number[], failed: number | null}} Mark */

/**
 * @typedef {object} Columns A history. Calls and returns are ranks; `times`, `index`, `call` and `line` are differences.
 * @property {string} name
 * @property {number} total
 * @property {number} origin
 * @property {string[]} processes
 * @property {{name: string, initial: string | null, stuck: number | null}[]} keys
 * @property {{kind: string, nodes: string[], from: number, to: number}[]} faults
 * @property {Mark[]} marks
 * @property {number[]} times
 * @property {number[]} index
 * @property {number[]} call
 * @property {number[]} line
 * @property {number[]} length
 * @property {number[]} process
 * @property {number[]} key
 * @property {number[]} status
 * @property {string[]} label
 * @property {string[]} span
 * @property {number[]} step
 * @property {string[]} state
 */

/**
 * @typedef {object} Causality The order of the events in an excerpt, including paths through omitted events.
 * @property {boolean} exact Whether it is independent of timestamps.
 * @property {string[]} lanes
 * @property {number[][]} vectors For each event, an entry for each lane.
 * @property {number[]} own The lane of each event.
 * @property {number[][]} unknown For each event, the preceding ones whose relation to it depends on missing data.
 */

/**
 * @typedef {object} Excerpt The part of a run that shows a violation, a server fault or a trace.
 * @property {Causality | null} causality
 * @property {{name: string, is_client: boolean}[]} nodes
 * @property {{node: number, time: number, label: string, span: string | null, trace: string | null}[]} events
 * @property {{from: number, to: number | null, to_node: number, label: string}[]} messages
 * @property {{kind: string, nodes: string[], start: number, end: number | null, blamed: boolean}[]} faults
 * @property {(number | null)[]} steps The event of each step.
 * @property {string | null} culprit
 * @property {number} omitted
 * @property {boolean} timed
 * @property {number} origin
 */

/**
 * @typedef {object} Data
 * @property {Columns[]} histories
 * @property {number} allHistories
 * @property {Trace[]} traces
 * @property {number} allTraces
 * @property {Pairs[]} resources
 * @property {string[]} privateKeys
 * @property {(string[] | null)[]} requests For each trace.
 * @property {(string[] | null)[] | null} matches For each trace, the ids of the spans that the page's own search has found.
 * @property {{trace: number, span: number, event: number | null, attribute: number, parts: StackPart[]}[]} stacks
 * @property {Map<string, StackPart[]>} stackParts The same by the text of each stack.
 * @property {Dot[]} dots
 * @property {Call[]} calls
 * @property {number} allCalls
 * @property {Normal[]} normal
 * @property {string | null} suspect
 * @property {string | null} suspectSeenBy The service whose spans show it; a database has no spans of its own.
 * @property {Excerpt[]} why
 * @property {(Excerpt | null)[]} faultDiagrams For each server fault.
 * @property {Record<string, Excerpt | undefined>} traceDiagrams By trace id.
 */

/** Characters that reorder text or control a terminal; the markup has them replaced too. */
const WILD = /[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

/** @param {ParentNode} root @returns {Promise<Data | null>} */
export async function unpack(root) {
  const packed = one("#data", root)?.textContent;
  if (!packed) return null;
  const text = atob(packed);
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  const source = /** @type {ReadableStream<BufferSource>} */ (new Response(bytes).body);
  const json = await new Response(source.pipeThrough(new DecompressionStream("gzip"))).text();

  /** @type {Data} */
  const data = JSON.parse(json.replace(WILD, "\ufffd"));
  data.traces.forEach((trace, number) => {
    const matches = new Set(data.matches?.[number]);
    trace.request = data.requests[number] ?? [trace.spans[0]?.service ?? "", trace.spans[0]?.name ?? ""];
    for (const span of trace.spans) span.isMatch = matches.has(span.id);
  });
  data.stackParts = new Map(data.stacks.map(({ trace, span, event, attribute, parts }) => {
    const { attributes, events } = data.traces[trace].spans[span];
    return [(event === null ? attributes : events[event][2])[attribute][1], parts];
  }));
  return data;
}
