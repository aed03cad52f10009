/** Which actions make sense for a member, and what each means. Pure. */
import type { MemberStatus, MemberMark, OperatorAction } from '@muster/contracts';

export interface ActionTexts {
  readonly action: OperatorAction;
  readonly button: string;
  /** The mark that `uncordon` leaves in place, so that each is lifted by itself. */
  readonly keep?: 'cordoned' | 'draining';
  /** The effect of the action, shown before it is confirmed. */
  readonly means: string;
}

export const ACTIONS: Readonly<Record<Exclude<OperatorAction, 'uncordon'>, ActionTexts>> = {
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
    means: 'Its whole service moves to the environment that it names.',
  },
};

/** The actions that lift one mark each. They need no confirmation. */
export const LIFTS: Readonly<Record<'draining' | 'cordoned', ActionTexts>> = {
  draining: { action: 'uncordon', button: 'End drain', keep: 'cordoned', means: '' },
  cordoned: { action: 'uncordon', button: 'Lift cordon', keep: 'draining', means: '' },
};

/** Those that set something. The least harmful comes first. */
export function actionsFor({
  status,
  marks,
  excluded,
}: {
  readonly status: MemberStatus;
  readonly marks: readonly MemberMark[];
  readonly excluded?: { readonly cause: string } | undefined;
}): ActionTexts[] {
  const { drain, cordon, evict, forget, adopt } = ACTIONS;
  // Draining ends with the process, but a cordon also applies after a restart.
  const cordons = marks.includes('cordoned') ? [] : [cordon];
  if (status === 'DOWN' || status === 'LEFT') return [...cordons, forget];
  if (excluded?.cause === 'environment') return [...cordons, evict, adopt];
  return [...(status === 'LEAVING' || marks.some((mark) => mark !== 'damped') ? [] : [drain]), ...cordons, evict];
}
