/** Finds what the error of a database driver, an ORM or a validator says without its values, by the error's structure. */
import { messageOf } from '../message-of.js';
import { afterStatement, withoutArguments } from './statements.js';
import { fieldsOf, formatIssues, issuesOf } from './validation-error.js';

export interface Reason {
  /** Not yet redacted. */
  readonly message: string;
  /** Only that of a driver. */
  readonly code?: unknown;
  /** True if a driver has written the whole message. */
  readonly isOfDriver?: boolean;
  /** The part of the message that was built from the fields and rules of a validator. */
  readonly issues?: string;
}

const DEPTH_MAX = 5;
const PARAMETERS_MAX = 200;
const SEARCHED_MAX = 4000;
/** An exception of NestJS keeps the error that it was given as `response`. */
const INNER = ['driverError', 'original', 'parent', 'originalError', 'nativeError', 'cause', 'response'];
/** Fields of the errors of pg, mysql2, MongoDB and Prisma. */
const DRIVER_FIELDS = ['routine', 'sqlState', 'errorResponse', 'clientVersion'];

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

export function reasonOf(error: unknown, outerParameters: readonly unknown[] = [], depth = 0): Reason {
  const fields = fieldsOf(error);
  const { sql, query, sqlMessage, code, params, parameters, bindings, command } = fields;
  const statement = [sql, query].find(isText);
  const issues = statement === undefined ? issuesOf(error) : [];
  if (issues.length > 0) return { message: formatIssues(issues), issues: formatIssues(issues) };
  // TypeORM adds the criteria of its search as JSON, which may be a bare id.
  if ('criteria' in fields && 'entityClass' in fields)
    return { message: messageOf(error).replace(JSON.stringify(fields['criteria'], null, 4), '…') };
  const own: unknown = [params, parameters, bindings, fieldsOf(command)['args']].find(Array.isArray);
  const values = (own as unknown[] | undefined) ?? outerParameters;
  const message = isText(sqlMessage) ? sqlMessage : messageOf(error);
  const inner = INNER.map((name) => fields[name]).find(
    (candidate) => typeof fieldsOf(candidate)['message'] === 'string',
  );
  if (inner !== undefined && depth < DEPTH_MAX) {
    const reason = reasonOf(inner, values, depth + 1);
    if (statement !== undefined || own !== undefined) return reason;
    const quoting = readQuotation(message, inner, reason);
    if (quoting !== undefined) return quoting;
  }
  const isDriver = DRIVER_FIELDS.some((name) => name in fields) || (isText(code) && code.startsWith('SQLITE_'));
  if (!isDriver && statement === undefined) return { message: withoutValues(message, values) };
  const text = withoutArguments(statement ? message.replace(statement, '[SQL]') : message);
  return { code, isOfDriver: true, message: withoutValues(afterStatement(text) ?? text, values) };
}

/** For an application's own error that quotes its cause, whose reason is `ofCause`. */
function readQuotation(message: string, cause: unknown, ofCause: Reason): Reason | undefined {
  const quoted = messageOf(cause);
  if (message === quoted) return ofCause;
  if (message.includes(quoted))
    return { ...ofCause, isOfDriver: false, message: message.replaceAll(quoted, () => ofCause.message) };
  return issuesOf(cause).some((issue) => isText(issue.message) && message.includes(issue.message))
    ? ofCause
    : undefined;
}

/** Triggers and scripts put parameters into their messages without quotation marks. */
function withoutValues(message: string, values: readonly unknown[]): string {
  return values
    .slice(0, PARAMETERS_MAX)
    .filter((value): value is string => isText(value) && value.length > 2)
    .toSorted((a, b) => b.length - a.length)
    .reduce(
      (text, value) =>
        text.replaceAll(value, (_, at: number) =>
          /\w/.test(text.charAt(at - 1) + text.charAt(at + value.length)) ? value : '…',
        ),
      values.length === 0 ? message : message.slice(0, SEARCHED_MAX),
    );
}
