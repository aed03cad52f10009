/** Mutes a problem for a time, or ends its mute. */
import type { Mute } from '@muster/contracts';
import { asSentence, describeSentAlerts } from '@muster/explain';
import { type ReactNode, useState } from 'react';
import { useHasQuorum } from '../../data/hooks.js';
import type { Fault } from '../../data/requests.js';
import { mute as give, useSession } from '../../data/session.js';
import { Button, Field } from '../../parts/button.js';
import { FaultLine } from '../../parts/fault.js';
import { formatZonedMinute } from '../../parts/time.js';
import styles from './page.module.css';

const HOUR_MS = 3_600_000;
const TIMES = [
  ['1 hour', HOUR_MS],
  ['1 day', 24 * HOUR_MS],
  ['1 week', 168 * HOUR_MS],
] as const;

interface MutingProps {
  readonly problemKey: string;
  readonly mute: Mute | undefined;
  readonly onChange: () => void;
}

export function Muting({ problemKey, mute, onChange }: MutingProps): ReactNode {
  const mayMute = useSession()?.role === 'operator';
  const hasQuorum = useHasQuorum();
  const [reason, setReason] = useState('');
  const [fault, setFault] = useState<Fault | null>(null);
  const [warnings, setWarnings] = useState<readonly string[]>([]);
  async function muteFor(forMs: number): Promise<void> {
    const answer = await give(mute?.key ?? problemKey, forMs, reason);
    setFault(answer.kind === 'fault' ? answer : null);
    setWarnings(answer.kind === 'fault' ? [] : describeSentAlerts(answer.value.notifiedReceivers));
    onChange();
  }
  const choices =
    mute === undefined
      ? TIMES.map(([time, forMs]) => [`Mute for ${time}`, forMs] as const)
      : [['End the mute', 0] as const];
  return (
    <div className={styles.muting}>
      <p role="status" className={styles.text}>
        {mute === undefined
          ? mayMute
            ? 'A mute hides every problem with this key, even an outage.'
            : ''
          : `${asSentence(mute.reason)} That ends on ${formatZonedMinute(mute.untilUnixMs)}. ${warnings.join(' ')}`.trim()}
      </p>
      {mayMute && mute === undefined ? (
        <Field
          label="Reason for a mute"
          value={reason}
          maxLength={256}
          onChange={({ target }) => setReason(target.value)}
        />
      ) : null}
      <div className={styles.buttons}>
        {(mayMute ? choices : []).map(([text, forMs], at) => (
          // Keyed by place, so that the keyboard focus stays when the buttons change.
          <Button key={at} disabled={!hasQuorum} onClick={() => void muteFor(forMs)}>
            {text}
          </Button>
        ))}
      </div>
      <FaultLine fault={fault} what="Nothing was done" />
    </div>
  );
}
