/** Takes a member out of service and back: asks for a reason in place, and says what was done. */
import type { OperatorAction } from '@muster/contracts';
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import { useHasQuorum } from '../../data/hooks.js';
import type { Fault } from '../../data/requests.js';
import { sendAction as give, useSession } from '../../data/session.js';
import type { Member } from '../../live/brief-message.js';
import { Button, Field } from '../../parts/button.js';
import { FaultLine } from '../../parts/fault.js';
import { ACTIONS, actionsFor, type ActionTexts } from './actions-of.js';
import styles from './actions.module.css';

/** `buttons` go beside the headline. `below` holds the confirmation form and the result. */
export function useActions(member: Member): { readonly buttons: ReactNode; readonly below: ReactNode } {
  const session = useSession();
  const hasQuorum = useHasQuorum();
  const [pending, setPending] = useState<ActionTexts | null>(null);
  const [done, setDone] = useState<ActionTexts | null>(null);
  const [fault, setFault] = useState<Fault | null>(null);
  const [isBusy, setIsBusy] = useState(false);
  // The button that gets the keyboard focus back on cancel.
  const opener = useRef<HTMLButtonElement | null>(null);
  if (session?.role !== 'operator') return { buttons: undefined, below: null };
  const { nodeId } = member;

  async function carryOut(action: OperatorAction, reason: string): Promise<void> {
    setIsBusy(true);
    const answer = await give(nodeId, action, reason);
    setIsBusy(false);
    setFault(answer.kind === 'fault' ? answer : null);
    if (answer.kind === 'fault') return;
    setPending(null);
    setDone(ACTIONS[action]);
  }
  const choose = (texts: ActionTexts): void => {
    setDone(null);
    setFault(null);
    if (texts.action === 'uncordon') void carryOut('uncordon', '');
    else setPending(texts);
  };

  const buttons = actionsFor(member).map((texts) => (
    <Button
      key={texts.action}
      kind={texts.action === 'evict' ? 'danger' : 'usual'}
      disabled={!hasQuorum || isBusy}
      aria-expanded={texts.action === 'uncordon' ? undefined : pending === texts}
      onClick={({ currentTarget }) => {
        opener.current = currentTarget;
        choose(texts);
      }}
    >
      {texts.button}
    </Button>
  ));
  const below = (
    <div className={styles.below}>
      {hasQuorum ? null : (
        <p className={styles.off}>The cluster cannot agree on changes now, so actions are disabled.</p>
      )}
      {pending === null ? null : (
        <Form
          key={pending.action}
          texts={pending}
          nodeId={nodeId}
          isBusy={isBusy}
          onCancel={() => {
            setPending(null);
            opener.current?.focus();
          }}
          onGive={(reason) => void carryOut(pending.action, reason)}
        />
      )}
      <Outcome of={done} nodeId={nodeId} isBusy={isBusy} onUndo={(action) => void carryOut(action, '')} />
      <FaultLine fault={fault} what="Nothing was done" />
    </div>
  );
  return { buttons, below };
}

interface OutcomeProps {
  /** Null: nothing was done yet. */
  readonly of: ActionTexts | null;
  readonly nodeId: string;
  readonly isBusy: boolean;
  readonly onUndo: (action: OperatorAction) => void;
}

/** Takes the focus, so that keyboard users continue at the result. */
function Outcome({ of: done, nodeId, isBusy, onUndo }: OutcomeProps): ReactNode {
  const line = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    if (done !== null) line.current?.focus();
  }, [done]);
  const undo = done?.undo ?? null;
  return (
    <p role="status" className={styles.done} ref={line} tabIndex={-1}>
      {done === null ? '' : `${nodeId} ${done.done}. `}
      {undo === null ? null : (
        <Button kind="plain" disabled={isBusy} onClick={() => onUndo(undo)}>
          Undo
        </Button>
      )}
    </p>
  );
}

interface FormProps {
  readonly texts: ActionTexts;
  readonly nodeId: string;
  readonly isBusy: boolean;
  readonly onCancel: () => void;
  readonly onGive: (reason: string) => void;
}

/** The confirmation form. Eviction cannot be undone, so it requires typing the node id. */
function Form({ texts, nodeId, isBusy, onCancel, onGive }: FormProps): ReactNode {
  const [reason, setReason] = useState('');
  const [typed, setTyped] = useState('');
  const isFinal = texts.action === 'evict';
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isFinal || typed.trim() === nodeId) onGive(reason.trim());
  };
  return (
    <form
      className={styles.form}
      aria-label={`${texts.button} ${nodeId}`}
      onSubmit={submit}
      onKeyDown={(event) => event.key === 'Escape' && onCancel()}
    >
      <p className={styles.means}>
        <b>
          {texts.button} {nodeId}?
        </b>{' '}
        {texts.means}
      </p>
      <div className={styles.fields}>
        <Field
          label="Reason (shown to others)"
          value={reason}
          maxLength={256}
          autoFocus
          autoComplete="off"
          onChange={(event) => setReason(event.target.value)}
        />
        {isFinal ? (
          <Field
            label={`Type ${nodeId} to confirm`}
            value={typed}
            autoComplete="off"
            spellCheck={false}
            onChange={(event) => setTyped(event.target.value)}
          />
        ) : null}
        <Button
          type="submit"
          kind={isFinal ? 'danger' : 'main'}
          disabled={isBusy || (isFinal && typed.trim() !== nodeId)}
        >
          {texts.button}
        </Button>
        <Button onClick={onCancel}>Cancel</Button>
      </div>
    </form>
  );
}
