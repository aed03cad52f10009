/** The versions of Node and of the observed libraries, and the names of environment variables. No value is read. */
import { redactByShape } from '@muster/base';
import { type Environment, LIBRARIES_LENGTH_MAX, VARIABLES_LENGTH_MAX } from '@muster/contracts';
import { isEnabled } from '../hooks/disabled.js';
import { libraries } from '../integrations/integration.js';
import { unobservedLibraries } from '../integrations/unobserved.js';
import { otherRuntime } from '../runtime/other-runtime.js';

type Variables = Pick<Environment, 'variables' | 'isTruncated'>;

/** Set by package managers, shells, terminals and supervisors, depending on who starts the process. */
const OF_LAUNCHER = [
  /^(?:_|npm_|pnpm_|PNPM_|YARN_|BERRY_|COREPACK_|NVM_|XDG_|SUDO_|VSCODE_|TMUX|TERM_|pm_|PM2_|axm_)/,
  /^(?:INIT_CWD|NODE|COLOR|EDITOR|(?:OLD)?PWD|SHLVL|(?:COLOR)?TERM|LS_COLORS|SSH_(?:CLIENT|CONNECTION|TTY))$/,
  /^(?:INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|exit_code|prev_restart_delay)$/,
];
/** Kubernetes sets these for every Service of the namespace. Only the first form is never a user's. */
const LINKED_PORT = /^(\w+)_PORT_\d+_(?:TCP|UDP|SCTP)(?:_PROTO|_PORT|_ADDR)?$/;
const LINKED_SERVICE = [/^(\w+)_SERVICE_(?:HOST|PORT(?:_\w+)?)$/, /^(\w+)_PORT$/];
const DIGITS_MAX = 3;

/** A name may hold a process id or a hash. In a broken `.env` file, it may be a line of a key. */
const isPlainName = (name: string): boolean =>
  /^[a-z][\w.-]{0,79}$/i.test(name) &&
  name.replaceAll(/\D/g, '').length <= DIGITS_MAX &&
  name.split(/[_.-]/).every((part) => /^[A-Z\d]{0,20}$/.test(part) || redactByShape(part) === part);

export function variablesOf(names: readonly string[], inherited: ReadonlySet<string>): Variables {
  const linked = new Set(names.flatMap((name) => LINKED_PORT.exec(name)?.[1] ?? []));
  const isLink = (name: string): boolean =>
    LINKED_PORT.test(name) || LINKED_SERVICE.some((form) => linked.has(form.exec(name)?.[1] ?? ''));
  let variables = '';
  for (const name of names.toSorted()) {
    if (isLink(name) || OF_LAUNCHER.some((form) => form.test(name)) || !isPlainName(name)) continue;
    const longer = `${variables}${variables && ' '}${name}${inherited.has(name) ? '' : '+'}`;
    if (longer.length > VARIABLES_LENGTH_MAX) return { variables, isTruncated: true };
    variables = longer;
  }
  return { variables };
}

/** `Object.keys` would search the whole environment once more for each name. */
const namesNow = (): string[] => Object.getOwnPropertyNames(process.env);
/** Deno ends a program that lists its variables without permission, so merely loading the agent must not do that. */
const namesAtLoad = otherRuntime() === undefined ? namesNow() : [];
let ownVariables: Variables | undefined;

/** The names are read once, so that an old process does not differ from a new one by what it has set since. */
export function ownEnvironment(): Environment {
  const versions = [...libraries.versions].sort();
  while (versions.join(' ').length > LIBRARIES_LENGTH_MAX) versions.pop();
  const unobserved = [
    ...[...libraries.unsupported].map((one) => `${one} (unsupported version)`),
    ...unobservedLibraries(),
  ];
  return {
    node: process.versions.node,
    libraries: versions.join(' '),
    ...(unobserved.length > 0 && { unobserved: unobserved.join(', ').slice(0, LIBRARIES_LENGTH_MAX) }),
    ...(isEnabled('variables') && (ownVariables ??= variablesOf(namesNow(), new Set(namesAtLoad)))),
  };
}
