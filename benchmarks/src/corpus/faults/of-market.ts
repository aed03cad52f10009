/** Faults whose cause is easy to name, and whose details, severity or later messages are easy to get wrong. */
import { checkout, withExporter } from '../applications/market.js';
import { asksFor, inTurn, type Request } from '../deploy/application.js';
import type { Faults } from '../play/fault.js';
import { loadedBy, MEMORY, NO_DETAIL } from '../score/enough.js';
import { ofBug } from './portable.js';

/** Longer than the window of any figure of a member. */
const PAUSE_MS = 15_000;
/** A worker without a port or a queue needs this to become a member. */
const JOINS = { MUSTER_JOIN: 'start' };

/** Of 25 requests, two are checkouts. A third of those have a voucher, and two of three exports throw. */
function mostlyBrowsing(at: number): Request {
  const round = Math.floor(at / 25);
  if (at % 25 === 6) return { path: round % 3 === 0 ? '/export?format=csv' : '/export', mayFail: true };
  if (at % 25 === 0 || at % 25 === 12) return checkout((round + (at % 25) / 12) % 3 === 0);
  return { path: '/' };
}

export const MARKET_FAULTS: Faults = {
  'analytics-stopped': (application, name) =>
    asksFor(application, name) && {
      cause: { parties: ['provider'], enough: NO_DETAIL },
      harms: [],
      needs: { proxy: 'provider' },
      inject({ deployment }) {
        deployment.part('proxy').cut();
        return () => deployment.part('proxy').mend();
      },
    },
  // A second server is away meanwhile, so that the first is not the only suspect.
  'analytics-uncalled': (application, name) =>
    asksFor(application, name) && {
      cause: { parties: ['provider'], enough: NO_DETAIL, isSteady: true },
      harms: [],
      needs: { statistics: true, proxy: 'statistics' },
      seconds: 145,
      async prepare({ deployment, watch }) {
        deployment.part('proxy').cut();
        await watch.wait(PAUSE_MS);
      },
      async inject({ deployment, watch }) {
        deployment.part('provider').refusal = 503;
        await watch.wait(25_000);
        const resume = deployment.switchBug('analytics-uncalled');
        return () => {
          deployment.part('provider').refusal = null;
          return Promise.all([resume(), deployment.part('proxy').mend()]);
        };
      },
    },
  // Four in five requests are checkouts, and two in five of those fail.
  'checkouts-fail': ofBug(/TypeError/, ['POST /checkout', 'TypeError'], (_, bug) => ({
    harms: ['failures'],
    needs: { instances: 2 },
    customers: {
      requestsPerSecond: 6,
      request: (at) =>
        at % 5 === 0 ? { path: inTurn(at, ['/products/1', '/reviews/1']) } : checkout(Math.floor((7 * at) / 5) % 5 < 2),
    },
    inject: ({ deployment }) => deployment.switchBug(bug),
  })),
  'bug-beside-old-bug': ofBug(/\/checkout/, ['POST /checkout', 'TypeError'], (_, bug) => ({
    harms: ['route failures'],
    customers: { requestsPerSecond: 30, request: mostlyBrowsing },
    isNeverCalm: true,
    warmUpSeconds: 90,
    seconds: 90,
    inject({ deployment }) {
      deployment.switchBug(bug);
      return () => deployment.switchBug('none-left');
    },
  })),
  'pinned-member-fails': ofBug(/TypeError/, [/web-\d+/, 'TypeError'], (_, bug) => ({
    harms: ['failures'],
    needs: { instances: 2, isPinned: true },
    inject: ({ deployment }) => deployment.switchBug(bug),
  })),
  // The service is slow at first. With more customers its queries time out, though the database is idle.
  'cpu-overload': ofBug(/its own code|CPU/, ['GET /products/:id'], (_, bug) => ({
    harms: ['failures'],
    customers: { requestsPerSecond: 3 },
    async inject({ deployment, traffic, watch }) {
      const switchOff = deployment.switchBug(bug);
      await watch.wait(60_000);
      traffic.scale(3);
      return () => (traffic.scale(1), switchOff());
    },
  })),
  // Its requests hang. It is then asked to stop, closes its port, and waits for the same lock.
  'shutdown-hangs': ({ bugs }, name) =>
    bugs?.[name] !== undefined && {
      cause: { parties: [bugs[name]], enough: NO_DETAIL },
      harms: ['failures'],
      seconds: 100,
      async inject({ application, deployment, watch }) {
        const [switchOff, web] = [deployment.switchBug(name), deployment.firstOf(application.web)];
        await watch.wait(30_000);
        process.kill(web.pid, 'SIGTERM');
        return async () => {
          switchOff();
          await web.stop('SIGKILL');
          web.start();
        };
      },
    },
  'batch-fills-pooler': (application, name) =>
    asksFor(application, name) && {
      cause: { parties: ['database', 'reviews'], enough: [loadedBy('reviews')] },
      harms: ['slowdown'],
      needs: { poolerSize: 5 },
      seconds: 75,
      inject: ({ deployment }) => deployment.switchBug(name),
    },
  // It has never been a member.
  'worker-never-starts': ofBug(/crash|exit/, ['EXPORT_BUCKET is not set'], (program) => ({
    harms: ['crashes'],
    programs: withExporter({ instances: 0 }),
    async inject({ deployment }) {
      const worker = await deployment.add(program);
      worker.start({ BUG: 'start' });
      return () => worker.restart(JOINS);
    },
  })),
  // One query fills the heap, too quickly for a warning.
  'worker-out-of-heap': ofBug(/crash|heap|memory/, [MEMORY], (_, bug) => ({
    harms: ['crashes'],
    programs: withExporter({ env: JOINS }),
    inject: ({ deployment }) => deployment.switchBug(bug),
  })),
  // After the pause, no window holds a request that has succeeded.
  'all-requests-fail': (application, name) =>
    asksFor(application, name) && {
      cause: { parties: ['database'], enough: NO_DETAIL, isTotal: true },
      harms: ['failures'],
      async prepare({ traffic, watch }) {
        traffic.scale(0);
        await watch.wait(PAUSE_MS);
      },
      async inject({ deployment, traffic, watch }) {
        const repair = await deployment.stopDatabase();
        await watch.wait(1000);
        traffic.scale(1);
        return repair;
      },
    },
};
