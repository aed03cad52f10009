/** Runs the lines of a recording through today's rules. */
import type { Notification, Problem } from '@muster/contracts';
import { formatCount, formatSeconds } from '@muster/explain';
import type { Watched } from '../input/facts.js';
import { webhookProblemOf } from '../notify/formats.js';
import { type Sender, textOf } from '../notify/text.js';
import { listed } from '../state/review.js';
import { MemoryLeader, type Message } from '../step/memory-leader.js';
import { StepState, type Tick } from '../step/step.js';
import { type Explanation, explanationOf, type Stages } from '../text/explanation.js';
import { type Header, type Line, type TickLine, verdictsOf } from './lines.js';

export interface Difference {
  readonly atUnixMs: number;
  readonly recorded: readonly string[];
  readonly replayed: readonly string[];
}

export interface ExplainedMessage extends Message {
  /** If asked for: what each stage had made when it was sent. */
  readonly explanation?: Explanation;
}

export interface ReplayResult {
  readonly fromUnixMs: number;
  readonly untilUnixMs: number;
  /** Those that were open at some time of the recording, as they are at its end. */
  readonly problems: readonly Problem[];
  readonly messages: readonly ExplainedMessage[];
  /** The first tick that the recording coordinator judged otherwise. */
  readonly difference: Difference | null;
  /** What the recording lacks, as phrases. */
  readonly lacks: readonly string[];
}

/** A message as a webhook with default settings would get it. */
export function described(
  { atUnixMs, notifications }: Message,
  formatTime: Sender['formatTime'],
): { atUnixMs: number; text: string; problems: Omit<Notification['data']['problems'][number], 'link'>[] } {
  const sender = { cluster: 'muster', pageUrl: null, hasReasons: true, omittedCount: 0, formatTime };
  return {
    atUnixMs,
    text: textOf(notifications, { ...sender, nowUnixMs: atUnixMs }),
    problems: notifications.map((notification) => webhookProblemOf(notification, sender)),
  };
}

/** A leader ticks once a second. */
const GAP_MS = 5000;
/** Figures cover 10 s. Until they are complete, a replay would end the problems that were open at its start. */
const WARM_UP_MS = 12_000;

export class Replay {
  private readonly leader: MemoryLeader;
  private facts: TickLine['facts'] = {};
  private readonly members: Watched[] = [];
  private span: { readonly fromUnixMs: number; untilUnixMs: number } | undefined;
  private warmAtMs: number | undefined;
  private needsStored = true;
  private difference: Difference | null = null;
  private droppedCount = 0;
  private gapMs = 0;
  private stages: Stages | undefined;
  private readonly messages: ExplainedMessage[] = [];

  constructor(
    private readonly header: Header,
    redact?: StepState['redact'],
    isExplaining = false,
  ) {
    const stepState = new StepState(redact);
    if (isExplaining) stepState.onStages = (stages) => (this.stages = stages);
    this.leader = new MemoryLeader(header.settings, stepState);
  }

  /** May throw for a line that no recorder has written. */
  take(line: Line): void {
    if (line.kind === 'tick') this.tick(line);
    else if (line.kind === 'dropped') this.droppedCount += line.count;
    else if (line.kind !== 'muster-recording' && line.kind !== 'end') this.leader.take(line);
    this.needsStored ||= line.kind === 'election';
  }

  /** Null without a tick. */
  result(): ReplayResult | null {
    const { span, leader, header, droppedCount, gapMs, difference } = this;
    if (span === undefined) return null;
    const { problems, closed } = listed(leader.current, span.untilUnixMs);
    const lateMs = span.fromUnixMs - header.openedAtUnixMs;
    return {
      ...span,
      problems: [...problems, ...closed.filter(({ closedAtUnixMs = 0 }) => closedAtUnixMs >= span.fromUnixMs)],
      messages: this.messages,
      difference,
      lacks: [
        ...(lateMs > 0 ? [`the first ${formatSeconds(lateMs)} of the problem`] : []),
        ...(gapMs > 0 ? [`${formatSeconds(gapMs)} of evaluations, as when another coordinator led`] : []),
        ...(droppedCount > 0 ? [`${formatCount(droppedCount, 'heartbeat')} beyond the recorder's limit`] : []),
        ...(header.hasTexts ? [] : ['the texts of errors']),
      ],
    };
  }

  private tick(line: TickLine): void {
    const { leader, members } = this;
    const { nowMs, nowUnixMs, stored, verdicts: recorded } = line;
    const { mutes = [], ...facts } = (this.facts = { ...this.facts, ...line.facts });
    for (const [at, member] of line.members) members[Math.min(at, members.length)] = member;
    members.splice(line.memberCount);
    leader.state = { ...((this.needsStored ? stored : undefined) ?? leader.state), mutes };
    this.needsStored = false;
    this.span ??= { fromUnixMs: nowUnixMs, untilUnixMs: nowUnixMs };
    if (nowUnixMs - this.span.untilUnixMs > GAP_MS) this.gapMs += nowUnixMs - this.span.untilUnixMs;
    this.span.untilUnixMs = nowUnixMs;
    this.warmAtMs ??= leader.state.open.length > 0 ? nowMs + WARM_UP_MS : nowMs;
    if (recorded.length > 0) this.warmAtMs = nowMs;
    if (nowMs < this.warmAtMs) return;
    const replayed = verdictsOf(leader.tick({ nowMs, nowUnixMs, facts: { ...facts, members } as Tick['facts'] }));
    for (const message of leader.messages.slice(this.messages.length))
      this.messages.push({ ...message, ...(this.stages && { explanation: explanationOf(this.stages) }) });
    if (replayed.join('\n') !== recorded.join('\n')) this.difference ??= { atUnixMs: nowUnixMs, recorded, replayed };
  }
}
