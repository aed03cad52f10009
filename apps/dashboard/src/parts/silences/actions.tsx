/** Buttons for operators, each of which opens the form of a silence. */
import type { ClusterProblems, MuteResult, SilenceResult } from '@muster/contracts';
import { listReceiverNames } from '@muster/explain';
import { type ComponentType, lazy, type ReactNode, Suspense, useRef, useState } from 'react';
import { useLacksQuorum } from '../../data/hooks.js';
import { useSession } from '../../data/session.js';
import { signInLink } from '../../paths.js';
import { Button } from '../button.js';
import { formatZonedMinute } from '../time.js';
import type { Action, FormProps } from './form.js';
import styles from './silences.module.css';
import { describeConsequences } from './texts.js';

const MissingForm = (): ReactNode => (
  <p className={styles.form} role="alert">
    The form could not be loaded: the gateway is not responding, or it has been upgraded. Reload the page.
  </p>
);
const Form = lazy<ComponentType<FormProps>>(async () => ({
  default: await import('./form.js').then(
    ({ SilenceForm }) => SilenceForm,
    () => MissingForm,
  ),
}));

interface ActionsProps {
  readonly of: readonly Action[];
  readonly all: ClusterProblems;
}

export function SilenceActions({ of, all }: ActionsProps): ReactNode {
  const [session, lacksQuorum] = [useSession(), useLacksQuorum()];
  const [kind, setKind] = useState<Action['kind'] | null>(null);
  const [result, setResult] = useState<SilenceResult | MuteResult | undefined>();
  const buttons = useRef<HTMLDivElement>(null);
  // A gateway that answers alone knows no receivers, and can silence nothing.
  if (all.receivers === null || of.length === 0) return null;
  if (session === null)
    return (
      <p className={styles.quiet}>
        <a href={signInLink()}>Sign in</a> to acknowledge or silence problems.
      </p>
    );
  if (session?.role !== 'operator') return null;
  const chosen = of.find((one) => one.kind === kind);
  function close(saved?: SilenceResult | MuteResult): void {
    setResult(saved);
    setKind(null);
    buttons.current?.focus();
  }
  return (
    <div>
      <div className={styles.buttons} ref={buttons} tabIndex={-1}>
        {of.map((one) => (
          <Button
            key={one.kind}
            kind={one.kind === 'acknowledged' && !one.problem?.acknowledged ? 'main' : 'usual'}
            disabled={lacksQuorum}
            aria-expanded={one === chosen}
            onClick={() => setKind(one === chosen ? null : one.kind)}
          >
            {one.label}…
          </Button>
        ))}
      </div>
      <Suspense>
        {chosen && <Form key={chosen.kind} of={chosen} receivers={listReceiverNames(all)} onClose={close} />}
      </Suspense>
      <p className={styles.consequences} aria-live="polite">
        {result && !chosen ? describeConsequences(result, all, formatZonedMinute) : ''}
      </p>
    </div>
  );
}
