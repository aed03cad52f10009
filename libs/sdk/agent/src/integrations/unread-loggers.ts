/**
 * Finds the loggers whose errors the agent cannot read. Many libraries load a logger that they never use. So one is named
 * only if the application itself depends on it, or once it has been given a line. loglevel is not listed, because it
 * calls `console.error`.
 */
import { isEnabled } from '../hooks/disabled.js';
import { after, fieldsOf } from '../hooks/guards.js';
import { prototypeOf, whenLoaded } from '../hooks/libraries.js';
import { declaredPackages } from '../hooks/manifests.js';

/** How to tell that a logger is in use. */
interface Use {
  /** Its package. */
  readonly name: string;
  readonly prototype: unknown;
  /** Each line passes it. */
  readonly method: string | symbol;
  /** Whether that method's result means that the line is written. Default: it always does. */
  readonly isWritten?: (result: unknown) => boolean;
}

/** Node does not list these when they are imported, so the application's dependency on them has to suffice. */
const ES_MODULES = ['consola', 'tslog'];
/** roarr writes nothing unless `ROARR_LOG` has one of these values. */
const ROARR_ON = /^\s*(?:1|on|t|true|y|yes)\s*$/i;

const inUse = new Set<string>();

/** `logger` is how the user reads it, such as `winston 2.4.7`. Without `use`, it is taken to be in use. */
export function noteUnreadLogger(logger: string, use?: Use): void {
  if (use === undefined || declaredPackages().includes(use.name)) return void inUse.add(logger);
  const undo = after(use.prototype, use.method, (result: unknown) => {
    if (use.isWritten?.(result) === false) return;
    inUse.add(logger);
    undo();
  });
}

/** These loggers can print the place of a call. None of these methods is on the stack while they look for it. */
export function findUnreadLoggers(): void {
  const watch = (use: Use): void => noteUnreadLogger(use.name, use);
  const prototypeOfClass = (exports: unknown): unknown => fieldsOf(exports).prototype;
  whenLoaded('bunyan/lib/bunyan.js', (exports) =>
    watch({ name: 'bunyan', prototype: prototypeOfClass(exports), method: '_emit' }),
  );
  whenLoaded('log4js/lib/logger.js', (exports) =>
    watch({ name: 'log4js', prototype: prototypeOfClass(exports), method: 'isLevelEnabled', isWritten: Boolean }),
  );
  whenLoaded('signale/signale.js', (exports) =>
    watch({ name: 'signale', prototype: prototypeOfClass(exports), method: '_write' }),
  );
  whenLoaded('consola/dist/core.cjs', (exports) =>
    watch({ name: 'consola', prototype: prototypeOf(exports, 'Consola'), method: '_log' }),
  );
  // tslog looks for the place of each call below all its methods, so a wrapper would change what it prints.
  whenLoaded('tslog/cjs/index.js', () => noteUnreadLogger('tslog'));
}

/** Every copy of roarr, also one in a bundle, keeps its state in that global. */
const isRoarrWriting = (): boolean => 'ROARR' in globalThis && ROARR_ON.test(process.env['ROARR_LOG'] ?? '');

export function unreadLoggers(): string[] {
  if (!isEnabled('loggers')) return [];
  const imported = ES_MODULES.filter((name) => declaredPackages().includes(name));
  return [...new Set([...inUse, ...imported, ...(isRoarrWriting() ? ['roarr'] : [])])];
}
