/** Which actions make sense for a member, and what each means. Pure. */
import type { MemberStatus, MemberMark, OperatorAction } from '@muster/contracts';

export interface ActionTexts {
  readonly action: OperatorAction;
  readonly button: string;
  /** The effect of the action, shown before it is confirmed. */
  readonly means: string;
}

export const ACTIONS: Readonly<Record<OperatorAction, ActionTexts>> = {
  drain: {
    action: 'drain',
    button: 'Drain',
    means: 'It gets no new requests and finishes its work. A restart ends this.',
  },
  cordon: {
    action: 'cordon',
    button: 'Cordon',
    means: 'It gets no new requests, also after a restart, until you undo this.',
  },
  uncordon: {
    action: 'uncordon',
    button: 'Send requests again',
    means: 'It gets requests as soon as it is healthy.',
  },
  evict: {
    action: 'evict',
    button: 'Evict',
    means: 'It is marked down immediately. This cannot be undone: it rejoins only after a restart.',
  },
  forget: {
    action: 'forget',
    button: 'Forget',
    means: 'It is no longer listed, and its marks are gone. If it starts again, it joins as a new member.',
  },
  adopt: {
    action: 'adopt',
    button: 'Adopt',
    means: 'Its service moves to the environment that it names. Members that name another get no requests or leases.',
  },
};

export function actionsFor({
  status,
  marks,
  excluded,
}: {
  readonly status: MemberStatus;
  readonly marks: readonly MemberMark[];
  readonly excluded?: { readonly cause: string } | undefined;
}): ActionTexts[] {
  const { drain, cordon, uncordon, evict, forget, adopt } = ACTIONS;
  // Draining ends with the process, but a cordon also applies after a restart.
  if (status === 'DOWN' || status === 'LEFT') return marks.includes('cordoned') ? [uncordon, forget] : [cordon, forget];
  if (marks.includes('cordoned')) return [uncordon, evict];
  if (marks.includes('draining')) return [uncordon, cordon, evict];
  if (excluded?.cause === 'environment') return [adopt, evict];
  return status === 'LEAVING' ? [cordon, evict] : [drain, cordon, evict];
}
