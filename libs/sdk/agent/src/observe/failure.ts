/** Classifies a failure where it happens, by codes and types. The message of an error is never judged here. */
import { errorClassOf } from '@muster/base';
import type { CallStep, FailureClass } from '@muster/contracts';
import { type Fields, fieldsOf } from '../hooks/guards.js';
import { causeBehindPrisma } from './prisma-errors.js';

/** See `handledErrorSchema`. */
export interface Handled {
  readonly source: 'log' | 'call' | 'cause';
  readonly error: unknown;
  readonly isByTime?: boolean;
}

/** See `failuresSchema`. */
export interface Failure {
  readonly class: FailureClass;
  readonly code: string;
  /** What was thrown. */
  readonly error?: unknown;
  readonly step?: CallStep | undefined;
  readonly via?: string | undefined;
  readonly topic?: string | undefined;
  readonly isRefusal?: boolean;
  readonly sentBy?: string | undefined;
}

/** Of Node, undici, axios and Muster's client. */
const CODES: readonly (readonly [RegExp, FailureClass])[] = [
  [/^(?:ETIMEDOUT|ECONNABORTED|UND_ERR_\w+_TIMEOUT)$/, 'timeout'],
  [/^(?:ECONN[A-Z]+|EPIPE|ENOTFOUND|EAI_AGAIN|E(?:HOST|NET)UNREACH|UND_ERR_SOCKET|ERR_(?:TLS|SSL)_\w+)$/, 'connect'],
  [/^(?:ENOSPC|EDQUOT)$/, 'disk'],
  [/^(?:EMFILE|ENFILE|UND_ERR_(?:INVALID_ARG|CLOSED|DESTROYED)|CLIENT_CLOSED)$/, 'local'],
  // Prisma's native engine, whose calls are not seen.
  [/^P10(?:01|17)$/, 'connect'],
  [/^P202[12]$/, 'schema'],
  // The circuit breaker of opossum stands in for a call.
  [/^EOPENBREAKER$/, 'remote'],
];
const TYPES: readonly (readonly [RegExp, FailureClass])[] = [
  [/Time(?:out|dOut)(?:Error|Exception)?$/, 'timeout'],
  // TypeORM, after `destroy()`.
  [/^(?:ConnectionIsNotSet|CannotExecuteNotConnected)Error$/, 'local'],
  [/(?:Connection|Network|ServerSelection)\w*Error$/, 'connect'],
  [/^BrokenCircuitError$/, 'remote'],
];
/** What JavaScript raises for a mistake in the program. */
const BUGS = new Set(['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError']);
const STATUSES: Readonly<Record<number, FailureClass>> = {
  401: 'auth',
  403: 'auth',
  429: 'overload',
  502: 'remote',
  503: 'remote',
  504: 'timeout',
};
const CAUSES_MAX = 6;

/** An error and those that it wraps, the outermost first. Sequelize, TypeORM and GraphQL have their own fields. */
export function causesOf(error: unknown): Fields[] {
  const all: Fields[] = [];
  for (let one = error; typeof one === 'object' && one !== null && all.length < CAUSES_MAX;) {
    const fields = fieldsOf(one);
    all.push(fields);
    one = causeBehindPrisma(fields) ?? fields.cause ?? fields.original ?? fields.driverError ?? fields.originalError;
  }
  return all;
}

const codesOf = (error: unknown): string[] =>
  causesOf(error).flatMap(({ code }) => (typeof code === 'string' ? code : []));

/** `table` has the patterns of codes, types or fixed messages. */
export const classIn = (table: typeof CODES, ...names: string[]): FailureClass | undefined =>
  table.find(([pattern]) => names.some((name) => pattern.test(name)))?.[1];

/** Undefined if neither a code nor a type tells. `fetch` wraps the errors of the network in a `TypeError`. */
export function classOf(error: unknown): FailureClass | undefined {
  const types = causesOf(error).map(errorClassOf);
  const isBug = BUGS.has(types.at(-1) ?? '');
  return classIn(CODES, ...codesOf(error)) ?? classIn(TYPES, ...types) ?? (isBug ? 'bug' : undefined);
}

/** Of a call. Libraries wrap the system error, whose code is the most informative. */
export function failureOf(error: unknown, known: FailureClass = classOf(error) ?? 'remote'): Failure {
  return { class: known === 'bug' ? 'local' : known, code: codesOf(error).at(-1) ?? errorClassOf(error), error };
}

export const classOfStatus = (status: number): FailureClass | undefined => STATUSES[status];

/** The program is at fault, though it was a call that failed. */
export const isCallersFault = ({ class: name }: Failure): boolean =>
  name === 'local' || name === 'pool' || name === 'schema' || name === 'starved';
