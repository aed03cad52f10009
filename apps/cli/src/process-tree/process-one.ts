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

/**
 * A shell drops variables with names such as `spring.profiles.active`, and sets some of its own. So each variable also
 * travels under this prefix, with its name in hexadecimal.
 */
const CARRIED = '_MUSTER_CARRIED_';

/** Call it before the environment of a program is copied. */
export function leaveProcessOne(): void {
  if (process.pid !== 1 || !existsSync(SHELL)) return restoreEnvironment();
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const carried = Object.entries(process.env).map(([name, value]) => [
    CARRIED + Buffer.from(name).toString('hex'),
    value,
  ]);
  process.execve?.(SHELL, ['muster', '-c', INIT, 'muster', ...again], {
    ...process.env,
    ...Object.fromEntries(carried),
  });
}

function restoreEnvironment(): void {
  const { env } = process;
  const carried = Object.entries(env).filter(([name]) => name.startsWith(CARRIED));
  if (carried.length === 0) return;
  for (const name of Object.keys(env)) delete env[name];
  for (const [name, value] of carried) env[Buffer.from(name.slice(CARRIED.length), 'hex').toString()] = value;
}
