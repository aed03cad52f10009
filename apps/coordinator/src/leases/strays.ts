/** Keeps leases from callers that name another environment than their service. */
import type { LeaseRequest, LeaseResult, LeaseStep } from '@muster/contracts';
import { environmentIn, exclusionOf, type Membership } from '@muster/membership';

type Results = readonly LeaseResult[] | null;

/** A stray goes on asking, so that it gets its turn once an operator has adopted it. Milliseconds. */
const RETRY_MS = 5000;

/** A stray may still release what it holds. A lease that it can no longer renew ends when its time is up. */
export async function withoutStrays(
  request: LeaseRequest,
  membership: Pick<Membership, 'member' | 'exclusions'>,
  perform: (request: LeaseRequest) => Promise<Results>,
): Promise<Results> {
  const reason = refusalOf(request, membership);
  if (reason === null) return perform(request);
  const passed = await perform({ ...request, steps: request.steps.filter(isHarmless) });
  if (passed === null) return null;
  const rest = [...passed];
  const resultOf = (step: LeaseStep): LeaseResult => {
    if (step.kind === 'acquire') return { kind: 'later', reason, retryInMs: RETRY_MS };
    return (isHarmless(step) ? rest.shift() : undefined) ?? { kind: 'lost', reason };
  };
  return request.steps.map(resultOf);
}

/** A witness may be a coordinator, which names no environment. */
const isHarmless = ({ kind }: LeaseStep): boolean => kind === 'release' || kind === 'witness';

/** The caller's own word counts first, because it may ask before it has joined, or never join. */
function refusalOf(
  { service, nodeId, environment: named }: LeaseRequest,
  membership: Pick<Membership, 'member' | 'exclusions'>,
): string | null {
  const record = membership.member(nodeId)?.record;
  const listedTags = record?.service === service ? record.tags : {};
  const tags = named === undefined ? listedTags : { 'muster-environment': named };
  const environment = membership.exclusions.environmentWith(service, environmentIn(tags));
  const excluded = exclusionOf({ service, tags }, environment);
  return excluded === undefined ? null : `${nodeId} gets no lease: ${excluded.detail}`;
}
