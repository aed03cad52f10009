/**
 * Which processes of a tree get a signal, so that each gets it once. Pure.
 *
 * A signal to all would reach a server twice behind a parent that passes it on, and would end the workers that their
 * master means to stop in order. A signal to the first process alone is lost in a shell.
 */
import type { ProcessInfo } from './process-table.js';

/**
 * - `shell`: runs commands, and passes no signal on.
 * - `supervisor`: a script that sets a trap and waits, and so stops its children itself.
 * - `package-manager`: passes SIGTERM and SIGINT on to its child, which is usually a shell. So does `nest start`.
 * - `program`: anything else.
 */
export type ProcessKind = 'shell' | 'supervisor' | 'package-manager' | 'program';

export interface TreeNode {
  readonly info: ProcessInfo;
  readonly kind: ProcessKind;
  readonly children: readonly TreeNode[];
}

export interface StopRules {
  /** Whether the children of a program get the signal with it. Otherwise they get it once it has ended. */
  readonly reachesWorkers: boolean;
  readonly isIgnoredBy: (info: ProcessInfo) => boolean;
}

const SHELL = /^(sh|ash|dash|bash|ksh\d*|mksh|zsh|busybox)(-[\d.]+)?$/;
const PACKAGE_MANAGER = /(^|\/)(npm|npx|pnpm|yarn)(-cli|-[\d.]+)?(\.[cm]?js)?( |$)/;
const NEST_START = /^\S+ .*\/nest(\.js)? start$/;
const COMMENT = /(^|\s)#.*/g;
const commandNamed = (name: string): RegExp =>
  new RegExp(String.raw`(^|[;&|({!]|\b(if|then|else|while|until|do)\s)[ \t]*${name}(?![\w.=-])`, 'm');
const [TRAP, WAIT] = [commandNamed('trap'), commandNamed('wait')];

/** `script` is read only for a shell. */
export function kindOf(executable: string, args: readonly string[], script: () => string): ProcessKind {
  if (!SHELL.test(executable) && NEST_START.test(args.slice(0, 3).join(' '))) return 'package-manager';
  if (!SHELL.test(executable))
    return args.slice(0, 2).some((arg) => PACKAGE_MANAGER.test(arg)) ? 'package-manager' : 'program';
  const commands = script().replace(COMMENT, '');
  return TRAP.test(commands) && WAIT.test(commands) ? 'supervisor' : 'shell';
}

/** For SIGTERM and SIGINT. Parents come first, so that a script does not go on to its next command. */
export function stopTargets(node: TreeNode, rules: StopRules): ProcessInfo[] {
  return [node.info, ...below(node, rules)];
}

/** For signals that programs give their own meanings. They would end a launcher, so they go past it. */
export function reloadTargets({ info, kind, children }: TreeNode): ProcessInfo[] {
  const isLauncher = (kind === 'shell' || kind === 'package-manager') && children.length > 0;
  return isLauncher ? children.flatMap(reloadTargets) : [info];
}

function below({ info, kind, children }: TreeNode, rules: StopRules): ProcessInfo[] {
  const isPassedBy = kind === 'shell' || (kind === 'program' && rules.reachesWorkers) || rules.isIgnoredBy(info);
  if (isPassedBy) return children.flatMap((child) => stopTargets(child, rules));
  return kind === 'package-manager' ? children.flatMap((child) => below(child, rules)) : [];
}
