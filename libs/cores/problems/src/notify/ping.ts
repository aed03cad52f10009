/**
 * Reads the answer of a dead man's switch, which is an outside service that raises an alarm
 * when Muster stops calling it.
 */

/**
 * Maps the response bodies with which Healthchecks ignores a ping to an explanation. The body must be read, because
 * Healthchecks answers with status 200 even if it did not count the ping.
 */
const IGNORED_PINGS: ReadonlyMap<string, string> = new Map([
  ['OK (not found)', 'it knows no check at this address'],
  ['OK (rate limited)', 'it ignored the call, because calls come too often'],
]);

/** Returns why a ping was not counted although its status meant success, or null if the ping was counted. */
export const pingFault = (body: string): string | null => IGNORED_PINGS.get(body.trim()) ?? null;
