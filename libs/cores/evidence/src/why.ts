/** Explains to people why a member is in its state: what is agreed, what this coordinator sees, and what it waits for. */
import type { Evidence as ShownEvidence, EvidenceClass, Reason, Why } from '@muster/contracts';
import { faultFields, reasonFields, type Wording } from '@muster/explain';
import { isGone, type Member, recordFactsOf } from '@muster/membership';
import { doubtAboutEntry } from './entry-points.js';
import { findingOf, hasHungUp, mainLoopStallMs } from './findings.js';
import type { Now } from './input.js';
import type { KnownFacts } from './known-facts.js';
import type { NodeFacts } from './node-facts.js';
import { PHI_POINTS } from './policy.js';
import type { ObserverOptions } from './rules.js';
import type { Finding, Observation, Withheld } from './observation.js';

export type Verdict = Omit<NonNullable<Why['lastVerdict']>, 'reason'> & { readonly reasonFacts: Reason };

type Options = Pick<ObserverOptions, 'nodeId' | 'rules' | 'membership'>;

/** The evidence about a node at one moment, and who saw it. */
export interface Shown {
  readonly evidence: ShownEvidence;
  readonly observers: readonly string[];
}

/** `own`: the last verdict that we proposed, and why the next one is held back. Null if the node is no member. */
export function whyOf(
  nodeId: string,
  facts: KnownFacts,
  options: Options,
  own: { readonly lastVerdict: Verdict | null; readonly withheld: Withheld | undefined },
  now: Now,
): Why | null {
  const { membership } = options;
  const member = membership.member(nodeId);
  if (member === undefined) return null;
  const { reception, nodes } = facts;
  const isChecked = member.record.checked !== undefined;
  const node = isChecked ? undefined : nodes.get(nodeId);
  const canaryAgeMs =
    node === undefined || node.partition < 0 ? null : reception.selfCheck.canaryAgeMs(node.partition, now.ms);
  const damping = membership.damping(nodeId, now.unixMs);
  const { wording } = membership;
  const lastVerdict = isChecked ? null : own.lastVerdict;
  return {
    ...recordFactsOf(member.record),
    ...presentMark(member, nodes.get(nodeId), wording),
    now: node === undefined ? null : shownOf(node, facts, options, now).evidence,
    withheld: own.withheld === undefined ? '' : `${own.withheld.cause}: ${own.withheld.detail}`,
    ...(own.withheld && { withheldFacts: { cause: own.withheld.cause, detail: own.withheld.detail } }),
    doubt: isChecked
      ? ''
      : node === undefined
        ? reception.selfCheck.reason(now.ms)
        : reception.doubtAbout(node, now.ms) ||
          (isUnjudged(node, facts, options, now.ms) ? doubtAboutEntry(node, facts, now.ms) || BEHIND : ''),
    canary:
      node === undefined || canaryAgeMs === null
        ? null
        : { partition: node.partition, ageMs: Math.max(0, canaryAgeMs) },
    damping: {
      penalty: damping.penalty,
      suppressAt: membership.rules.flapSuppress,
      reuseBelow: membership.rules.flapReuse,
      untilUnixMs: damping.untilUnixMs,
    },
    brake: membership.brakes().find((it) => it.nodeIds.includes(nodeId))?.reason ?? '',
    doubled: facts.duplicateIds.get(nodeId, now.ms),
    lastVerdict: lastVerdict && { ...lastVerdict, ...reasonFields(lastVerdict.reasonFacts, wording) },
  };
}

const BEHIND = 'it has stood still or fallen behind, and does not count that time against the member';

/** Most of its silence was not observed, so the figures of the failure detector would make it look well. */
function isUnjudged(node: NodeFacts, facts: KnownFacts, options: Options, nowMs: number): boolean {
  if (!facts.nodes.isUnknown(node, nowMs)) return false;
  const { kind } = findingOf(node, facts.nodes.observation(node, nowMs), facts, options, nowMs);
  const status = options.membership.member(node.nodeId)?.record.status ?? 'LEFT';
  return (kind === 'well' || kind === 'unsure') && !isGone(status);
}

/** The agreed mark with the present figures. */
function presentMark(
  { record: { failing } }: Member,
  node: NodeFacts | undefined,
  wording: Wording,
): Pick<Why, 'failing'> {
  return failing !== undefined && node?.fault?.cause === failing.cause
    ? { failing: { ...failing, ...faultFields(node.fault.detailFacts, wording) } }
    : {};
}

export function shownOf(node: NodeFacts, facts: KnownFacts, options: Options, now: Now): Shown {
  const observation = facts.nodes.observation(node, now.ms);
  const finding = findingOf(node, observation, facts, options, now.ms);
  const observers =
    finding.kind === 'well' || finding.kind === 'unsure' || finding.observers.length === 0
      ? [options.nodeId]
      : finding.observers;
  const evidence = evidenceOf(node, observation, finding, facts, options, now.ms);
  if (!isUnjudged(node, facts, options, now.ms)) return { evidence, observers };
  return { evidence: { ...evidence, class: 'late', silenceMs: now.ms - node.aliveAtMs }, observers };
}

function evidenceOf(
  node: NodeFacts,
  observation: Observation,
  finding: Finding,
  facts: KnownFacts,
  { membership, rules }: Options,
  nowMs: number,
): ShownEvidence {
  const { nodeId } = node;
  const { detectors } = facts.nodes;
  const rhythm = detectors.rhythm(nodeId);
  const stallMs = mainLoopStallMs(node, nowMs);
  const isHung = stallMs >= rules.hungTimeoutMs;
  const untilMs = Math.max(observation.silenceMs, rhythm?.suspectAfterMs ?? 0);
  const phiTrace = Array.from({ length: PHI_POINTS + 1 }, (_, point) => {
    const silenceMs = Math.round((untilMs * point) / PHI_POINTS);
    return { silenceMs, phi: detectors.phiAt(nodeId, silenceMs) ?? 0 };
  });
  return {
    class: classOf(observation, finding, membership.member(nodeId), isHung),
    silenceMs: observation.silenceMs,
    phi: observation.phi,
    suspectAfterMs: rhythm?.suspectAfterMs ?? 0,
    givenUpAfterMs: rhythm?.silentAfterMs ?? 0,
    gapMeanMs: rhythm?.gapMeanMs ?? 0,
    gapDeviationMs: rhythm?.gapDeviationMs ?? 0,
    mainLagMs: stallMs,
    ...(node.vitals?.unmeasured?.eventLoop === true ? { isLoopUnmeasured: true } : {}),
    lane: facts.laneOf(nodeId),
    ...(hasHungUp(node, observation, facts, nowMs) ? { hasHungUp: true } : {}),
    probes: (facts.investigations.get(nodeId)?.probes ?? []).map(({ by, result, atMs, mainLagMs }) => ({
      by,
      result,
      ageMs: Math.max(0, nowMs - atMs),
      mainLagMs,
    })),
    phiTrace,
    ...(node.unreachedBy.length === 0 ? {} : { unreachedBy: [...node.unreachedBy] }),
  };
}

function classOf(
  observation: Observation,
  finding: Finding,
  member: Member | undefined,
  isHung: boolean,
): EvidenceClass {
  if (member?.isEvicted === true) return 'evicted';
  if (observation.state === 'left') return 'left';
  if (member !== undefined && observation.incarnation > member.record.incarnation) return 'replaced';
  switch (finding.kind) {
    case 'crashed':
      return 'crashed';
    case 'stalled':
      return finding.withheld === null || isHung ? 'hung' : 'stalled';
    case 'silent':
    case 'lossy':
      return 'unreachable';
    case 'unsure':
      return 'late';
    case 'well':
      if (observation.stage === 'late' || observation.isAnsweringOnly) return 'late';
      return observation.grade === 'DEGRADED' ? 'overloaded' : 'alive';
  }
}
