/** The part of the status that `GET /cluster/status?fields=…&limit=…&after=…` asks for. Pure. */
import {
  type ClusterStatus,
  type MemberStatusView,
  memberStatusViewSchema,
  PARAMETER_SCHEMAS,
} from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { optionalParameter } from './cluster-request.js';

type Field = keyof MemberStatusView;
export type MemberPart = Pick<MemberStatusView, 'nodeId'> & Partial<MemberStatusView>;

/** The counts are those of the whole cluster. */
export interface StatusPart extends Omit<ClusterStatus, 'membership'> {
  readonly membership: Readonly<Record<string, MemberPart>>;
}

/** For OpenAPI documents. */
export const STATUS_PARAMETERS = [
  optionalParameter(
    'fields',
    'Only `nodeId` and these fields of each member; separate several with commas.',
    PARAMETER_SCHEMAS.words(Object.keys(memberStatusViewSchema.shape)),
  ),
  optionalParameter('limit', 'At most so many members, in the order of their names; 0 for none.', {
    type: 'integer',
    minimum: 0,
  }),
  optionalParameter('after', 'Only members whose name sorts after this one: `nextAfter` of the previous page.'),
];

/** Throws a 400 for an invalid value. Without any of the parameters, the function returns the status itself. */
export function statusQuery(url: string): (status: ClusterStatus) => StatusPart {
  const query = new URLSearchParams(/\?.*/.exec(url)?.[0]);
  const fields = fieldsOf(query.getAll('fields'));
  const limit = limitOf(query.get('limit')?.trim() ?? '');
  const after = query.get('after') ?? '';
  const isPaged = Number.isFinite(limit) || after !== '';
  if (!isPaged && fields.length === 0) return (status) => status;
  if (limit === 0) return (status) => ({ ...status, nextAfter: null, membership: {} });
  return ({ membership, ...head }) => {
    const rest = Object.values(membership).filter(({ nodeId }) => nodeId > after);
    const page = isPaged ? rest.toSorted((one, other) => (one.nodeId < other.nodeId ? -1 : 1)).slice(0, limit) : rest;
    return {
      ...head,
      ...(isPaged && { nextAfter: page.length < rest.length ? (page.at(-1)?.nodeId ?? null) : null }),
      membership: Object.fromEntries(page.map((member) => [member.nodeId, partOf(member, fields)])),
    };
  };
}

function partOf(member: MemberStatusView, fields: readonly Field[]): MemberPart {
  if (fields.length === 0) return member;
  const part: Record<string, unknown> = { nodeId: member.nodeId };
  for (const field of fields) part[field] = member[field];
  return part as MemberPart;
}

function fieldsOf(values: readonly string[]): readonly Field[] {
  const known = Object.keys(memberStatusViewSchema.shape) as Field[];
  const names = values.flatMap((value) => value.split(/[\s,]/)).filter((name) => name !== '');
  const fields = names.map((name) => {
    const field = known.find((one) => one.toLowerCase() === name.toLowerCase());
    if (field === undefined) throw invalid(`fields has '${name.slice(0, 40)}': give some of ${known.join(', ')}`);
    return field;
  });
  return [...new Set(fields)];
}

function limitOf(text: string): number {
  if (text === '') return Number.POSITIVE_INFINITY;
  if (!/^\d+$/.test(text)) throw invalid(`limit is '${text.slice(0, 40)}': give a whole number, 0 or more`);
  return Number(text);
}

const invalid = (message: string): AppError => new AppError('QUERY_INVALID', message, { statusCode: 400 });
