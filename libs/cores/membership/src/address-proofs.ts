/**
 * Finds out who answers at the addresses of members, and drafts the commands that carry it into the agreed state. The
 * rules are in `address-proof.ts`. Coordinators, gateways and simulations differ only in their `ProofHost`.
 */
import type { Answerer } from '@muster/contracts';
import {
  answerersOf,
  type Claimant,
  isContested,
  judgeAddress,
  provableAddressesOf,
  type Question,
  questionAbout,
  wouldDisturb,
} from './address-proof.js';
import type { Command, MemberCommand, SingleCommand, VerifyCommand } from './command.js';
import { formatForeignAddress } from './exclusion.js';
import { type ForeignAddress, isGone, type Member } from './member.js';
import type { Membership } from './membership.js';

/** Each call of the host ends with its callback, within `PROOF_LIMIT_MS`. */
export interface ProofHost {
  agreed(): Pick<Membership, 'all' | 'member' | 'addresses' | 'exclusions'>;
  nowMs(): number;
  /** Whether the probe port of the claimant answers as that process. */
  probe(claimant: Claimant, answer: (isReached: boolean) => void): void;
  /** Whom the server at the URL names; null if nothing answers. */
  ask(httpUrl: string, answer: (named: readonly Answerer[] | null) => void): void;
}

/** The proof for the members that one entry lets join. */
export interface JoinProof {
  /** How long the entry may wait for it. Zero if it has nothing to wait for. */
  readonly waitMs: number;
  /** Adds what is known by now to each `join` and `describe`, so that no request goes astray between two entries. */
  readonly stamped: <C extends Command>(command: C) => C;
  /** What follows for the other members at those addresses. Call it once the entry is applied. */
  verdicts(head: Head): VerifyCommand[];
}

type Head = Pick<VerifyCommand, 'term' | 'atUnixMs'>;
type Announcement = Extract<MemberCommand, { kind: 'join' | 'describe' }>;

interface Inquiry {
  /** The processes that announced the address when it was asked. The answer says nothing about later ones. */
  readonly claimants: ReadonlySet<string>;
  /** Undefined while the answer is awaited, and null if nothing has answered. */
  answerers?: readonly Answerer[] | null;
  /** The pause before the question is repeated, and when that ends. */
  readonly pauseMs: number;
  againAtMs: number;
}

export const PROOF_LIMIT_MS = 1000;
/** A join waits only this long, unless another service announces its address, because a firewall may never answer. */
const JOIN_WAIT_MS = 250;
/** An address that is silent or foreign is asked again, after a pause that doubles. */
const PAUSE_MS = { first: 1000, max: 30_000 };
/** Open questions. Those that no join waits for leave room for those that one does. */
const OPEN_MAX = { joining: 512, other: 128 };

const idOf = ({ nodeId, incarnation }: Claimant): string => `${nodeId} ${incarnation}`;
const isAnnouncement = (command: Command): command is Announcement =>
  command.kind === 'join' || command.kind === 'describe';
const claimantOf = ({ nodeId, incarnation, profile }: Announcement): Claimant => ({ nodeId, incarnation, ...profile });

export class AddressProofs {
  private readonly inquiries = new Map<string, Inquiry>();
  private openCount = 0;
  private hasNewProcess = false;
  /** Every change replaces the object of a member, so those that are in here need no look. */
  private seen = new WeakSet<Member>();
  /** The addresses at which the next round looks. */
  private readonly unsettled = new Set<string>();

  constructor(private readonly host: ProofHost) {}

  /** Asks about the addresses that `command` announces, and calls `done` when all have answered. */
  beforeJoin(command: Command, done: () => void): JoinProof {
    const joining = (command.kind === 'many' ? command.commands : [command]).filter(isAnnouncement).map(claimantOf);
    const claims = joining.flatMap((claimant) =>
      provableAddressesOf(claimant).map((address) => ({ address, claimant })),
    );
    const own = new Map<string, Inquiry>();
    let waitMs = 0;
    const doneOnce = countDown(done);
    for (const [address, atAddress] of Map.groupBy(claims, (claim) => claim.address)) {
      if (this.openCount >= OPEN_MAX.joining) break;
      const newcomers = atAddress.map(({ claimant }) => claimant);
      const { running, all } = this.claimantsAt(address, newcomers);
      const inquiry = this.inquire(address, { running, all }, PAUSE_MS.first, doneOnce.add());
      own.set(address, inquiry);
      if (inquiry.answerers === undefined)
        waitMs = Math.max(waitMs, isContested(running) ? 2 * PROOF_LIMIT_MS : JOIN_WAIT_MS);
    }
    doneOnce.close();
    // A new process may be what a silent address leads to, under whatever address it announces itself.
    if (claims.length > 0) this.hasNewProcess = true;
    return {
      waitMs,
      stamped: (stamped) => this.stamped(stamped, own),
      verdicts: (head) => [...own.keys()].flatMap((address) => this.verdictsAt(address, head)),
    };
  }

  /** Asks what is due, and returns the verdicts that the agreed state lacks. Call it regularly while leading. */
  due(head: Head): VerifyCommand[] {
    const [agreed, nowMs] = [this.host.agreed(), this.host.nowMs()];
    for (const member of agreed.all()) {
      if (this.seen.has(member)) continue;
      this.seen.add(member);
      for (const address of provableAddressesOf(member.record)) this.unsettled.add(address);
    }
    for (const [address, inquiry] of this.inquiries) {
      if (inquiry.answerers === null && this.hasNewProcess) inquiry.againAtMs = nowMs;
      if (!agreed.addresses.has(address) && !isOpen(inquiry)) this.inquiries.delete(address);
      else if (inquiry.againAtMs <= nowMs) this.unsettled.add(address);
    }
    this.hasNewProcess = false;
    const addresses = [...this.unsettled];
    this.unsettled.clear();
    return addresses.flatMap((address) => {
      const verdicts = this.verdictsAt(address, head);
      // A verdict that is not agreed on is still due in the next round.
      if (verdicts.length > 0 || this.openCount >= OPEN_MAX.other) this.unsettled.add(address);
      else this.askIfDue(address, nowMs);
      return verdicts;
    });
  }

  /** Call when leadership is lost, because the next term must see for itself. */
  reset(): void {
    this.inquiries.clear();
    this.seen = new WeakSet();
  }

  private askIfDue(address: string, nowMs: number): void {
    const last = this.inquiries.get(address);
    if (last !== undefined && isOpen(last)) return;
    const claimants = this.claimantsAt(address, []);
    const { running } = claimants;
    if (running.some((claimant) => last?.claimants.has(idOf(claimant)) !== true))
      return void this.inquire(address, claimants, PAUSE_MS.first);
    if (last === undefined || nowMs < last.againAtMs) return;
    const isForeign = ({ nodeId }: Claimant): boolean =>
      this.host.agreed().member(nodeId)?.foreignAddress?.address === address;
    if (running.some((claimant) => last.answerers === null || isForeign(claimant)))
      this.inquire(address, claimants, Math.min(2 * last.pauseMs, PAUSE_MS.max));
    else last.againAtMs = Infinity;
  }

  private claimantsAt(address: string, newcomers: readonly Claimant[]): Claimants {
    const replaced = new Set(newcomers.map(({ nodeId }) => nodeId));
    const listed = this.host
      .agreed()
      .addresses.membersAt(address)
      .map(({ record }) => record)
      .filter((record) => record.status !== 'LEFT' && !replaced.has(record.nodeId))
      .filter((record) => provableAddressesOf(record).includes(address));
    return {
      running: [...listed.filter(({ status }) => !isGone(status) && status !== 'LEAVING'), ...newcomers],
      all: [...listed, ...newcomers],
    };
  }

  private inquire(address: string, { running, all }: Claimants, pauseMs: number, done?: () => void): Inquiry {
    const inquiry: Inquiry = { claimants: new Set(all.map(idOf)), pauseMs, againAtMs: Infinity };
    this.inquiries.set(address, inquiry);
    this.openCount += 1;
    const answer = (answerers: readonly Answerer[] | null): void => {
      this.openCount -= 1;
      inquiry.answerers = answerers;
      inquiry.againAtMs = this.host.nowMs() + pauseMs;
      this.unsettled.add(address);
      done?.();
    };
    const question = questionAbout(address, running, all);
    if (question === null) answer([]);
    else this.put(question, answer);
    return inquiry;
  }

  /** The probe ports come first, so that no request reaches an application whose agent would not answer it. */
  private put({ probed, httpUrl }: Question, answer: (answerers: readonly Answerer[] | null) => void): void {
    const reachedIds = new Set<string>();
    const probes = countDown(() => {
      const reached = probed.filter(({ nodeId }) => reachedIds.has(nodeId));
      if (httpUrl === null || wouldDisturb(reached)) answer(answerersOf(reached, null));
      else this.host.ask(httpUrl, (named) => answer(answerersOf(reached, named)));
    });
    for (const claimant of probed) {
      const done = probes.add();
      this.host.probe(claimant, (isReached) => {
        if (isReached) reachedIds.add(claimant.nodeId);
        done();
      });
    }
    probes.close();
  }

  /** Undefined if the inquiries say nothing new about the claimant. `known` is its verdict so far. */
  private judge(
    claimant: Claimant,
    inquiries: ReadonlyMap<string, Inquiry>,
    known?: ForeignAddress,
  ): ForeignAddress | null | undefined {
    const environment = this.host.agreed().exclusions.environmentOf(claimant.service);
    let verdict: null | undefined;
    for (const address of provableAddressesOf(claimant)) {
      const inquiry = inquiries.get(address);
      if (!inquiry?.answerers || !inquiry.claimants.has(idOf(claimant))) continue;
      const foreign = judgeAddress(claimant, address, inquiry.answerers, environment);
      // A verdict stands while any stranger answers, so that strangers who take turns cause no events.
      if (foreign !== null) return known?.address === address ? undefined : foreign;
      if (known?.address === address) verdict = null;
    }
    return verdict;
  }

  private stamped<C extends Command>(command: C, inquiries: ReadonlyMap<string, Inquiry>): C {
    if (command.kind === 'many')
      return { ...command, commands: command.commands.map((single: SingleCommand) => this.stamped(single, inquiries)) };
    const foreignAddress = isAnnouncement(command) && this.judge(claimantOf(command), inquiries);
    return foreignAddress ? { ...command, foreignAddress } : command;
  }

  private verdictsAt(address: string, head: Head): VerifyCommand[] {
    const members = this.host.agreed().addresses.membersAt(address);
    return members.flatMap((member) => this.verdictOn(member, head) ?? []);
  }

  /** A member whose address is taken gets no requests as it is. */
  private verdictOn({ record, foreignAddress: known }: Member, head: Head): VerifyCommand | null {
    if (record.status === 'LEFT' || record.addressTakenBy !== undefined) return null;
    const foreignAddress = this.judge(record, this.inquiries, known);
    if (foreignAddress === undefined) return null;
    const about = { kind: 'verify', ...head, nodeId: record.nodeId, incarnation: record.incarnation } as const;
    return foreignAddress === null
      ? { ...about, reason: { kind: 'address-verified' } }
      : {
          ...about,
          foreignAddress,
          reason: { kind: 'excluded', detail: formatForeignAddress(record, foreignAddress) },
        };
  }
}

interface Claimants {
  readonly running: readonly Claimant[];
  /** Includes those that are DOWN or LEAVING, which may have given the port up, and which a caller may still try. */
  readonly all: readonly Claimant[];
}

const isOpen = ({ answerers }: Inquiry): boolean => answerers === undefined;

/** Calls `done` once `close`, and each function that `add` has returned, have been called. */
function countDown(done: () => void): { add(): () => void; close(): void } {
  let count = 1;
  const close = (): void => {
    count -= 1;
    if (count === 0) done();
  };
  const add = (): (() => void) => {
    count += 1;
    return close;
  };
  return { add, close };
}
