/** Buttons for operators, each of which opens the form of a silence. */
import type { ClusterProblems, SilenceResult } from '@muster/contracts';
import { listReceiverNames } from '@muster/explain';
import { type ComponentType, lazy, type ReactNode, Suspense, useRef, useState } from 'react';
import { useHasQuorum } from '../../data/hooks.js';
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
  readonly all: ClusterProblems | undefined;
  readonly onChange: () => void;
}

export function SilenceActions({ of, all, onChange }: ActionsProps): ReactNode {
  const [session, hasQuorum] = [useSession(), useHasQuorum()];
  const [kind, setKind] = useState<Action['kind'] | null>(null);
  const [result, setResult] = useState<SilenceResult | undefined>();
  const buttons = useRef<HTMLDivElement>(null);
  // A cluster without coordinators has no silences.
  if (all?.silences === undefined) return null;
  if (session === null)
    return (
      <p className={styles.quiet}>
        <a href={signInLink()}>Sign in</a> to acknowledge or silence problems.
      </p>
    );
  if (session?.role !== 'operator') return null;
  const chosen = of.find((one) => one.kind === kind);
  const isStillListed = all.silences.some(({ id }) => id === result?.silence.id);
  function close(saved?: SilenceResult): void {
    setResult(saved);
    setKind(null);
    buttons.current?.focus();
    onChange();
  }
  return (
    <>
      <div className={styles.buttons} ref={buttons} tabIndex={-1}>
        {of.map((one) => (
          <Button
            key={one.kind}
            disabled={!hasQuorum}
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
        {result && isStillListed && !chosen ? describeConsequences(result, formatZonedMinute) : ''}
      </p>
    </>
  );
}
