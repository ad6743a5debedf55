// The language of `--where`, for the traces in a page. src/pipeline/context/search.rs defines it.

import { UNITS } from "./dom.js";

/** @typedef {import("./data.js").Span} Span */
/** @typedef {import("./data.js").Trace} Trace */
/** @typedef {(span: Span, trace: Trace) => boolean} SpanTest */

const DAY_MS = 86_400_000;
const SIGN = /^(==|!=|<=|>=|[<>~=])/;
const QUOTATION = /^("[^"]*"|'[^']*')/;
const DURATION = /^["']?([\d.]+) ?(ns|us|µs|ms|s|min|m|h|d)\b["']?/;
const TIME = /^["']?(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(?:Z| UTC)?(?![\w:+])["']?/;
const MESSAGE_KEYS = ["error.type", "exception.message", "exception.type", "http.route"];
/** @type {Record<string, "service" | "name" | "kind" | "status">} */
const SPAN_FIELDS = { service: "service", "service.name": "service", operation: "name", name: "name", kind: "kind", status: "status" };

/** @param {number} left @param {string} sign @param {number} right */
const holds = (left, sign, right) => (sign === "!=" ? left < right || left > right : sign.includes(left < right ? "<" : left > right ? ">" : left === right ? "=" : "never"));

/** The attributes of a span, and then those of its events, the last first. @param {Span} span */
const withEvents = (span) => [...span.attributes, ...span.events.toReversed().flatMap(([, , pairs]) => pairs)];

/** @param {string} text @returns {SpanTest} */
function hasText(text) {
  const wanted = text.toLowerCase();
  return (span, trace) => {
    const messages = withEvents(span).filter(([key]) => MESSAGE_KEYS.includes(key)).map(([, value]) => value);
    const texts = [span.service, span.name, span.error ?? "", ...span.events.map(([, name]) => name), ...messages];
    const isId = wanted.length >= 8 && (trace.id.startsWith(wanted) || trace.id === wanted.padStart(32, "0") || span.id === wanted);
    const isPlace = withEvents(span).some(([key, value]) => key === "exception.place" && value.toLowerCase() === wanted);
    return isId || isPlace || texts.some((each) => each.toLowerCase().includes(wanted));
  };
}

/** Spans are listed depth first. @param {string} relation @param {Span} span @param {Trace} trace */
function relatives(relation, span, { spans }) {
  const at = spans.indexOf(span);
  if (relation === "child" || relation === "descendant") {
    const end = spans.findIndex(({ depth }, other) => other > at && depth <= span.depth);
    return spans.slice(at + 1, end < 0 ? undefined : end).filter(({ depth }) => relation === "descendant" || depth === span.depth + 1);
  }
  const path = [];
  for (const earlier of spans.slice(0, at)) path[earlier.depth] = earlier;
  return path.slice(relation === "parent" ? Math.max(span.depth - 1, 0) : 0, span.depth);
}

/** @param {string} glob @param {boolean} isStarOnly */
function globPattern(glob, isStarOnly) {
  const escaped = glob.replace(isStarOnly ? /[.+^$()|\\?[\]{}]/g : /[.+^$()|\\]/g, "\\$&").replace(/\*+/g, ".*");
  const source = isStarOnly ? escaped : escaped.replaceAll("?", ".").replaceAll("[!", "[^").replace(/\{(.*?)\}/g, (_, list) => `(${list.replaceAll(",", "|")})`);
  return new RegExp(`^${source}$`, "s");
}

class SearchParser {
  /** @param {string} text @param {import("./data.js").Data} data */
  constructor(text, data) {
    this.rest = text.trim();
    this.resources = data.resources;
    this.latest = Math.max(0, ...data.traces.map(({ start }) => start ?? 0));
  }

  /** @param {RegExp} pattern */
  take(pattern) {
    const match = pattern.exec(this.rest);
    if (match) this.rest = this.rest.slice(match[0].length).trimStart();
    return match;
  }

  /** @param {RegExp} pattern @param {string} what */
  expect(pattern, what) {
    const match = this.take(pattern);
    if (!match) throw new SyntaxError(`expected ${what}`);
    return match;
  }

  /** @returns {SpanTest} */
  any() {
    const parts = [this.all()];
    while (this.take(/^(or|OR|\|\|)(?![^\s(])/)) parts.push(this.all());
    return (span, trace) => parts.some((test) => test(span, trace));
  }

  /** @returns {SpanTest} */
  all() {
    const parts = [this.term()];
    while (!/^($|\)|(or|OR|\|\|)(?![^\s(]))/.test(this.rest)) {
      this.take(/^(and|AND|&&)(?![^\s(])/);
      parts.push(this.term());
    }
    return (span, trace) => parts.every((test) => test(span, trace));
  }

  /** Takes the closing parenthesis after something. @template T @param {T} inner */
  closed(inner) {
    this.expect(/^\)/, "`)`");
    return inner;
  }

  quotation() {
    return this.expect(QUOTATION, "text in quotes")[0].slice(1, -1);
  }

  /** @returns {SpanTest} */
  term() {
    if (this.take(/^((not|NOT)(?![^\s(])|!(?!=))/)) {
      const inner = this.term();
      return (span, trace) => !inner(span, trace);
    }
    if (this.take(/^\(/)) return this.closed(this.any());
    if (this.take(/^text\(/)) return this.closed(hasText(this.quotation()));
    if (this.take(/^attribute\(/)) return this.attribute(this.closed(this.quotation()), this.sign());
    if (QUOTATION.test(this.rest)) {
      const name = this.quotation();
      return (span) => span.service === name || span.name === name;
    }

    const relation = this.take(/^(parent|ancestor|child|descendant)\(/)?.[1];
    if (relation) {
      const inner = this.closed(this.any());
      return (span, trace) => relatives(relation, span, trace).some((other) => inner(other, trace));
    }
    return this.measure() ?? this.word();
  }

  /** A comparison of a duration or a time. @returns {SpanTest | null} */
  measure() {
    const bound = this.take(/^(since|until)[ =](?=["']?-?\d)/)?.[1];
    if (bound) return this.start(bound === "since" ? ">=" : "<");
    if (TIME.test(this.rest)) return this.period();

    const field = this.take(/^@?(duration|trace\.duration|trace\.start)(?![\w.]):?/)?.[1];
    if (!field && !/^[<>]/.test(this.rest)) return null;
    const [sign] = this.expect(SIGN, "a comparison");
    if (field === "trace.start" || (!field && TIME.test(this.rest))) return this.start(sign);

    const nanos = this.nanos();
    return (span, trace) => holds((field === "trace.duration" ? trace : span).duration ?? NaN, sign, nanos);
  }

  nanos() {
    const [, number, unit] = this.expect(DURATION, "a duration with its unit, such as 200ms");
    return Math.round(Number(number) * (UNITS[unit] ?? (unit === "m" ? UNITS.min : 24 * UNITS.h)));
  }

  /** Milliseconds since 1970. */
  time() {
    if (this.take(/^["']?-/)) return this.latest - this.nanos() / 1e6;
    if (/^\d{10}/.test(this.rest)) return Number(this.take(/^\d+/)?.[0]) / 1e6;

    const [, day, clock = "00:00"] = this.take(TIME) ?? this.expect(/^["']?(\d{4}-\d\d-\d\d)(?!T)["']?/, "a time in UTC, such as 12:00:00");
    const time = Date.parse(`${day ?? new Date(this.latest).toISOString().slice(0, 10)}T${clock}Z`);
    return !day && time - this.latest > DAY_MS / 2 ? time - DAY_MS : time;
  }

  /** A time alone, or two with `to`. The last second is included. @returns {SpanTest} */
  period() {
    const from = this.time();
    const to = this.take(/^to (?=\d)/) ? this.time() : from;
    return (_, { start }) => start !== null && from <= start && start < to + 1000;
  }

  /** A start equals a time during one second. @param {string} sign @returns {SpanTest} */
  start(sign) {
    const time = this.time();
    return (_, { start }) => start !== null && holds(/[<>]/.test(sign) ? start - time : Math.floor((start - time) / 1000), sign, 0);
  }

  /** In `checkout >200ms`, the sign begins another term. */
  sign() {
    const value = /^[<>]=? *(.*)/.exec(this.rest)?.[1] ?? "";
    return DURATION.test(value) || TIME.test(value) ? undefined : this.take(SIGN)?.[0];
  }

  /** @returns {SpanTest} */
  word() {
    const tag = this.take(/^(service|operation|kind|status|@[\w.]+):/)?.[1];
    const word = tag ?? this.expect(/^(?:(?!!=)[^\s=<>~()"])+/, "a word, key=value or a duration such as >200ms")[0];
    const [key, sign] = [word.replace(/^@/, ""), this.sign() ?? (tag && "=")];

    if (key === "error" || key === "failed") {
      const wanted = !sign || (this.expect(/^(true|false)\b/, "true or false")[0] === "true") === (sign !== "!=");
      return ({ error }) => (error !== null) === wanted;
    }
    if (!sign) return hasText(word);
    if (Object.hasOwn(SPAN_FIELDS, key)) return this.comparison((span) => span[SPAN_FIELDS[key]], sign);
    if (key.startsWith("exception.")) return this.comparison((span) => withEvents(span).find(([own]) => own === key)?.[1], sign);
    return this.attribute(key, sign);
  }

  /** @param {string} key @param {string | undefined} sign @returns {SpanTest} */
  attribute(key, sign) {
    const valueOf = (/** @type {Span} */ span) => [...span.attributes, ...(this.resources[span.resource] ?? [])].find(([own]) => own === key)?.[1];
    if (sign && !this.take(/^(null|nil)(?![^\s)])/)) return this.comparison(valueOf, sign);
    return (span) => (valueOf(span) !== undefined) === (!sign || sign === "!=");
  }

  /** @param {(span: Span) => string | undefined} valueOf @param {string} sign @returns {SpanTest} */
  comparison(valueOf, sign) {
    const isBare = !/^["']/.test(this.rest);
    const text = isBare ? this.expect(/^[^\s)]+/, "a value")[0] : this.quotation();
    if (/[<>]/.test(sign) || (isBare && text.length < 16 && `${Number(text)}` === text)) return (span) => holds(Number(valueOf(span) || NaN), sign, Number(text));

    const pattern = sign === "~" || sign === "=" || isBare ? globPattern(text, sign !== "~") : null;
    return (span) => {
      const value = valueOf(span);
      return (value !== undefined && (pattern?.test(value) ?? value === text)) === (sign !== "!=");
    };
  }
}

/** The test of a search; null for an empty one. A mistake is a SyntaxError. @param {string} text @param {import("./data.js").Data} data */
export function spanTest(text, data) {
  if (!text.trim()) return null;
  const parser = new SearchParser(text, data);
  const test = parser.any();
  parser.expect(/^$/, "the end");
  return test;
}
