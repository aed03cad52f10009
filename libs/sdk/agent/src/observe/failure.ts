/** Classifies JavaScript's errors by their codes and types. The message of an error is never judged here. */
import { errorClassOf } from '@muster/base';
import type { FailureClass } from '@muster/contracts';
import { type Failure } from '@muster/counting';
import { type Fields, fieldsOf } from '../hooks/guards.js';
import { causeBehindPrisma } from './prisma-errors.js';

/** Classifies the error codes of Node, undici, axios and Muster's client. */
const CODES: readonly (readonly [RegExp, FailureClass])[] = [
  [/^(?:ETIMEDOUT|ECONNABORTED|UND_ERR_\w+_TIMEOUT)$/, 'timeout'],
  [/^(?:ECONN[A-Z]+|EPIPE|ENOTFOUND|EAI_AGAIN|E(?:HOST|NET)UNREACH|UND_ERR_SOCKET|ERR_(?:TLS|SSL)_\w+)$/, 'connect'],
  [/^(?:ENOSPC|EDQUOT)$/, 'disk'],
  [/^(?:EMFILE|ENFILE|UND_ERR_(?:INVALID_ARG|CLOSED|DESTROYED)|CLIENT_CLOSED)$/, 'local'],
  // The errors of Prisma's native engine are classified by code, because its calls cannot be observed.
  [/^P10(?:01|17)$/, 'connect'],
  [/^P202[12]$/, 'schema'],
  // An open circuit breaker of opossum counts as a failure of the server whose call it has prevented.
  [/^EOPENBREAKER$/, 'remote'],
];
const TYPES: readonly (readonly [RegExp, FailureClass])[] = [
  [/Time(?:out|dOut)(?:Error|Exception)?$/, 'timeout'],
  // TypeORM throws these errors if the program uses a data source after `destroy()`.
  [/^(?:ConnectionIsNotSet|CannotExecuteNotConnected)Error$/, 'local'],
  [/(?:Connection|Network|ServerSelection)\w*Error$/, 'connect'],
  [/^BrokenCircuitError$/, 'remote'],
];
/** JavaScript raises these errors for a mistake in the program. */
const BUGS = new Set(['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError']);
const CAUSES_MAX = 6;

/** Lists an error and those that it wraps, the outermost first. Sequelize, TypeORM and GraphQL use fields of their own. */
export function causesOf(error: unknown): Fields[] {
  const all: Fields[] = [];
  for (let one = error; typeof one === 'object' && one !== null && all.length < CAUSES_MAX;) {
    const fields = fieldsOf(one);
    all.push(fields);
    one = causeBehindPrisma(fields) ?? fields.cause ?? fields.original ?? fields.driverError ?? fields.originalError;
  }
  return all;
}

const codesOf = (causes: readonly Fields[]): string[] =>
  causes.map(({ code }) => code).filter((code) => typeof code === 'string');

/** Returns the class of the first row whose pattern matches one of the names, which are codes, types or fixed messages. */
export const classIn = (table: typeof CODES, ...names: string[]): FailureClass | undefined =>
  table.find(([pattern]) => names.some((name) => pattern.test(name)))?.[1];

/** Classifies an error, or returns undefined. Only the innermost error can be a bug, since `fetch` throws `TypeError`. */
export function classOf(error: unknown): FailureClass | undefined {
  const causes = causesOf(error);
  const types = causes.map(errorClassOf);
  const isBug = BUGS.has(types.at(-1) ?? '');
  return classIn(CODES, ...codesOf(causes)) ?? classIn(TYPES, ...types) ?? (isBug ? 'bug' : undefined);
}

/** Builds the failure of a call. It takes the innermost code, because libraries wrap the more informative system error. */
export function failureOf(error: unknown, known: FailureClass = classOf(error) ?? 'remote'): Failure {
  return {
    class: known === 'bug' ? 'local' : known,
    code: codesOf(causesOf(error)).at(-1) ?? errorClassOf(error),
    error,
  };
}
