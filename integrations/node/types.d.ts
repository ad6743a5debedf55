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
