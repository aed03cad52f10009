/** One service behind a round-robin balancer, with a leader that watches it, on virtual time. */
import type { Beat } from '@muster/contracts';
import { classOfStatus, deriveClientKey } from '@muster/counting';
import { MemoryLeader, type Watched } from '@muster/problems';
import { Marks } from '../member/marks.js';
import { Member } from '../member/member.js';
import { SIGHT, UNROUTED, type Work } from '../member/work.js';
import type { LoggedRequest } from './access-log.js';
import { copyDeeply } from './copy-deeply.js';

/** One notification that the receiver has got. */
export interface Heard {
  readonly second: number;
  readonly change: string;
  readonly isCritical: boolean;
  readonly isOpen: boolean;
  /** Tells the problems of one play apart. */
  readonly problemId: string;
  readonly title: string;
}

/** These are the defaults of a coordinator. */
const SETTINGS = { receiver: 'team', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 4 * 3_600_000 };
const FACTS = { brakes: [], groups: [], kafkas: [], bus: null, minMembers: {}, graceMs: 60_000 };
const START_UNIX_MS = 1_700_000_000_000;
/** Logs have no durations. */
const REQUEST_MS = 10;

const toWork = ({ route = UNROUTED, status }: LoggedRequest): Work => ({
  name: route,
  answer: status < 500 ? status : { class: classOfStatus(status) ?? 'other', code: String(status) },
  ms: REQUEST_MS,
});

export class Site {
  second = 0;
  private readonly leader = new MemoryLeader(SETTINGS);
  private readonly marks = new Marks();
  private readonly departed: Watched[] = [];
  private members: Member[];
  private turn = 0;

  constructor(private readonly memberCount: number) {
    this.members = this.startMembers('1.0.0');
  }

  get hasOpenProblem(): boolean {
    return this.leader.current.open.some(({ closedAtUnixMs }) => closedAtUnixMs === undefined);
  }

  /** Returns a site with the same past, so that many trials can begin at one onset. */
  copy(): Site {
    return copyDeeply(this, [SIGHT]);
  }

  /** Replaces all members at once by those of a new version. */
  release(): void {
    const nowMs = 1000 * this.second;
    for (const member of this.members) {
      this.hear(member.beat({ from: this.second - 1, until: this.second }, 'left'));
      this.departed.push({ ...member.record, status: 'LEFT', changedAtUnixMs: START_UNIX_MS + nowMs });
    }
    this.members = this.startMembers('1.1.0');
  }

  /** Plays the requests of one second. */
  play(requests: readonly LoggedRequest[]): Heard[] {
    const { members, leader } = this;
    for (const [at, request] of requests.entries())
      members[this.turn++ % members.length]!.finish(
        toWork(request),
        this.second + (at + 0.5) / requests.length,
        deriveClientKey(String(request.client)),
      );
    const second = ++this.second;
    const [nowMs, nowUnixMs] = [1000 * second, START_UNIX_MS + 1000 * second];
    for (const member of members) {
      const beat = member.beat({ from: second - 1, until: second });
      this.hear(beat);
      this.marks.take(member, members, beat, nowUnixMs);
    }
    const listed = [...members.map(({ record }) => record), ...this.departed];
    leader.tick({ nowMs, nowUnixMs, facts: { ...FACTS, sinceUnixMs: START_UNIX_MS, members: listed } });
    return leader.messages
      .splice(0)
      .flatMap(({ notifications }) => notifications)
      .map(({ change, problem: { key, openedAtUnixMs, closedAtUnixMs, severity, title } }) => ({
        second,
        change,
        isCritical: severity === 'critical',
        isOpen: closedAtUnixMs === undefined,
        problemId: `${key} ${openedAtUnixMs}`,
        title,
      }));
  }

  private startMembers(version: string): Member[] {
    const shared = { service: 'web', tags: { version }, startedAt: this.second, originUnixMs: START_UNIX_MS };
    return Array.from(
      { length: this.memberCount },
      (_, at) => new Member({ ...shared, nodeId: `web-${version}-${at}` }),
    );
  }

  private hear(beat: Beat): void {
    const nowMs = 1000 * this.second;
    this.leader.take({ kind: 'beat', nowMs, nowUnixMs: START_UNIX_MS + nowMs, beat });
  }
}
