/** PID 1 inherits all orphans, and Node cannot reap them. So a shell becomes PID 1, and runs Node as its child. */
import { existsSync } from 'node:fs';
import { OTHER_SIGNALS, SHELL, shellNames, STOP_SIGNALS } from './signals.js';

/** Runs its arguments, passes signals on, and ends with their code. A waiting shell reaps every orphan. */
const INIT = `exec 3<&0; "$@" <&3 3<&- & child=$!
for name in ${shellNames([...STOP_SIGNALS, ...OTHER_SIGNALS])}; do
  trap "kill -$name $child; again=1" $name
done
while again=; wait $child; code=$?; [ -n "$again" ]; do :; done
exit $code`;

export function leaveProcessOne(): void {
  if (process.pid !== 1 || !existsSync(SHELL)) return;
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(SHELL, ['muster', '-c', INIT, 'muster', ...again], process.env);
}
