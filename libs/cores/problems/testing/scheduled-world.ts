/** Plays a service with one member, whose job runs every ten seconds. */
import { World } from './world.js';

const EVERY_MS = 10_000;

export class ScheduledWorld extends World {
  isStopped = false;
  private readonly scheduledAtUnixMs = this.nowUnixMs;
  private startedAtUnixMs = this.nowUnixMs;
  private runs = 1;

  constructor() {
    super();
    this.add('billing', 1);
    this.run(120);
  }

  override run(seconds: number, stepSeconds = 5): void {
    for (let second = 0; second < seconds; second += stepSeconds) {
      const nowUnixMs = this.nowUnixMs + 1000 * stepSeconds;
      if (!this.isStopped && nowUnixMs - this.startedAtUnixMs >= EVERY_MS) {
        this.startedAtUnixMs = nowUnixMs;
        this.runs += 1;
      }
      const [ageMs, startedMs] = [nowUnixMs - this.scheduledAtUnixMs, nowUnixMs - this.startedAtUnixMs];
      const schedule = { dueInMs: EVERY_MS - startedMs, nextInMs: EVERY_MS - (startedMs % EVERY_MS) };
      const jobs = [{ of: 'job Invoices.send', ageMs, runs: this.runs, startedMs, schedule }];
      if (this.members.get('billing-1')?.status === 'DOWN') this.stopHeartbeats('billing-1');
      else this.report('billing-1', { results: { count: 0, failed: 0, jobs } });
      super.run(stepSeconds, stepSeconds);
    }
  }
}

export function stopSchedule(): ScheduledWorld {
  const world = new ScheduledWorld();
  world.isStopped = true;
  world.run(80);
  return world;
}
