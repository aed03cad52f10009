/** Sees when a file cannot be written, as on a full disk. Neither paths nor contents leave the process. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import {
  fieldsOf,
  follow,
  isFunction,
  type Method,
  oncePerClass,
  type Outcome,
  safely,
  wrap,
} from '../hooks/guards.js';
import { currentWork, hasContext } from '../observe/context.js';
import { noteLibraryError } from '../observe/handled-errors.js';

/** A file that is missing or exists already is how programs ask about it, and no fault of the storage. */
const STORAGE_ERROR = /^E(?:NOSPC|DQUOT|ROFS|ACCES|PERM|IO|FBIG)$/;
/** With the number of arguments that must precede the callback. `writeFile`, `appendFile` and streams call these. */
const WITH_CALLBACK = { open: 1, write: 2, writev: 2, mkdir: 1, rename: 2, copyFile: 2 };
const WITH_PROMISE = ['writeFile', 'appendFile', 'mkdir', 'rename', 'copyFile'];
const OF_HANDLE = ['write', 'writev', 'writeFile', 'appendFile'];
const SYNCHRONOUS = ['writeFileSync', 'appendFileSync'];
const WRITE_FLAGS = fs.constants.O_WRONLY | fs.constants.O_RDWR;

const nothing = (): void => undefined;

/** A call outside of any work is left alone. */
function beginWrite(): Outcome | undefined {
  const work = currentWork();
  if (work === undefined && hasContext()) return undefined;
  const failed = (error: unknown): void => {
    if (STORAGE_ERROR.test(String(fieldsOf(error).code))) noteLibraryError('file', error, work);
  };
  return { succeeded: nothing, failed, drop: nothing };
}

const beginPromisedWrite = (_: unknown, args: unknown[]): Outcome | undefined =>
  args.some(isFunction) ? undefined : beginWrite();

const followHandle = oncePerClass((prototype) => {
  for (const name of OF_HANDLE) follow(prototype, name, beginPromisedWrite);
});

function noteIfDiskIsFull(path: unknown): void {
  if (typeof path !== 'string') return;
  const { blocks, bavail } = fs.statfsSync(dirname(path));
  if (blocks === 0 || bavail > 0) return;
  const error = Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
  noteLibraryError('file', error, currentWork());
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

/** The flags of `open` are a string, a number, or absent for reading. */
const isForWriting = (flags: unknown): boolean =>
  typeof flags === 'number' ? (flags & WRITE_FLAGS) !== 0 : typeof flags === 'string' && /[wa+]/.test(flags);

/** A function in the wrong place must reach Node unwrapped, because Node's error names it. */
function followCallback(name: string, requiredArguments: number): void {
  follow(fs, name, (_, args) => {
    const hasCallback = args.findIndex(isFunction) >= requiredArguments;
    return hasCallback && (name !== 'open' || isForWriting(args[1])) ? beginWrite() : undefined;
  });
}

/** Only a handle reveals its class. One that is opened outside of any work may be written by work later. */
function beginOpen(_: unknown, args: unknown[]): Outcome | undefined {
  if (!isForWriting(args[1]) || args.some(isFunction)) return undefined;
  return { failed: nothing, drop: nothing, ...beginWrite(), succeeded: followHandle };
}

export function observeFiles(): void {
  for (const [name, requiredArguments] of Object.entries(WITH_CALLBACK)) followCallback(name, requiredArguments);
  for (const name of WITH_PROMISE) follow(fs.promises, name, beginPromisedWrite);
  follow(fs.promises, 'open', beginOpen);
  for (const name of SYNCHRONOUS) wrap(fs, name, checkingSpace);
}
