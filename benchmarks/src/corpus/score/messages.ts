/** The messages of one pair, as a webhook gets them. */
import type { Problem } from '@muster/contracts';

export type Notified = Problem & { readonly change: string };
/** One problem in one message. */
export type Sent = Notified & { readonly atUnixMs: number };

export interface Message {
  readonly atUnixMs: number;
  readonly text: string;
  readonly problems: readonly Notified[];
}

export const identityOf = ({ key, openedAtUnixMs }: Problem): string => `${key} ${openedAtUnixMs}`;
export const isOpen = ({ change }: Notified): boolean => change !== 'closed';
export const latestOf = (all: readonly Sent[]): Sent[] => [
  ...new Map(all.map((one) => [identityOf(one), one])).values(),
];
export const statementOf = ({ title, reason }: Problem): string => `${title}\n${reason}`;

/** Whether all of these problems were over at once before the repair. A closing is sent some time after the end that it states. */
export const wereOverEarly = (sent: readonly Sent[], repairedUnixMs: number): boolean =>
  sent.some(
    ({ atUnixMs }) =>
      sent.some((one) => isOpen(one) && one.atUnixMs < Math.min(atUnixMs, repairedUnixMs + 1)) &&
      latestOf(sent.filter((one) => one.atUnixMs <= atUnixMs && one.openedAtUnixMs < repairedUnixMs)).every(
        (one) => !isOpen(one) && (one.closedAtUnixMs ?? one.atUnixMs) < repairedUnixMs,
      ),
  );
