/** Faults of the application's own processes, code and settings. */
import { freePort } from '@muster/testing';
import { CHARGE, RESERVE } from '../applications/nest.js';
import { withPort } from '../deploy/local-deployment.js';
import type { Fault, Faults } from '../play/fault.js';
import { type Detail, heldBy, NO_DETAIL } from '../score/enough.js';
import type { Harm } from '../score/harm.js';
import { ofBug, released } from './portable.js';

const HANGS = /\b(hang|(is|are) blocked|no reply|not respond|unanswered|tim(e|ed|ing) ?out)/i;

/** A bug that begins in the running program, as data or a feature flag would set it off. */
const switched = (says: RegExp, enough: readonly Detail[], harm: Harm, more: Partial<Fault> = {}): Faults[string] =>
  ofBug(says, enough, (_, bug) => ({ harms: [harm], inject: ({ deployment }) => deployment.switchBug(bug), ...more }));

/** One that leaves something stuck, so that the repair includes a restart. */
const sticking = (says: RegExp, enough: readonly Detail[], harm: Harm): Faults[string] =>
  ofBug(says, enough, (program, bug) => ({
    harms: [harm],
    inject({ deployment }) {
      const switchOff = deployment.switchBug(bug);
      return () => Promise.all([switchOff(), deployment.configure(program, {})]);
    },
  }));

export const PROGRAM_FAULTS: Faults = {
  'worker-stopped': ({ worker }) =>
    worker && {
      cause: { parties: [worker], enough: NO_DETAIL },
      harms: ['backlog'],
      // Muster tolerates an orderly stop for a minute.
      seconds: 80,
      inject: ({ deployment }) => deployment.kill(worker, 'SIGTERM'),
    },
  'worker-hangs': sticking(HANGS, [CHARGE], 'backlog'),
  'handler-throws': switched(/RangeError/, [RESERVE, 'The warehouse is not known'], 'failures'),
  'handler-hangs': sticking(HANGS, [RESERVE], 'failures'),
  'rebalance-loop': switched(/rebalanc|session/i, [CHARGE, /session.?timeout/i], 'backlog', { seconds: 100 }),
  // No request reaches a route.
  'middleware-hangs': switched(HANGS, NO_DETAIL, 'failures'),
  // One slow answer must not make the hang look usual.
  'route-hangs': switched(HANGS, ['GET /terms'], 'failures', {
    prepare: ({ traffic }) => traffic.ask({ path: '/terms?waitMs=12000', timeoutMs: 20_000 }),
  }),
  // Its text has the word "timeout", and calls that no request makes have been failing all along.
  'type-error': switched(/TypeError/, ['GET /terms', 'TypeError'], 'failures', { needs: { statistics: true } }),
  'pool-leak': sticking(/pool/, [heldBy('/api/cart')], 'failures'),
  'route-fails-after-gap': ofBug(/TypeError/, ['POST /orders', 'TypeError'], (program) => ({
    ...released(program, 'route', 'failures'),
    async prepare({ deployment, watch }) {
      await deployment.kill(program, 'SIGTERM');
      await watch.wait(15_000);
    },
  })),
  'wrong-setting': ofBug(/restart|setting|DATABASE_URL/, ['DATABASE_URL'], (program) => ({
    harms: ['failures'],
    async inject({ deployment }) {
      await deployment.configure(program, { DATABASE_URL: withPort(deployment.parts.database.url, await freePort()) });
      return () => deployment.configure(program, {});
    },
  })),
};
