/** Sees when a file cannot be written, as on a full disk. Neither paths nor contents leave the process. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { fieldsOf, follow, type Method, oncePerClass, type Outcome, safely, wrap } from '../hooks/guards.js';
import { currentWork, hasContext } from '../observe/context.js';
import { noteFileError } from '../observe/handled-errors.js';

/** A file that is missing or exists already is how programs ask about it, and no fault of the storage. */
const STORAGE_ERROR = /^E(?:NOSPC|DQUOT|ROFS|ACCES|PERM|IO|FBIG)$/;
/** `writeFile`, `appendFile` and streams call these. */
const WITH_CALLBACK = ['open', 'write', 'writev', 'mkdir', 'rename', 'copyFile'];
const WITH_PROMISE = ['writeFile', 'appendFile', 'mkdir', 'rename', 'copyFile'];
const OF_HANDLE = ['write', 'writev', 'writeFile', 'appendFile'];
const SYNCHRONOUS = ['writeFileSync', 'appendFileSync'];

const nothing = (): void => undefined;

/** A call outside of any work is left alone. */
function beginWrite(succeeded: Outcome['succeeded'] = nothing): Outcome | undefined {
  const work = currentWork();
  if (work === undefined && hasContext()) return undefined;
  const failed = (error: unknown): void => {
    if (STORAGE_ERROR.test(String(fieldsOf(error).code))) noteFileError(error, work);
  };
  return { succeeded, failed, drop: nothing };
}

const followHandle = oncePerClass((prototype) => {
  for (const name of OF_HANDLE) follow(prototype, name, () => beginWrite());
});

function noteIfDiskIsFull(path: unknown): void {
  if (typeof path !== 'string') return;
  const { blocks, bavail } = fs.statfsSync(dirname(path));
  if (blocks === 0 || bavail > 0) return;
  const error = Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
  noteFileError(error, currentWork());
}

/**
 * Catching the error of a synchronous call would change the line that Node prints if nobody else catches it. So the
 * wrapper sees only that the call has failed, and then asks the file system for its free space.
 */
const checkingSpace = (original: Method): Method =>
  function (...args) {
    let hasReturned = false;
    try {
      const result = original.apply(this, args);
      hasReturned = true;
      return result;
    } finally {
      if (!hasReturned) safely(() => noteIfDiskIsFull(args[0]));
    }
  };

/** The wrapper gets the symbols of its function, because `util.promisify` reads the names of the results there. */
function followCallback(name: string): void {
  const original = fieldsOf(fs)[name] as Method;
  follow(fs, name, () => beginWrite());
  for (const symbol of Object.getOwnPropertySymbols(original))
    Reflect.defineProperty(fieldsOf(fs)[name] as Method, symbol, { value: Reflect.get(original, symbol) });
}

export function observeFiles(): void {
  WITH_CALLBACK.forEach(followCallback);
  for (const name of WITH_PROMISE) follow(fs.promises, name, () => beginWrite());
  follow(fs.promises, 'open', () => beginWrite(followHandle));
  for (const name of SYNCHRONOUS) wrap(fs, name, checkingSpace);
}
