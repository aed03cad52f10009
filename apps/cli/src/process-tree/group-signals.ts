/**
 * Distinguishes a signal to our whole process group, such as Ctrl-C, from one to this process alone. Node does not say
 * who sent a signal, so a shell in the same group reports those that it gets.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { withinMs } from '@muster/base';
import { OTHER_SIGNALS, SHELL, shellNames, STOP_SIGNALS } from './signals.js';

/** A shell runs its traps before its next command, so it reports a signal before it answers a later line. */
const SCRIPT = `for name in ${shellNames([...STOP_SIGNALS, ...OTHER_SIGNALS])}; do trap "echo SIG$name; again=1" $name; done
while again=; read -r line || [ -n "$again" ]; do [ -z "$line" ] || echo done; done`;
/** A launcher above us, such as npm, passes Ctrl-C on although the terminal has done so. */
const SAME_KEY_PRESS_MS = 300;
const ANSWER_MS_MAX = 2000;

export class GroupSignals {
  private readonly shell: ChildProcessByStdio<Writable, Readable, null>;
  private readonly seenMs = new Map<string, number>();
  private readonly waiting: (() => void)[] = [];

  constructor() {
    this.shell = spawn(SHELL, ['-c', SCRIPT], { stdio: ['pipe', 'pipe', 'ignore'] });
    // Without the shell, every signal counts as sent to this process alone.
    for (const part of [this.shell, this.shell.stdin]) part.on('error', () => undefined);
    createInterface({ input: this.shell.stdout }).on('line', (line) => {
      if (line === 'done') this.waiting.shift()?.();
      else this.seenMs.set(line, performance.now());
    });
  }

  /** Resolves when the shell has reported all signals so far. */
  async flush(): Promise<void> {
    const answered = new Promise<void>((resolve) => this.waiting.push(resolve));
    this.shell.stdin.write('report\n');
    await withinMs(answered, ANSWER_MS_MAX, { holdsProcess: false });
  }

  /** Call it when this process gets the signal. */
  async wentToGroup(signal: NodeJS.Signals): Promise<boolean> {
    const sinceMs = performance.now() - SAME_KEY_PRESS_MS;
    await this.flush();
    return (this.seenMs.get(signal) ?? -Infinity) >= sinceMs;
  }

  close(): void {
    this.shell.kill('SIGKILL');
  }
}
