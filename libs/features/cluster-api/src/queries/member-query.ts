/** Which members `GET /cluster/members?service=…&status=…` asks for: the same at coordinators and gateways. */
import { MEMBER_STATUSES, type MemberStatusView, PARAMETER_SCHEMAS } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { optionalParameter } from './cluster-request.js';

const FILTERS = ['service', 'status', 'zone'] as const;
type Filter = (typeof FILTERS)[number];

/** Accepted parameters that are not filters. */
const OTHERS: readonly string[] = ['consistency'];

/** The OpenAPI schema of a filter of members or events. */
export const filterSchema = (name: string): object =>
  name === 'status' ? PARAMETER_SCHEMAS.words(MEMBER_STATUSES) : { type: 'string' };

/** For OpenAPI documents. */
export const MEMBER_FILTERS = FILTERS.map((name) =>
  optionalParameter(name, 'Only members with this value; separate several with commas.', filterSchema(name)),
);

export type MemberTest = (member: Pick<MemberStatusView, Filter>) => boolean;

/**
 * Values of one filter, repeated or comma-separated, are ORed; filters are ANDed. An empty filter matches all. Unknown
 * parameters are rejected, because the caller would mistake the unfiltered list for a result.
 */
export function memberQuery(url: string): MemberTest {
  const at = url.indexOf('?');
  const query = new URLSearchParams(at === -1 ? '' : url.slice(at + 1));
  for (const name of query.keys())
    if (!isFilter(name) && !OTHERS.includes(name))
      throw invalid(`there is no parameter '${name.slice(0, 40)}': give ${[...FILTERS, ...OTHERS].join(', ')}`);
  const wanted = FILTERS.map((name) => [name, valuesOf(query, name)] as const).filter(([, { length }]) => length > 0);
  return (member) => wanted.every(([name, values]) => values.includes(member[name]));
}

const isFilter = (name: string): name is Filter => (FILTERS as readonly string[]).includes(name);

function valuesOf(query: URLSearchParams, name: Filter): string[] {
  const values = query
    .getAll(name)
    .flatMap((value) => value.split(','))
    .map((value) => value.trim())
    .filter((value) => value !== '');
  if (name !== 'status') return values;
  return values.map((value) => {
    const status = MEMBER_STATUSES.find((known) => known === value.toUpperCase());
    if (status === undefined)
      throw invalid(`status is '${value.slice(0, 40)}': give one of ${MEMBER_STATUSES.join(', ')}`);
    return status;
  });
}

const invalid = (message: string): AppError => new AppError('QUERY_INVALID', message, { statusCode: 400 });
