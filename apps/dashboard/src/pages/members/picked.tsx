/** Sends one operator action, with one reason, for all selected members, and offers an undo. */
import type { OperatorAction } from '@muster/contracts';
import { formatCount } from '@muster/explain';
import { type FormEvent, type ReactNode, useState } from 'react';
import { useHasQuorum, useMembers } from '../../data/hooks.js';
import type { Fault } from '../../data/requests.js';
import { sendAction } from '../../data/session.js';
import { Button, Field } from '../../parts/button.js';
import { FaultLine } from '../../parts/fault.js';
import { ACTIONS, type ActionTexts } from '../member/actions-of.js';
import styles from './picked.module.css';

interface PickedProps {
  readonly nodeIds: ReadonlySet<string>;
  readonly onClear: () => void;
}

interface Done {
  readonly texts: ActionTexts;
  readonly nodeIds: readonly string[];
  /** The error of the first failed request. */
  readonly fault: Fault | null;
}

/** Only reversible actions are offered in bulk. The others are on each member's page. */
const FOR_MANY = [ACTIONS.drain, ACTIONS.cordon, ACTIONS.uncordon];

export function Picked({ nodeIds, onClear }: PickedProps): ReactNode {
  const members = useMembers().filter(({ nodeId }) => nodeIds.has(nodeId));
  const hasQuorum = useHasQuorum();
  const [pending, setPending] = useState<ActionTexts | null>(null);
  const [done, setDone] = useState<Done | null>(null);
  const [isBusy, setIsBusy] = useState(false);
  if (members.length === 0) return null;
  const give = async (action: OperatorAction, to: readonly string[], reason: string): Promise<void> => {
    setIsBusy(true);
    const answers = await Promise.all(to.map((nodeId) => sendAction(nodeId, action, reason)));
    setIsBusy(false);
    setPending(null);
    setDone({
      texts: ACTIONS[action],
      nodeIds: to.filter((_, at) => answers[at]?.kind === 'ok'),
      fault: answers.find((answer) => answer.kind === 'fault') ?? null,
    });
  };
  const names = members.map(({ nodeId }) => nodeId);
  const choose = (texts: ActionTexts): void => {
    setDone(null);
    if (texts.action === 'uncordon') void give('uncordon', names, '');
    else setPending(texts);
  };
  return (
    <section className={styles.picked} aria-label="Picked members">
      <b>{formatCount(members.length, 'member')} picked</b>
      {pending === null ? (
        FOR_MANY.map((texts) => (
          <Button key={texts.action} disabled={!hasQuorum || isBusy} onClick={() => choose(texts)}>
            {texts.button}
          </Button>
        ))
      ) : (
        <Reason
          key={pending.action}
          button={`${pending.button} ${names.length === 1 ? names[0] : 'them'}`}
          isBusy={isBusy}
          onGive={(reason) => void give(pending.action, names, reason)}
          onCancel={() => setPending(null)}
        />
      )}
      <Button kind="plain" onClick={onClear}>
        Clear
      </Button>
      {hasQuorum ? null : (
        <span className={styles.note}>The cluster cannot agree on changes now, so actions are disabled.</span>
      )}
      {done === null ? null : (
        <Outcome done={done} isBusy={isBusy} onUndo={(undo) => void give(undo, done.nodeIds, '')} />
      )}
    </section>
  );
}

interface ReasonProps {
  readonly button: string;
  readonly isBusy: boolean;
  readonly onGive: (reason: string) => void;
  readonly onCancel: () => void;
}

function Reason({ button, isBusy, onGive, onCancel }: ReasonProps): ReactNode {
  const [reason, setReason] = useState('');
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    onGive(reason.trim());
  };
  return (
    <form
      className={styles.reason}
      onSubmit={submit}
      onKeyDown={({ key }) => (key === 'Escape' ? onCancel() : undefined)}
    >
      <Field
        label="Reason (shown to others)"
        value={reason}
        maxLength={256}
        autoFocus
        autoComplete="off"
        onChange={({ target }) => setReason(target.value)}
      />
      <Button type="submit" kind="main" disabled={isBusy}>
        {button}
      </Button>
      <Button onClick={onCancel}>Cancel</Button>
    </form>
  );
}

interface OutcomeProps {
  readonly done: Done;
  readonly isBusy: boolean;
  readonly onUndo: (undo: OperatorAction) => void;
}

function Outcome({ done: { texts, nodeIds, fault }, isBusy, onUndo }: OutcomeProps): ReactNode {
  const { undo } = texts;
  const whom = nodeIds.length === 1 ? nodeIds[0] : formatCount(nodeIds.length, 'member');
  const what = nodeIds.length === 1 ? texts.done : texts.done.replace(/^is /, 'are ').replace(/^gets /, 'get ');
  return (
    <>
      <span role="status" className={styles.note}>
        {nodeIds.length === 0 ? '' : `${whom} ${what}. `}
        {undo === null || nodeIds.length === 0 ? null : (
          <Button kind="plain" disabled={isBusy} onClick={() => onUndo(undo)}>
            Undo
          </Button>
        )}
      </span>
      <FaultLine fault={fault} what={nodeIds.length === 0 ? 'Nothing was done' : 'Not done for all'} />
    </>
  );
}
