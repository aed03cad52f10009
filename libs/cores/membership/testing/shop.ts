/** One service, whose members name environments and show tokens, in an agreed state. */
import type { MemberRecord } from '@muster/contracts';
import type { Command, MemberCommand, SingleCommand } from '../src/command.js';
import { isGone, type TokenState } from '../src/member.js';
import { Membership } from '../src/membership.js';
import { changesOf } from '../src/outcome.js';
import type { Reviews } from '../src/reviews.js';
import type { MembershipSnapshot } from '../src/snapshot.js';
import { SUCCESSION_FROM } from '../src/succession.js';
import { action, command, profile, rules, T0 } from './fixtures.js';

export type Name = string | null;
export const HEAD = { term: 1, atUnixMs: T0 };

export class Shop {
  membership = new Membership(rules);
  /** The exclusions as a reader of the changes knows them. */
  readonly heard = new Map<string, string | undefined>();
  /** The wall time of the next commands. */
  nowUnixMs = T0;
  private boots = 0;

  constructor(stateVersion = SUCCESSION_FROM) {
    this.membership.raise(stateVersion);
  }

  apply(applied: Command): void {
    for (const change of changesOf(
      this.membership.apply({ index: this.membership.index + 1, term: 1, command: applied }),
    )) {
      if (change.kind === 'removed') this.heard.delete(change.nodeId);
      else if (change.kind !== 'brake') this.heard.set(change.member.nodeId, change.member.excluded?.cause);
    }
  }

  joining(nodeId: string, name: Name, token?: TokenState): MemberCommand {
    const tags: Record<string, string> = name === null ? {} : { 'muster-environment': name };
    const own = { ...profile, service: 'shop', tags, httpUrl: `http://${nodeId}` };
    const about = command('join', { nodeId, incarnation: (this.boots += 1), atUnixMs: this.nowUnixMs });
    return { ...about, kind: 'join', profile: own, ...(token && { token }) };
  }

  join(nodeId: string, name: Name, token?: TokenState): this {
    this.apply(this.joining(nodeId, name, token));
    return this;
  }

  judge(kind: MemberCommand['kind'], nodeId: string, atUnixMs = this.nowUnixMs): this {
    const incarnation = this.membership.member(nodeId)?.record.incarnation ?? 0;
    this.apply(command(kind, { nodeId, incarnation, atUnixMs, failure: 'crashed' }));
    return this;
  }

  act(kind: 'adopt' | 'evict' | 'forget', nodeId: string): this {
    this.apply(action(kind, { nodeId, atUnixMs: this.nowUnixMs }));
    return this;
  }

  later(passedMs: number): this {
    this.nowUnixMs += passedMs;
    return this;
  }

  restart(): this {
    this.membership = new Membership(
      rules,
      JSON.parse(JSON.stringify(this.membership.snapshot())) as MembershipSnapshot,
    );
    return this;
  }

  review(reviews: Reviews, nowMs = 0): SingleCommand[] {
    const commands = reviews.due(this.membership, { ...HEAD, atUnixMs: this.nowUnixMs }, nowMs);
    for (const due of commands) this.apply(due);
    return commands;
  }

  get records(): MemberRecord[] {
    return [...this.membership.all()].map(({ record }) => record);
  }

  /** The running members that get requests. */
  get serving(): string[] {
    const running = this.records.filter(({ status }) => !isGone(status) && status !== 'LEAVING');
    return running.flatMap(({ nodeId, excluded }) => (excluded === undefined ? [nodeId] : []));
  }

  get excluded(): string[] {
    return this.records.flatMap(({ nodeId, excluded }) => (excluded === undefined ? [] : [nodeId]));
  }
}

export const shopOf = (names: readonly Name[], stateVersion?: number): Shop =>
  names.reduce((shop, name, at) => shop.join(`n${at}`, name), new Shop(stateVersion));
