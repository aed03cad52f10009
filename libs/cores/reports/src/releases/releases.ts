/**
 * This file decides which processes may be compared by their releases. A workload is a group of processes that replace
 * each other, such as the pods of one Deployment. A track is one workload on one version. Releases are compared only
 * within a track.
 */
import type { Beat } from '@muster/contracts';
import { environmentIn, namespaceIn, programIn, releaseIn } from '@muster/membership';

type Tags = Beat['tags'];

/**
 * Matches the suffix that Kubernetes appends to a pod name: `-HASH-XXXXX` for a Deployment, `-XXXXX` for a DaemonSet,
 * and `-N` for a StatefulSet.
 */
const GENERATED_SUFFIX = /(?:-[bcdfghjklmnpqrstvwxz2-9]{6,10})?-[b-z2-9]{5}$|-\d+$/;
/** Matches the generated suffix of a pod name of the maximum length, in which Kubernetes has cut the hash short. */
const TRUNCATED_SUFFIX = /(?:-[bcdfghjklmnpqrstvwxz2-9]{0,10}-?)?.{5}$/;
const POD_NAME_LENGTH_MAX = 63;

/**
 * Returns an id for the workload of a process. Workloads must be told apart because a server and its worker, or two
 * Deployments, always have different releases although neither replaces the other.
 */
export function identifyWorkload(tags: Tags): string {
  const { pod } = tags;
  const suffix = pod?.length === POD_NAME_LENGTH_MAX ? TRUNCATED_SUFFIX : GENERATED_SUFFIX;
  const name = pod?.replace(suffix, '') ?? programIn(tags);
  return [environmentIn(tags), namespaceIn(tags), name].join('\n');
}

/**
 * Returns an id for the combination of a process's workload and version. The version is included because a change of
 * version is already tracked as a rollout of its own.
 */
export const identifyTrack = (tags: Tags): string => `${tags['version'] ?? ''}\n${identifyWorkload(tags)}`;

/**
 * True if two processes have the same workload and version, but different releases. The result is false if the release
 * of either process is unknown.
 */
export function isOtherRelease(tags: Tags, otherTags: Tags): boolean {
  const release = releaseIn(tags);
  const otherRelease = releaseIn(otherTags);
  if (release === undefined || otherRelease === undefined) return false;
  return release !== otherRelease && identifyTrack(tags) === identifyTrack(otherTags);
}
