/**
 * Replays a recording through the current rules. The result holds the problems and messages that these rules produce,
 * and the first point at which the rules disagree with the coordinator that made the recording.
 */
import type { Notification, Problem } from '@muster/contracts';
import { formatCount, formatSeconds } from '@muster/explain';
import type { Watched } from '../input/facts.js';
import { type Sender, textOf } from '../notify/text.js';
import { buildWebhookProblem } from '../notify/webhook.js';
import { listed } from '../state/review.js';
import { MemoryLeader, type Message } from '../step/memory-leader.js';
import { StepState, type Tick } from '../step/step.js';
import { type Explanation, explanationOf, type Stages } from '../text/explanation.js';
import { type Header, type Line, summarizeEdits, type TickLine } from './lines.js';

export interface Difference {
  readonly atUnixMs: number;
  readonly recorded: readonly string[];
  readonly replayed: readonly string[];
}

export interface ExplainedMessage extends Message {
  /**
   * What each stage of the diagnosis had produced when the message was sent. It is present only if it was requested.
   */
  readonly explanation?: Explanation;
}

export interface ReplayResult {
  readonly fromUnixMs: number;
  readonly untilUnixMs: number;
  /** The problems that were open at any time during the recording, in the form that they have at its end. */
  readonly problems: readonly Problem[];
  readonly messages: readonly ExplainedMessage[];
  /**
   * The first tick at which the replay and the recording coordinator got different results, or
   * null if they always agree.
   */
  readonly difference: Difference | null;
  /** Phrases for the user that say which data is missing from the recording. */
  readonly lacks: readonly string[];
}

/** A longer pause between two ticks counts as a gap in the recording, because a leader normally ticks once a second. */
const GAP_MS = 5000;
/**
 * If problems are open at the start of a recording, the replay collects heartbeats for this long before it evaluates.
 * Measurements cover 10 s, and evaluating incomplete measurements would wrongly end those problems.
 */
const WARM_UP_MS = 12_000;

/** Returns a message in the form in which a webhook with default settings would get it. */
export function described(
  { atUnixMs, notifications }: Message,
  formatTime: Sender['formatTime'],
): { atUnixMs: number; text: string; problems: Omit<Notification['data']['problems'][number], 'link'>[] } {
  const sender = { cluster: 'muster', pageUrl: null, hasReasons: true, omittedCount: 0, formatTime };
  return {
    atUnixMs,
    text: textOf(notifications, { ...sender, nowUnixMs: atUnixMs }),
    problems: notifications.map((notification) => buildWebhookProblem(notification, sender)),
  };
}

export class Replay {
  private readonly leader: MemoryLeader;
  private facts: TickLine['facts'] = {};
  private readonly members: Watched[] = [];
  private span: { readonly fromUnixMs: number; untilUnixMs: number } | undefined;
  private warmAtMs: number | undefined;
  /**
   * True if the next tick must load the recorded problem state, which is the case at the start and after an election.
   */
  private needsStoredState = true;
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

  /** Replays the next line of the recording. The line is not validated, so a malformed line may cause an exception. */
  take(line: Line): void {
    if (line.kind === 'tick') this.replayTick(line);
    else if (line.kind === 'dropped') this.droppedCount += line.count;
    else if (line.kind !== 'muster-recording' && line.kind !== 'end') this.leader.take(line);
    if (line.kind === 'election') this.needsStoredState = true;
  }

  /** Returns the result of the replay so far, or null if the recording has not contained any tick. */
  result(): ReplayResult | null {
    const { span, leader, messages, difference } = this;
    if (span === undefined) return null;
    const { problems, closed } = listed(leader.current, span.untilUnixMs);
    const closedDuringSpan = closed.filter(({ closedAtUnixMs = 0 }) => closedAtUnixMs >= span.fromUnixMs);
    const lacks = this.listMissingData(span.fromUnixMs);
    return { ...span, problems: [...problems, ...closedDuringSpan], messages, difference, lacks };
  }

  private listMissingData(fromUnixMs: number): string[] {
    const { header, gapMs, droppedCount } = this;
    const lateMs = fromUnixMs - header.openedAtUnixMs;
    return [
      ...(lateMs > 0 ? [`the first ${formatSeconds(lateMs)} of the problem`] : []),
      ...(gapMs > 0 ? [`${formatSeconds(gapMs)} of evaluations, as when another coordinator led`] : []),
      ...(droppedCount > 0 ? [`${formatCount(droppedCount, 'heartbeat')} beyond the recorder's limit`] : []),
      ...(header.hasTexts ? [] : ['the texts of errors']),
    ];
  }

  private replayTick(line: TickLine): void {
    const { nowMs, nowUnixMs, verdicts: recorded } = line;
    const facts = this.applyChanges(line);
    this.extendSpan(nowUnixMs);
    this.warmAtMs ??= this.leader.state.open.length > 0 ? nowMs + WARM_UP_MS : nowMs;
    // The warm-up ends early if the recording leader changed a problem at this tick, so that the replay
    // does not miss the change.
    if (recorded.length > 0) this.warmAtMs = nowMs;
    if (nowMs < this.warmAtMs) return;
    const replayed = summarizeEdits(this.leader.tick({ nowMs, nowUnixMs, facts }));
    for (const message of this.leader.messages.slice(this.messages.length))
      this.messages.push({ ...message, ...(this.stages && { explanation: explanationOf(this.stages) }) });
    if (replayed.join('\n') !== recorded.join('\n')) this.difference ??= { atUnixMs: nowUnixMs, recorded, replayed };
  }

  /**
   * Applies the changes in a tick's line to the facts, the members and the problem state,
   * and returns the complete facts.
   */
  private applyChanges(line: TickLine): Tick['facts'] {
    const { leader, members } = this;
    this.facts = { ...this.facts, ...line.facts };
    const { silencing, ...facts } = this.facts;
    for (const [index, member] of line.members) members[Math.min(index, members.length)] = member;
    members.splice(line.memberCount);
    const recordedState = this.needsStoredState ? line.stored : undefined;
    leader.state = { ...(recordedState ?? leader.state), ...silencing };
    this.needsStoredState = false;
    return { ...facts, members } as Tick['facts'];
  }

  private extendSpan(nowUnixMs: number): void {
    this.span ??= { fromUnixMs: nowUnixMs, untilUnixMs: nowUnixMs };
    const pauseMs = nowUnixMs - this.span.untilUnixMs;
    if (pauseMs > GAP_MS) this.gapMs += pauseMs;
    this.span.untilUnixMs = nowUnixMs;
  }
}
