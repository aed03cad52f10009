/** Describes how a request, message or job ends, and lets the counting core read the errors of such a description. */
import type { FailureClass } from '@muster/contracts';
import { type MetError as CountedError, type Sight, WorkNames } from '@muster/counting';

export interface Failure {
  readonly class: FailureClass;
  readonly code: string;
  /** The class and the message of the error, if one was thrown. */
  readonly error?: string | undefined;
  readonly at?: string;
}

/** An error that fails no work: the application catches it, or answers it with a refusal. */
export interface MetError extends Omit<CountedError, 'error'> {
  readonly name: string;
  readonly code?: string;
  readonly message?: string;
  readonly at?: string;
}

export interface Call {
  readonly to: string;
  readonly ms: number;
  readonly failure?: Failure | undefined;
  /** The operation, if the call has written to a database. */
  readonly write?: string | undefined;
  /** True for an HTTP call that changes something. */
  readonly isPost?: boolean;
}

export interface Work {
  readonly name: string;
  /** A status below 500, or a failure. The error reply of a handler has a status too. */
  readonly answer: number | Failure;
  /** The whole duration. It includes the calls, which follow each other. */
  readonly ms: number;
  readonly calls?: readonly Call[];
  readonly met?: MetError | undefined;
  /** The Kafka topic from which the work has come, and the one to which it sends a record. */
  readonly reads?: string | undefined;
  readonly sends?: string | undefined;
}

/** The name of a request that has reached no route. */
export const UNROUTED = 'GET /*';

export const isHandler = (name: string): boolean => name.startsWith('handler ');
export const isRequest = (name: string): boolean => !isHandler(name) && !name.startsWith('job ');
/** Requests and the messages of NestJS count in the totals of a member. */
export const isInTotals = (name: string): boolean => !name.startsWith('handler of ') && !name.startsWith('job ');

/** The error that the core gets is the `Failure` or the `MetError` itself. */
const read = (error: unknown): Partial<Failure & MetError> => error ?? {};
const readClass = (error: unknown): string => read(error).name ?? read(error).error?.split(':')[0] ?? '';

export const SIGHT: Sight = {
  names: new WorkNames(() => true),
  hasContext: () => true,
  usesKafka: () => false,
  errors: {
    hasMessages: true,
    readClass,
    readMessage: (error) => read(error).message ?? '',
    findPlace: (error) => read(error).at,
    isDuplicateKey: () => false,
    listCauses: (error) => [error],
    describeHandled: ({ source }) => ({ source, error: '' }),
    identify(error) {
      const { code } = read(error);
      return { name: readClass(error), ...(code && { code }) };
    },
    describeFailure({ code, error: thrown }) {
      const { error, at } = read(thrown);
      return { code, ...(error && { error }), ...(at && { at }) };
    },
  },
};
