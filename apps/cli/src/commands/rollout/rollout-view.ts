/** The output of `muster rollout`: one line per process, with the current one updated in place. */
import { formatCount, formatDuration } from '@muster/explain';
import type { CliContext } from '../../context.js';
import { padLeft, padRight } from '../../terminal/layout.js';
import { namesFor, type Plan, type Process, whatPauses } from './plan.js';
import type { Listener, Outcome } from './rollout.js';

const DURATION_WIDTH = 6;

export class RolloutView implements Listener {
  private readonly width: number;
  /** The last step printed to a file or pipe. */
  private lastPrinted = '';

  constructor(
    private readonly context: Pick<CliContext, 'terminal'>,
    private readonly plan: Plan,
    private readonly all: readonly Process[],
    /** Builds a command for a hint, with the options that select this cluster. */
    private readonly command: (args: string) => string,
  ) {
    this.width = Math.max(0, ...plan.steps.map(({ process }) => process.name.length));
  }

  begin(): void {
    const { bold, dim, yellow } = this.colours;
    const count = this.plan.steps.length;
    this.print();
    this.print(
      `  ${bold(`Restarting ${formatCount(count, 'process', 'processes')}`)}${count === 1 ? '' : dim(', one after the other')}`,
    );
    for (const { process } of this.plan.steps.filter(({ isAlone }) => isAlone))
      this.print(`  ${yellow(`${process.name} is alone: ${whatPauses(process.service)} for some seconds`)}`);
    this.printIdle();
    this.print();
  }

  /** The plan alone, for `--dry-run` and before a question. */
  show(): void {
    const { dim, yellow } = this.colours;
    this.print();
    for (const [at, { process, isAlone }] of this.plan.steps.entries()) {
      const note = isAlone ? `  ${yellow(`alone: ${whatPauses(process.service)} for some seconds`)}` : '';
      this.print(
        `  ${dim(padLeft(String(at + 1), 2))}  ${padRight(process.name, note === '' ? 0 : this.width)}${note}`,
      );
    }
    this.printIdle();
    this.print();
  }

  doing({ name }: Process, what: string): void {
    const line = `  … ${padRight(name, this.width)}  ${what}`;
    const { columns } = this.context.terminal;
    if (columns === null) return this.log(line);
    // Cut to the terminal width, because a wrapped line cannot be erased.
    this.context.terminal.progress(this.colours.dim(line.slice(0, columns - 1)));
  }

  /** Prints to a file or pipe, where lines cannot be replaced. Skips a line if only its numbers changed. */
  private log(line: string): void {
    const step = line.replaceAll(/\d[\d.,]*/g, '');
    if (step !== this.lastPrinted) this.print(this.colours.dim(line));
    this.lastPrinted = step;
  }

  done({ name }: Process, tookMs: number, notes: readonly string[]): void {
    const { green, dim } = this.colours;
    const took = padLeft(formatDuration(tookMs), DURATION_WIDTH);
    this.print(
      `  ${green('✓')} ${padRight(name, this.width)}  ${took}${notes.length === 0 ? '' : `  ${dim(notes.join('; '))}`}`,
    );
  }

  ended(outcome: Outcome, tookMs: number): void {
    if (outcome.halt !== null) return this.halted(outcome, outcome.halt);
    const { green, bold } = this.colours;
    const count = outcome.done.length;
    this.print();
    this.print(
      `  ${green('✓')} ${bold(count === 1 ? `${outcome.done[0]?.name} is restarted` : `All ${count} are restarted`)} after ${formatDuration(tookMs)}${this.requests(outcome)}`,
    );
    this.print();
  }

  private halted({ done, left, stillDrained, requests }: Outcome, halt: NonNullable<Outcome['halt']>): void {
    const { terminal } = this.context;
    const { red, dim } = this.colours;
    const { process, nodeId, why, isRestarted } = halt;
    const again = this.command(`rollout ${namesFor(left, this.all).join(' ')}`);
    const fact = (name: string, value: string): void => terminal.complain(`    ${dim(padRight(name, 9))}${value}`);
    terminal.complain(`  ${red('✗')} ${padRight(process.name, this.width)}  ${why}`);
    terminal.complain('');
    fact('done', done.length === 0 ? 'none' : done.map(({ name }) => name).join(', '));
    fact(
      'left',
      `${left.map(({ name }) => name).join(', ')}${isRestarted ? dim(`  (${process.name} was restarted, and is not healthy yet)`) : ''}`,
    );
    if (requests.failed > 0) fact('requests', `${requests.failed} of ${requests.total} failed`);
    if (stillDrained === null) fact('drained', 'none');
    else fact('drained', red(`${stillDrained} still gets no work: ${this.command(`uncordon ${stillDrained}`)}`));
    if (isRestarted && nodeId !== null) fact('look', this.command(`why ${nodeId}`));
    fact('go on', again);
    const renewed = isRestarted ? [...done, process] : done;
    if (renewed.length > 0)
      fact(
        'undo',
        `bring the earlier release or settings back, then ${this.command(`rollout ${namesFor(renewed, this.all).join(' ')}`)}`,
      );
    terminal.complain('');
  }

  private requests({ requests: { total, failed } }: Outcome): string {
    if (total === 0) return '';
    const { red } = this.colours;
    return `; ${formatCount(total, 'request')}, ${failed === 0 ? 'none failed' : red(`${failed} failed`)}`;
  }

  private printIdle(): void {
    for (const { name } of this.plan.idle)
      this.print(`  ${this.colours.dim(`${name} is not running, and is skipped`)}`);
  }

  private get colours() {
    return this.context.terminal.colours;
  }

  private print(line = ''): void {
    this.context.terminal.print(line);
  }
}
