/** Which processes may be compared by their releases. */
import type { Beat } from '@muster/contracts';
import { environmentIn, namespaceIn, programIn, releaseIn } from '@muster/membership';

type Tags = Beat['tags'];

/** Kubernetes appends `-HASH-XXXXX` for a Deployment, `-XXXXX` for a DaemonSet, and `-N` for a StatefulSet. */
const GENERATED = /(?:-[bcdfghjklmnpqrstvwxz2-9]{6,10})?-[b-z2-9]{5}$|-\d+$/;
/** In a name of the greatest length, the hash is cut short. */
const CUT = /(?:-[bcdfghjklmnpqrstvwxz2-9]{0,10}-?)?.{5}$/;
const POD_NAME_LENGTH_MAX = 63;

/** A server and its worker, or two Deployments, always differ in their release, and neither replaces the other. */
export function workloadOf(tags: Tags): string {
  const { pod } = tags;
  const name = pod?.replace(pod.length === POD_NAME_LENGTH_MAX ? CUT : GENERATED, '') ?? programIn(tags);
  return [environmentIn(tags), namespaceIn(tags), name].join('\n');
}

/** One workload on one version. A new version is a rollout by itself. */
export const trackOf = (tags: Tags): string => `${tags['version'] ?? ''}\n${workloadOf(tags)}`;

/** Whether their release is all that tells them apart. One that is not known differs from none. */
export function isOtherRelease(one: Tags, other: Tags): boolean {
  const [a, b] = [releaseIn(one), releaseIn(other)];
  return a !== undefined && b !== undefined && a !== b && trackOf(one) === trackOf(other);
}
