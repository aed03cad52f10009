/** Plays scripts on the calls of a route or handler to a partner or database. The caller may catch their errors. */
import type { Call, Failure, MetError, Work } from '../../member/work.js';
import { SHARES } from '../loss.js';
import { pick } from '../system.js';
import { SHOP, Site } from './site.js';
import type { DrawSetting } from './stage.js';

export interface Dependency {
  readonly call: Call;
  readonly failure: Failure;
  /** The error that the caller catches. */
  readonly met: MetError;
}

const [BANK, DATABASE, REDIS] = ['https://bank.example:443', 'postgres://db:5432', 'redis://cache:6379'];
const RESET: Failure = { class: 'connect', code: 'ECONNRESET', error: 'Error: read ECONNRESET' };
const CAUGHT_RESET: MetError = { source: 'call', name: 'Error', code: RESET.code, isCallFailure: true };

export const PARTNER: Dependency = {
  call: { to: BANK, ms: 20, isPost: true },
  failure: { class: 'remote', code: '503' },
  met: { source: 'log', name: 'Error', message: 'the bank has refused' },
};
export const CACHE: Dependency = { call: { to: REDIS, ms: 1 }, failure: RESET, met: { ...CAUGHT_RESET, via: REDIS } };
export const LOOKUP: Dependency = { ...PARTNER, call: { to: 'https://hints.example:443', ms: 20 } };
export const STORE: Dependency = {
  call: { to: DATABASE, ms: 3, write: 'UPDATE orders' },
  failure: RESET,
  met: { ...CAUGHT_RESET, via: DATABASE, operation: 'UPDATE orders', isWrite: true },
};

export const CHECKOUT = 'POST /checkout';
const SAGA_STEP: Pick<Work, 'name' | 'reads'> = { name: 'handler of topic order.paid', reads: 'order.paid' };

/** Describes work that ends well, after calls that succeed or fail in the given order. */
export function describeCaller({ call, failure, met }: Dependency, ...attempts: ('good' | 'failed')[]): Work {
  const calls = attempts.map((attempt) => (attempt === 'good' ? call : { ...call, failure }));
  const ms = 2 + call.ms * calls.length;
  return { name: CHECKOUT, answer: 200, ms, calls, met: attempts.at(-1) === 'failed' ? met : undefined };
}

export const drawCalls: DrawSetting = (seed, random) => {
  const dependency = pick(random, [PARTNER, PARTNER, STORE, LOOKUP]);
  const caller = pick(random, [{ name: CHECKOUT }, { name: CHECKOUT }, SAGA_STEP]);
  const [isCaught, memberCount] = [random.chance(0.7), pick(random, [1, 1, 2, 3])];
  const good = { ...describeCaller(dependency, 'good'), ...caller };
  const caught = { ...describeCaller(dependency, 'failed'), ...caller };
  const lost = isCaught ? caught : { ...caught, met: undefined, answer: { ...dependency.failure, code: '500' } };
  return {
    lines: [
      `${SHOP} (${memberCount}): ${caller.name} calls ${dependency.call.to}`,
      `calls fail, and the work ${isCaught ? 'ends well' : 'fails'}`,
    ],
    shares: SHARES.filter((share) => share >= 0.16),
    start(second) {
      const site = new Site(seed, second);
      site.deploy(SHOP, { memberCount }, second);
      return site.toStage(({ client, isLost }, step) => site.give(SHOP, isLost ? lost : good, step, client));
    },
  };
};
