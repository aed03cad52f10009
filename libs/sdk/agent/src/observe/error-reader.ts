/** Reads JavaScript's errors for the counting core, and redacts whatever leaves the process. */
import { errorClassOf, harmlessCode, hasShapeOfCode, redactedError } from '@muster/base';
import type { HandledError } from '@muster/contracts';
import type { ErrorReader, Failure, Handled } from '@muster/counting';
import { safely } from '../hooks/guards.js';
import { quoteError, quoteMessage } from '../redaction/error-texts.js';
import { gatherCallEvidence, gatherEvidence } from '../redaction/gather-evidence.js';
import { originOf } from '../runtime/frames.js';
import { causesOf } from './failure.js';
import { LoggedLine } from './logged-line.js';

/** PostgreSQL, MySQL and MariaDB, MongoDB, Prisma and SQLite report a duplicate key with these codes. */
const DUPLICATE_KEY_CODES: ReadonlySet<unknown> = new Set([
  '23505',
  'ER_DUP_ENTRY',
  11_000,
  'P2002',
  'SQLITE_CONSTRAINT_UNIQUE',
  'SQLITE_CONSTRAINT_PRIMARYKEY',
]);

/** A getter of the application's error may throw. Such an error is treated as one that wraps no other. */
const listCauses = (error: unknown): ReturnType<typeof causesOf> => safely(() => causesOf(error)) ?? [];

export class JavaScriptErrors implements ErrorReader {
  readonly readClass = errorClassOf;
  readonly listCauses = listCauses;

  /** `hasMessages` is the option `errorMessages`. */
  constructor(readonly hasMessages: boolean) {}

  describeFailure({ code, error }: Failure, of: 'work' | 'call'): ReturnType<ErrorReader['describeFailure']> {
    const at = of === 'work' ? this.findPlace(error) : undefined;
    const gather = of === 'work' ? gatherEvidence : gatherCallEvidence;
    // A plain word is kept only as one of the agent's own codes, such as `abandoned`. As an error's code it may be data.
    const isOwnCode = hasShapeOfCode(code) && !listCauses(error).some((cause) => cause.code === code);
    // The code is removed from the text, because coordinators look for a call's text in a member's last words
    // and checks, which may quote it without the code.
    const quote = (): string => redactedError(error, gather(error)).replace(` (${code})`, '');
    return {
      code: isOwnCode ? code : (harmlessCode(code) ?? errorClassOf(error)),
      ...(error !== undefined && { error: this.hasMessages ? quote() : errorClassOf(error) }),
      ...(at && { at }),
    };
  }

  describeHandled({ source, error, isByTime }: Handled): HandledError {
    const at = this.findPlace(error);
    return {
      source,
      error: this.hasMessages ? quoteError(error) : errorClassOf(error),
      ...(at && { at }),
      ...(isByTime && { isByTime }),
    };
  }

  identify(error: unknown): ReturnType<ErrorReader['identify']> {
    const code = listCauses(error)
      .flatMap((cause) => harmlessCode(cause.code) ?? [])
      .at(-1);
    return { name: error instanceof LoggedLine ? '' : errorClassOf(error), ...(code !== undefined && { code }) };
  }

  readMessage(error: unknown): string {
    const message = safely(() => (error instanceof LoggedLine ? error.quote() : quoteMessage(error))) ?? '';
    return /\p{L}/u.test(message) ? message : '';
  }

  findPlace(error: unknown): string | undefined {
    return safely(() => originOf(error));
  }

  isDuplicateKey(error: unknown): boolean {
    return safely(() => causesOf(error).some(({ code }) => DUPLICATE_KEY_CODES.has(code))) ?? false;
  }
}
