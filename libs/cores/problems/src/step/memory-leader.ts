/** A leader without I/O: its edits apply at once, and its one receiver takes every message. */
import type { SilenceRequest, SilenceResult } from '@muster/contracts';
import { delivered } from '../notify/log-entry.js';
import type { ProblemNotification } from '../notify/notification.js';
import { dueNotifications, type NotifyOptions } from '../notify/notifications.js';
import { withSilences } from '../silences/matching.js';
import { beginSilence } from '../silences/requests.js';
import { edited, EMPTY_PROBLEM_STATE, type ProblemEdit, type ProblemState } from '../state/problem-state.js';
import { withPresent } from '../state/review.js';
import { type Input, step, StepState, type Tick } from './step.js';

export interface Message {
  readonly atUnixMs: number;
  readonly notifications: readonly ProblemNotification[];
}

export interface LeaderSettings extends Omit<NotifyOptions, 'nowUnixMs'>, Pick<Tick, 'closeAfterMs'> {
  readonly receiver: string;
}

export class MemoryLeader {
  state = EMPTY_PROBLEM_STATE;
  isReceiverUp = true;
  readonly messages: Message[] = [];

  constructor(
    private readonly settings: LeaderSettings,
    protected readonly stepState = new StepState(),
  ) {}

  /** The state with the current text of its open problems. */
  get current(): ProblemState {
    return withPresent(this.state, this.stepState.present);
  }

  take(input: Exclude<Input, Tick>): void {
    step(this.stepState, input);
  }

  /** Acknowledges, expects, or announces maintenance. Throws if the request is refused. */
  silence(request: SilenceRequest, nowUnixMs: number): SilenceResult {
    const outcome = beginSilence(this.current, request, nowUnixMs);
    if ('refused' in outcome) throw new Error(outcome.message);
    this.state = edited(this.state, outcome.edits);
    return outcome.result;
  }

  tick({ nowMs, nowUnixMs, facts }: Pick<Tick, 'nowMs' | 'nowUnixMs' | 'facts'>): readonly ProblemEdit[] {
    const { receiver, closeAfterMs } = this.settings;
    const context = { nowMs, nowUnixMs, closeAfterMs, receivers: [receiver], stored: this.state };
    const edits = step(this.stepState, { kind: 'tick', facts, ...context });
    this.state = edited(this.state, edits);
    const notifications = dueNotifications(withSilences(this.current, nowUnixMs), receiver, {
      ...this.settings,
      nowUnixMs,
    });
    if (notifications.length > 0 && this.isReceiverUp) {
      this.messages.push({ atUnixMs: nowUnixMs, notifications });
      this.state = edited(this.state, delivered(notifications, receiver, nowUnixMs));
    }
    return edits;
  }
}
