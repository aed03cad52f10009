/** Defines an example of a message, and the small shop in which most examples happen. */
import type { CallReport, ExitReport, Failures, Results } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import type { CauseKind } from '../../src/links/traits.js';
import { crashed } from '../reasons.js';
import { World } from '../world.js';

export interface Example {
  /** The kind of cause that must lead the message. */
  readonly kind: CauseKind;
  /** Says what really happens, for the reader who reviews the message. */
  readonly situation: string;
  readonly play: () => World;
}

export const DB = 'postgres://db:5432';
export const ORDERS = 'http://orders:80';
export const REFUSED = { class: 'connect', code: 'ECONNREFUSED', error: 'Error: connect ECONNREFUSED 10.0.0.5:5432' };
export const TIMEOUT = { class: 'timeout', code: 'timeout' };
export const BUG = {
  class: 'bug',
  via: '',
  error: "TypeError: Cannot read properties of undefined (reading 'rate')",
  at: 'addTax (tax.ts:41)',
};

export const failures = (more: Partial<Failures> = {}): Failures => ({
  failed: 20,
  streak: 20,
  streakMs: 5000,
  lastMs: 0,
  class: 'remote',
  code: '500',
  ...more,
});

export const works = (to: string): CallReport => ({ to, n: 20, ms: 2 });
export const fails = (to: string, failure: Partial<Failures> = {}, more: Partial<CallReport> = {}): CallReport => ({
  ...works(to),
  failures: failures(failure),
  ...more,
});

/** In the shop, `web` calls `orders`, and `orders` and `billing` share a database. Each service has two members. */
export class Shop extends World {
  private readonly results = new Map<string, Partial<Results>>();
  private readonly totals = new Map<string, { count: number; failed: number }>();

  constructor() {
    super();
    for (const service of ['web', 'orders', 'billing'])
      for (const host of ['node-a', 'node-b'])
        this.add(service, 1, { zone: 'default', tags: { host, version: '2.4.0' }, httpUrl: `http://${service}:80` });
    this.recover();
    this.run(20);
  }

  /** Returns the node ids for names, each of which is a node id or the name of a service. */
  of(...names: string[]): string[] {
    return [...this.members.values()].flatMap(({ nodeId, service }) =>
      names.includes(nodeId) || names.includes(service) ? nodeId : [],
    );
  }

  /** Makes the members report these results from now on. */
  show(name: string, results: Partial<Results>): void {
    for (const nodeId of this.of(name)) this.results.set(nodeId, results);
  }

  /** Lets the members leave, so that they send no more heartbeats. */
  stop(name: string): void {
    for (const nodeId of this.of(name)) {
      this.set(nodeId, 'LEFT');
      this.results.delete(nodeId);
      this.stopHeartbeats(nodeId);
    }
  }

  recover(): void {
    this.show('web', { calls: [works(ORDERS)] });
    for (const service of ['orders', 'billing']) this.show(service, { calls: [works(DB)] });
  }

  /** Makes a route fail by itself. */
  failRoute(name: string, route: string, failure: Partial<Failures>, calls = [works(DB)]): void {
    this.show(name, { calls, routes: [{ route, n: 20, failures: failures(failure) }] });
  }

  /** Makes a route fail on the first of these calls. */
  failOn(name: string, route: string, ...calls: CallReport[]): void {
    const { to, failures: ofCall } = calls[0]!;
    this.failRoute(name, route, { ...ofCall, code: '500', via: to }, calls);
  }

  failCheckout(failure: Partial<Failures> = {}): void {
    this.failOn('web', 'POST /checkout', fails(ORDERS, failure));
  }

  mark(name: string, status: 'DEGRADED' | 'JOINING', check: string, detail = ''): void {
    const failing = {
      cause: 'check',
      ...faultFields({ kind: 'check', name: check, detail }),
      isTotal: true,
      isOut: true,
    };
    this.set(
      this.of(name),
      status,
      { kind: 'text', text: '' },
      { failing: { ...failing, sinceUnixMs: this.nowUnixMs } },
    );
  }

  exit(nodeId: string, ending: Partial<ExitReport>): void {
    this.reports.takeExit(
      { ...this.members.get(nodeId)!, isAtStart: false, cause: 'exception', ...ending },
      this.nowUnixMs,
    );
  }

  crash(nodeId: string, error: string, frames: string): void {
    this.exit(nodeId, { error, frames });
    this.set(nodeId, 'DOWN', crashed({ kind: 'exception', error, frames }));
  }

  /** Each running member answers five requests a second. Two of them fail while one of its routes fails. */
  override run(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      for (const [nodeId, results] of this.results) {
        const { count = 0, failed = 0 } = this.totals.get(nodeId) ?? {};
        const totals = { count: count + 5, failed: failed + (results.routes?.length ? 2 : 0) };
        this.totals.set(nodeId, totals);
        if (['DOWN', 'LEFT'].includes(this.members.get(nodeId)!.status)) this.stopHeartbeats(nodeId);
        else this.report(nodeId, { results: { ...totals, ...results } });
      }
      super.run(1);
    }
  }
}

/** Defines an example in which `breakIt` breaks the shop, and the message is read some seconds later. */
export const inShop = (kind: CauseKind, situation: string, breakIt: (shop: Shop) => void, seconds = 15): Example => ({
  kind,
  situation,
  play() {
    const shop = new Shop();
    breakIt(shop);
    shop.run(seconds);
    return shop;
  },
});
