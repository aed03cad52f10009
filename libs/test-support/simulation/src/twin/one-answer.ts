/** Asks each part of Muster who takes requests, through the function that its users reach. */
import type { MemberStatusView } from '@muster/contracts';
import { instancesOf } from '@muster/discovery';
import { membersAt, type StoredChange } from '@muster/history';
import { type Change, servicesOf } from '@muster/membership';
import { Router, weightOf } from '@muster/routing';

/** Null if all agree. The page and the command line show the status of services. */
export function findDisagreement(
  members: readonly MemberStatusView[],
  changes: readonly Change[],
  nowUnixMs: number,
): string | null {
  const passing = instancesOf(members, [], weightOf).filter(({ health }) => health === 'passing');
  const up = findUp(changes, nowUnixMs);
  for (const { name, takingCount, servingCount } of servicesOf(members)) {
    const own = members.filter(({ service }) => service === name);
    const routed = findRouted(own);
    // The history counts a member that takes requests as up only while it can answer them.
    const answering = routed.filter(({ status }) => status !== 'SUSPECT' && status !== 'LEAVING');
    const answers = {
      discovery: [
        formatIds(passing.map(({ member }) => member).filter(({ service }) => service === name)),
        formatIds(routed),
      ],
      history: [formatIds(up.filter(({ service }) => service === name)), formatIds(answering)],
      'the status': [
        `${takingCount} take requests, ${servingCount} serve`,
        `${routed.length} take requests, ${answering.length} serve`,
      ],
    };
    for (const [part, [said, expected]] of Object.entries(answers))
      if (said !== expected) return `of ${name}, ${part} says "${said}", and the router "${expected}"`;
  }
  return null;
}

/** Lets a new router choose again and again, until it has to fall back on a worse tier. */
function findRouted(members: readonly MemberStatusView[]): MemberStatusView[] {
  const router = new Router();
  router.update(members);
  const tried = new Set<string>();
  const choose = (): ReturnType<Router['choose']> =>
    router.choose({ nowMs: 0, zone: null, tried, isViewStale: false }, { nextInt: () => 0 });
  const first = choose();
  for (let next = first; first.kind === 'member' && next.kind === 'member' && next.tier === first.tier; next = choose())
    tried.add(next.nodeId);
  return members.filter(({ nodeId }) => tried.has(nodeId));
}

function findUp(changes: readonly Change[], nowUnixMs: number): { nodeId: string; service: string }[] {
  const stored = changes.flatMap((change): StoredChange[] => {
    if (change.kind !== 'transition' && change.kind !== 'updated') return [];
    const { atUnixMs, index, ordinal, member } = change;
    const {
      nodeId,
      service,
      zone,
      incarnation,
      status: to,
      marks,
      reason,
      excluded,
      isReplaced,
      addressTakenBy,
    } = member;
    const from = change.kind === 'transition' ? change.from : to;
    const standing = { excluded, isReplaced, addressTakenBy };
    return [
      {
        atUnixMs,
        index,
        ordinal,
        nodeId,
        service,
        zone,
        incarnation,
        from,
        to,
        marks,
        reason,
        standing,
        source: 'group',
        isSnapshot: false,
      },
    ];
  });
  const terms = [{ source: 'group', fromUnixMs: 0, toUnixMs: nowUnixMs + 1 }];
  return membersAt({ changes: stored, terms, keptFromUnixMs: 0, nowUnixMs }, nowUnixMs).members.filter(
    ({ condition }) => condition === 'up',
  );
}

const formatIds = (members: readonly { readonly nodeId: string }[]): string =>
  members
    .map(({ nodeId }) => nodeId)
    .toSorted()
    .join(' ');
