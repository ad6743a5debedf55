/** An instrumentation of OpenTelemetry. */
export interface Instrumentation {
  instrumentationName: string;
  getConfig(): object;
  setConfig(config: object): void;
}

/**
 * Records how transactions end and which rows statements return, for `causet races`. Call it after the SDK has started.
 * Further calls do nothing.
 *
 * @param instrumentations The `PgInstrumentation`, or the list with it that the SDK got.
 * @param pg The application's module `pg`.
 */
export function instrumentDatabases(
  instrumentations: Instrumentation | (Instrumentation | Instrumentation[])[],
  pg: { Client: { prototype: object } },
): void;

/** Sampling by key: with either option, every command on the selected keys is recorded, whatever the trace sampler decides. */
export interface RedisOptions {
  /** A pattern in which `*` matches any text. */
  keys?: string;
  /** The fraction of the matching keys, from 0.0001 to 1. */
  keyRatio?: number;
}

/**
 * Records the arguments and results of Redis commands, pipelines and transactions, for consistency checks and `causet races`.
 * Call it after the SDK has started. Commands without a parent span are then traced too. Further calls do nothing.
 *
 * @param instrumentations The `IORedisInstrumentation` or `RedisInstrumentation`, or the list with it that the SDK got.
 * @param library The application's module `ioredis` or `redis`.
 */
export function instrumentRedis(
  instrumentations: Instrumentation | (Instrumentation | Instrumentation[])[],
  library: object,
  options?: RedisOptions,
): void;
