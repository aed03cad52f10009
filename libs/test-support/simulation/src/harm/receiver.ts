/** Keeps what one receiver has heard from a leader. */
import type { Problem } from '@muster/contracts';
import type { MemoryLeader } from '@muster/problems';
import { unixMsOf } from '../week/calendar.js';

export type Level = 'nothing' | 'warning' | 'page';

/** One notification that the receiver has got. */
export interface Heard {
  readonly second: number;
  readonly change: string;
  readonly problem: Problem;
  /** True if the notification wakes somebody. */
  readonly isPaging: boolean;
  /** The worst that the receiver believes to be open after the whole message. */
  readonly level: Level;
}

export class Receiver {
  readonly heard: Heard[] = [];
  private readonly open = new Map<string, Problem>();
  private messageCount = 0;

  listen({ messages }: MemoryLeader): void {
    const { open } = this;
    for (const { atUnixMs, notifications } of messages.slice(this.messageCount)) {
      for (const { problem } of notifications) {
        if (problem.closedAtUnixMs === undefined) open.set(problem.key, problem);
        else open.delete(problem.key);
      }
      const isPaged = [...open.values()].some(({ severity }) => severity === 'critical');
      const level = isPaged ? 'page' : open.size > 0 ? 'warning' : 'nothing';
      const second = (atUnixMs - unixMsOf(0)) / 1000;
      for (const { change, problem, decision } of notifications) {
        const isNew = change === 'opened' || decision === 'now-critical' || decision === 'new-fault';
        this.heard.push({ second, change, problem, level, isPaging: isNew && problem.severity === 'critical' });
      }
    }
    this.messageCount = messages.length;
  }

  /** Returns when the receiver first knew of at least that level after `from`, or Infinity if it never did. */
  findSentAt(least: 'warning' | 'page', from = 0): number {
    const isEnough = (level: Level): boolean => level === 'page' || level === least;
    return this.heard.find(({ second, level }) => second > from && isEnough(level))?.second ?? Infinity;
  }

  /** Lists the messages among the given events, in the order of their times. */
  format(events: readonly { readonly second: number; readonly text: string }[]): string[] {
    const messages = this.heard.map(({ second, change, problem: { severity, key, title, impact, reason } }) => ({
      second,
      text: [`${change}, ${severity}, ${key}: ${title}`, impact, reason].filter(Boolean).join(`\n${' '.repeat(10)}`),
    }));
    return [...messages, ...events]
      .sort((a, b) => a.second - b.second)
      .map(({ second, text }) => `${String(second).padStart(6)} s  ${text}`);
  }
}
