/** Which orders make sense for a member, and what each means. Pure. */
import type { MemberStatus, MemberMark, OperatorOrder } from '@muster/contracts';

export interface OrderTexts {
  readonly order: OperatorOrder;
  readonly button: string;
  /** The effect of the order, shown before it is confirmed. */
  readonly means: string;
  /** The success message, which follows the member's name. */
  readonly done: string;
  /** The order that undoes this one; null if there is none. */
  readonly undo: OperatorOrder | null;
}

export const ORDERS: Readonly<Record<OperatorOrder, OrderTexts>> = {
  drain: {
    order: 'drain',
    button: 'Drain',
    means: 'It gets no new requests and finishes its work. A restart ends this.',
    done: 'is drained',
    undo: 'uncordon',
  },
  cordon: {
    order: 'cordon',
    button: 'Cordon',
    means: 'It gets no new requests, also after a restart, until you take this back.',
    done: 'is cordoned',
    undo: 'uncordon',
  },
  uncordon: {
    order: 'uncordon',
    button: 'Send requests again',
    means: 'It gets requests as soon as it is well.',
    done: 'gets requests again',
    undo: null,
  },
  evict: {
    order: 'evict',
    button: 'Evict',
    means:
      'It counts as down at once, whatever it does. This cannot be taken back: it joins again only after a restart.',
    done: 'is evicted',
    undo: null,
  },
  forget: {
    order: 'forget',
    button: 'Forget',
    means: 'It is no longer listed, and its marks are gone. If it starts again, it joins as a new member.',
    done: 'is forgotten',
    undo: null,
  },
};

export function ordersFor({
  status,
  marks,
}: {
  readonly status: MemberStatus;
  readonly marks: readonly MemberMark[];
}): OrderTexts[] {
  const { drain, cordon, uncordon, evict, forget } = ORDERS;
  // Draining ends with the process; a cordon is for the next one as well.
  if (status === 'DOWN' || status === 'LEFT') return marks.includes('cordoned') ? [uncordon, forget] : [forget];
  if (marks.includes('draining') || marks.includes('cordoned')) return [uncordon, evict];
  return status === 'LEAVING' ? [cordon, evict] : [drain, cordon, evict];
}
