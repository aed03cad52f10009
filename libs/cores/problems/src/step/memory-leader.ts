/**
 * Plays a leading coordinator in memory, for tests and replays. Edits apply at once, and
 * one receiver gets all messages.
 */
import type { SilenceRequest, SilenceResult } from '@muster/contracts';
import { recordDelivery } from '../notify/log-entry.js';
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

  /** Returns the stored state, with each open problem as the last evaluation found it. */
  get current(): ProblemState {
    return withPresent(this.state, this.stepState.present);
  }

  take(input: Exclude<Input, Tick>): void {
    step(this.stepState, input);
  }

  /** Adds an acknowledgement, an expectation or a maintenance. It throws if the request is refused. */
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
      this.state = edited(this.state, recordDelivery(notifications, receiver, nowUnixMs));
    }
    return edits;
  }
}
