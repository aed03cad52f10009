import type { Timers } from '@muster/base';

/** Runs a limited number of tasks in each turn of the event loop. The others follow in their order. */
export class TurnLimit {
  private readonly waiting: (() => void)[] = [];
  private count = 0;

  constructor(
    private readonly countMax: number,
    private readonly timers: Pick<Timers, 'immediately'>,
  ) {}

  run(task: () => void): void {
    if (this.count >= this.countMax) return void this.waiting.push(task);
    if (this.count++ === 0) this.timers.immediately(() => this.nextTurn());
    task();
  }

  private nextTurn(): void {
    this.count = 0;
    for (const task of this.waiting.splice(0, this.countMax)) this.run(task);
  }
}
