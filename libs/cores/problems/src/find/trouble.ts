/** A service as its rules see it, and what a rule finds. */
import { formatNumber } from '@muster/explain';
import { type Crashes, formatPod, podSentenceOf, type Target } from '@muster/reports';
import { earliest, type Facts, type Finding, type Watched } from './facts.js';

export const COORDINATOR = 'coordinator';

const OOM_KILLED = 'oom-killed';
const POD_EVICTED = 'pod-evicted';

/** These faults refine `down`. Kubernetes reports them a second or more after the verdict. */
export const isPodFault = (fault: string | undefined): boolean => fault === OOM_KILLED || fault === POD_EVICTED;

export type Trouble = Pick<
  Finding,
  'kind' | 'title' | 'reason' | 'advice' | 'openedAtUnixMs' | 'cause' | 'fault' | 'isOfConnection' | 'timeline'
> & {
  readonly members: readonly Watched[];
  /** No member does this work any more, which is critical. */
  readonly isTotal?: boolean;
};

export interface Service {
  readonly name: string;
  /** All listed members of the service. */
  readonly all: readonly Watched[];
  /** The members that are meant to serve, and whose loss is no part of a larger problem. */
  readonly own: readonly Watched[];
  readonly servingCount: number;
  readonly expectedCount: number;
  /** The required number of members, if the service has fewer; else null. */
  readonly needed: number | null;
  readonly isOpen: boolean;
  readonly isAffected: boolean;
  /** It belongs to a consumer group that is stuck, or has not been seen to move again. */
  readonly isStuck: boolean;
  /** Its callers report failures, so any failure of its own counts. */
  readonly isSuspected: boolean;
  /** The latest one last. */
  readonly crashes: readonly Crashes[];
  /** Set while the calls to it fail. */
  readonly called: Target | undefined;
}

export const titleOf = (service: string, members: readonly Watched[], [one, many]: readonly [string, string]): string =>
  members.length === 1
    ? `${members[0]?.nodeId} ${one}`
    : `${formatNumber(members.length)} members of ${service} ${many}`;

/** Names the member that the sentence is about, if there are several. */
export const ofOne = (first: Watched, members: readonly Watched[], sentence: string): string =>
  members.length === 1 ? sentence : `${first.nodeId}: ${sentence}`;

export const sinceChange = (members: readonly Watched[]): Pick<Trouble, 'members' | 'openedAtUnixMs'> => ({
  members,
  openedAtUnixMs: earliest(members.map(({ changedAtUnixMs }) => changedAtUnixMs)),
});

/** A reason that ends with what Kubernetes knows of that member's end, and the same as a fault and for the timeline. */
export function reasonWithPod(
  reason: string,
  member: Watched | undefined,
  { reports, nowUnixMs }: Facts,
): Pick<Trouble, 'reason' | 'fault' | 'timeline'> {
  const pod = member && reports?.podOf(member);
  if (member === undefined || pod === undefined) return { reason };
  const text = `${member.nodeId} ended: ${formatPod(pod)}`;
  const hasEnded = (pod.exitCode ?? pod.eviction) !== undefined;
  return {
    reason: `${reason} ${podSentenceOf(member, reports)}`,
    ...(pod.eviction !== undefined && { fault: POD_EVICTED }),
    ...(pod.isOomKilled && { fault: OOM_KILLED }),
    ...(hasEnded && { timeline: [{ atUnixMs: Math.round(nowUnixMs - pod.agoMs), kind: 'pod', text }] }),
  };
}
