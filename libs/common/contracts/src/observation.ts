/**
 * What a member runs on, and which kinds of evidence its sender observes. With these two fields of a heartbeat, a
 * coordinator can tell "there is none" from "the sender cannot see it".
 *
 * A coordinator remembers the latest value of each field for the incarnation. Until it has one, it assumes:
 * - of a sender with `vitals.unmeasured.eventLoop`, which stands outside of its program: an unknown runtime, no evidence;
 * - of any other sender: Node, and the ten kinds that `EvidenceKind` had at first. That default never grows.
 *
 * A sender that differs from its default must therefore send the fields in every heartbeat that has `results`, because
 * a coordinator may start at any moment. Such heartbeats travel as JSON. Other senders may leave both fields out.
 */
import { z } from 'zod';

export const runtimeSchema = z.object({
  /** `node`, `python`, `java` or `go`; more may be added. A program that is not recognised is `unknown`. */
  name: z.string().min(1).max(32),
  version: z.string().max(64).optional(),
});
export type Runtime = z.infer<typeof runtimeSchema>;

/** More kinds may be added. A reader ignores the kinds that it does not know. */
export type EvidenceKind =
  /** Finished requests, messages and jobs, with their durations and failures. */
  | 'work'
  /** Finished outgoing calls, with their durations and failures. */
  | 'calls'
  /** Work and calls that are under way or were abandoned: `waiting`, `overdue`, `isStuck`, `hung` and `abandoned`. */
  | 'unfinished'
  /** Waits for a pool of connections, apart from the time at the server, with their `holders` and `transactions`. */
  | 'pools'
  /** What the process itself takes: `busyMs`, `usage`, `threadPool`, `nearLimits`, and timeouts of the class `starved`. */
  | 'own-time'
  /** The `step` at which a call fails or waits, and the `peers` at both ends of a connection. */
  | 'connections'
  /** Errors that are caught or logged: `errors` and `handled`. */
  | 'caught-errors'
  /** A message whose handler fails is counted as failed. Without this kind, a counted message may have failed. */
  | 'handler-failures'
  /** All work and calls are counted. Without this kind, the counts are those of a sample. */
  | 'full-counts'
  /** Work is reported in the first heartbeat after its end. Without this kind, it may be reported up to 6 s later. */
  | 'prompt-reports';

/** Each entry is an `EvidenceKind`. */
export const observesSchema = z.array(z.string().min(1).max(32)).max(32);

export const UNCOUNTED_MAX = 8;
export const UNCOUNTED_NAME_LENGTH_MAX = 100;

/** Work that the process does, or may do, and that is missing from its counts. */
export const uncountedSchema = z.object({
  /**
   * `package`: it has loaded a server or worker library that is not observed. `spans`: it exports spans of work that
   * are not counted. `sampled`: only a sample of its work is counted. More may be added.
   */
  kind: z.string().min(1).max(32),
  /** The package, the instrumentation that makes the spans, or who samples, such as `its callers`. */
  name: z.string().min(1).max(UNCOUNTED_NAME_LENGTH_MAX),
});
export type Uncounted = z.infer<typeof uncountedSchema>;
