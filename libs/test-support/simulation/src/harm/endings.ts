/** Says how a request ends in each hop, given what happens to it in the last one. */
import { DESTINATION } from '@muster/contracts';
import type { Call, MetError, Failure, Work } from '../member/work.js';
import { bug, REFUSED, TIMEOUT } from '../week/services.js';
import type { Loss } from './loss.js';
import { getLastHop, type Hop, nameDigest, nameSeries, type Operation, type System } from './system.js';

/** A status that is no loss, or the loss that hits the request. */
export type Fate = number | Loss;

/** What the caller of a hop gets: a status, or nothing until its time is up. */
type Reply = number | 'none';

interface Result {
  /** It is undefined if the hop's agent never counts the work. */
  readonly ending: Omit<Work, 'name'> | undefined;
  readonly reply: Reply;
  readonly error?: string;
}

/** A caller gives up on the next hop after this time. */
const TIMEOUT_MS = 5000;
/** The agent counts the work of a known route as hung after this time. */
const HUNG_MS = 10_000;
const NO_HANDLER = 'There is no matching message handler defined in the remote service.';
const OWN_MS = 2;
const STORE = 'redis://store:6379';
const READ_ONLY = { code: 'READONLY', message: 'READONLY the replica takes no writes' };
const STORE_FAILURE: Failure = { class: 'remote', code: READ_ONLY.code, error: `ReplyError: ${READ_ONLY.message}` };
const STORE_ERROR: MetError = { source: 'call', name: 'ReplyError', ...READ_ONLY, via: STORE, isCallFailure: true };
const NEW_ERROR: MetError = {
  source: 'thrown',
  name: 'TypeError',
  message: 'fields is not iterable',
  at: 'parse (input.js:12)',
};
/** The agent counts the exception behind each error reply of a handler. */
const ERROR_REPLY: MetError = { source: 'thrown', name: 'RpcException' };

/** Returns one entry for each hop, the entry first. */
export function listEndings(system: System, operation: Operation, fate: Fate): (Work | undefined)[] {
  const { hops } = system;
  const results = [serve(system, operation, fate)];
  for (let at = hops.length - 2; at >= 0; at--)
    results.unshift(forward(operation, hops[at + 1]!, results[0]!, at === 0 && system.isWrapping));
  return results.map(({ ending }, at) => ending && { ...ending, name: nameSeries(operation, hops[at]!) });
}

function serve(system: System, { name, ms }: Operation, fate: Fate): Result {
  const call: Call = { to: STORE, ms: 1 };
  const isErrorReply = (status: number): boolean => status >= 400 && getLastHop(system).hasHandlers;
  const answer = (status: number, more: Partial<Work> = {}): Result => ({
    ending: { answer: status, ms, calls: [call], met: isErrorReply(status) ? ERROR_REPLY : undefined, ...more },
    reply: status,
  });
  if (typeof fate === 'number') return answer(fate);
  if (fate.form === 'hanging') return { ending: hang(system, fate), reply: 'none' };
  if (fate.form === 'unreached') {
    // Over TCP, NestJS answers that it has no handler. A broker only keeps or drops the message.
    const isAnswered = fate.evidence === 'release' && system.transport === 'tcp';
    return isAnswered ? { ending: undefined, reply: 500, error: NO_HANDLER } : { ending: undefined, reply: 'none' };
  }
  if (fate.form === 'missing-reply') return { ...answer(200), reply: 'none' };
  if (fate.form === 'failure') return { ending: { answer: bug(name), ms, calls: [call] }, reply: 500 };
  if (fate.form === 'store-down')
    return { ending: { answer: { ...REFUSED, code: '500' }, ms, calls: [{ ...call, failure: REFUSED }] }, reply: 500 };
  if (fate.form === 'store-locked') {
    const ending = hang(system, { ...fate, share: 1 })!;
    return { ending: { ...ending, calls: [{ ...call, ms: ending.ms, failure: TIMEOUT }] }, reply: 'none' };
  }
  if (fate.evidence === 'failed-call')
    return answer(fate.status, { calls: [{ ...call, failure: STORE_FAILURE }], met: STORE_ERROR });
  return answer(fate.status, fate.evidence === 'new-error' ? { met: NEW_ERROR } : {});
}

function hang(system: System, { share }: Loss): Result['ending'] {
  const giveUp = (code: string, ms: number): Result['ending'] => ({ answer: { class: 'timeout', code }, ms });
  // The agent does not count a message as hung while later messages of its handler succeed.
  if (getLastHop(system).hasHandlers) return share < 1 ? undefined : giveUp('hung', HUNG_MS);
  return system.hops.length > 1 ? giveUp('abandoned', TIMEOUT_MS) : giveUp('hung', HUNG_MS);
}

function forward(operation: Operation, callee: Hop, { ending, reply, error }: Result, isWrapping: boolean): Result {
  const to = callee.hasHandlers ? `${DESTINATION}://${nameDigest(operation)}` : `muster://${callee.service}`;
  const status = reply === 'none' ? 504 : reply;
  const failure: Failure | undefined =
    reply === 'none' ? TIMEOUT : status >= 500 ? { class: 'remote', code: String(status), error } : undefined;
  const call = { to, ms: reply === 'none' ? TIMEOUT_MS : (ending?.ms ?? 0) + 1, failure };
  // An error reply makes `send()` throw, whereas an HTTP status and a timeout of the caller's own are no errors of a call.
  const hasThrown = callee.hasHandlers && reply !== 'none' && status >= 400;
  const met: MetError | undefined = hasThrown
    ? { source: 'call', name: 'Error', via: to, isCallFailure: status >= 500 }
    : undefined;
  const passed = failure ? { ...failure, code: String(status) } : status;
  return { ending: { answer: isWrapping ? 200 : passed, ms: call.ms + OWN_MS, calls: [call], met }, reply: status };
}
