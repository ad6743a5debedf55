// Looks up terms in the spans that a page has. This is not the language of `--where`, whose only parser is in
// crates/pipeline/src/context/search.rs: a served page sends its search there, and a saved page declines whatever is no list of terms.
//
// The terms are those that clicks and drags write, and words. tests/page/search.test.mjs checks that they find the same traces here.

import { UNITS, literally } from "./dom.js";

/** @typedef {import("./data.js").Span} Span */
/** @typedef {import("./data.js").Trace} Trace */
/** @typedef {(span: Span, trace: Trace) => boolean} SpanTest */

const TERM = /(?:attribute\("[^"]*"\)|"[^"]*"|(?<![^\s=])'[^']*'|\S)+/g;
/** Words that the language reads as syntax, or as a time. */
const RESERVED = /^(and|or|not|AND|OR|NOT|&&|\|\||since|until|(service|operation|kind|status|duration)(:.*)?|@.*:.*|\d\d:\d\d.*)$/;
/** Besides names and errors, these are searched for any part of a word. */
const MESSAGE_KEYS = ["error.type", "exception.message", "exception.type", "http.route"];
/** @type {Record<string, "service" | "name" | "kind" | "status">} */
const SPAN_FIELDS = { service: "service", "service.name": "service", operation: "name", name: "name", kind: "kind", status: "status" };

/** @param {number} left @param {string} sign @param {number} right */
const holds = (left, sign, right) => (left < right ? sign[0] === "<" : left > right ? sign[0] === ">" : left === right && sign[1] === "=");

/** The attributes of the events of a span, the last event first. @param {Span} span */
const ofEvents = (span) => span.events.toReversed().flatMap(([, , pairs]) => pairs);

/** @param {string} text @param {import("./data.js").Data} data @returns {SpanTest} */
function textTest(text, { resources }) {
  const wanted = text.toLowerCase();
  const edge = (/** @type {string | undefined} */ letter, /** @type {string} */ guard) => (/[a-z\d]/.test(letter ?? "") ? guard : "");
  // The number in a stand-in such as ‹7› is no part of the data.
  const whole = new RegExp(`${edge(wanted[0], "(?<![a-z\\d‹])")}${literally(wanted)}${edge(wanted.at(-1), "(?![a-z\\d])")}`, "i");

  return (span, trace) => {
    const { service, name, node, title, events, attributes } = span;
    const pairs = [...attributes, ...ofEvents(span), ...(resources[span.resource] ?? [])];
    const messages = [service, name, span.error ?? "", ...events.map((event) => event[1]), ...pairs.filter(([key]) => MESSAGE_KEYS.includes(key)).map(([, value]) => value)];
    const headings = [`${service} ${name}`, `${service} ${title ?? ""}`, ...(node === null ? [] : [`${service}/${node} ${name}`, `${service} on ${node}`])];
    const isId = wanted.length >= 8 && (trace.id.startsWith(wanted) || trace.id === wanted.padStart(32, "0") || span.id === wanted);
    return isId || messages.some((each) => each.toLowerCase().includes(wanted)) || [...headings, ...pairs.map(([, value]) => value)].some((each) => whole.test(each));
  };
}

/** The values that a key has in a span. @param {string} key @param {import("./data.js").Data} data @returns {(span: Span) => string[]} */
function valuesOf(key, { traces, resources }) {
  if (Object.hasOwn(SPAN_FIELDS, key)) return (span) => [span[SPAN_FIELDS[key]]];
  const name = /^attribute\("(.*)"\)$/.exec(key)?.[1] ?? key;
  const among = (/** @type {import("./data.js").Pairs} */ pairs, wanted = name) => pairs.filter(([own]) => own === wanted).map(([, value]) => value);
  if (/^exception\.(type|message|stacktrace|place)$/.test(key)) return (span) => among([...span.attributes, ...ofEvents(span)]).slice(0, 1);

  const own = (/** @type {Span} */ span) => among([...span.attributes, ...(resources[span.resource] ?? [])]).slice(0, 1);
  if (traces.some(({ spans }) => spans.some((span) => own(span).length > 0))) return own;
  return (span) => [...among(ofEvents(span)), ...among(ofEvents(span), name.replace(/^event\./, ""))];
}

/** Null for a term that needs the parser. @param {string} term @param {import("./data.js").Data} data @returns {SpanTest | null} */
function termTest(term, data) {
  if (term === "failed" || term === "error") return ({ error }) => error !== null;

  const [, field, sign, number, unit] = /^(trace\.duration|duration)?([<>]=?)([\d.]+)(ns|us|µs|ms|s|min|h)$/.exec(term) ?? [];
  if (unit) return (span, trace) => holds((field === "trace.duration" ? trace : span).duration ?? NaN, sign, Math.round(Number(number) * UNITS[unit]));

  const [, side, time] = /^trace\.start([<>]=?)(\d{4}-\d\d-\d\dT[\d:.]+)$/.exec(term) ?? [];
  if (time) return (_, { start }) => holds(start ?? NaN, side, Date.parse(`${time}Z`));

  const [, key, equals, quote, value] = /^([\w.-]+|attribute\("[^"]*"\))(==?)(["']?)(.+)\3$/.exec(term) ?? [];
  if (key) {
    if (/^(error|failed|since|until|duration|trace\.(start|duration))$/.test(key) || (!quote && /^(null|nil)$|[)"']/.test(value))) return null;
    const pattern = new RegExp(`^${(quote && equals === "==" ? [value] : value.split("*")).map(literally).join(".*")}$`, "s");
    const values = valuesOf(key, data);
    return (span) => values(span).some((each) => pattern.test(each));
  }

  const [, , phrase] = /^(["'])(.*)\1$/.exec(term) ?? [];
  if (phrase === undefined) return RESERVED.test(term) || /^['!]|[=<>~()"]/.test(term) ? null : textTest(term, data);
  const isNamed = (/** @type {Span} */ { service, name }) => service === phrase || name === phrase;
  return data.traces.some(({ spans }) => spans.some(isNamed)) ? isNamed : textTest(phrase, data);
}

/** The test that a span has all terms of a text; null if the text is anything else. @param {string} text @param {import("./data.js").Data} data @returns {SpanTest | null} */
export function spanTest(text, data) {
  const tests = (text.match(TERM) ?? []).map((term) => termTest(term, data));
  return tests.includes(null) ? null : (span, trace) => tests.every((test) => test?.(span, trace));
}
