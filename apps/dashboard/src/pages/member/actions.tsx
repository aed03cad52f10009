/** Acts on one member or on several: asks for a reason in place, and then says how each of them is. */
import type { OperatorResult } from '@muster/contracts';
import { formatCount, formatNames } from '@muster/explain';
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import { act, type Outcome, useAction } from '../../data/actions.js';
import { useBrakes, useLacksQuorum, useLink, useMembers, useTakers } from '../../data/hooks.js';
import { useSession } from '../../data/session.js';
import { Button, Field } from '../../parts/button.js';
import { OutcomeLine } from '../../parts/outcome.js';
import { Shape } from '../../parts/shape.js';
import type { ActionTexts } from './actions-of.js';
import styles from './actions.module.css';
import { type Attempt, describePresent, type Marked, newestOf, type Step, undoStepsOf } from './attempts.js';
import { reachOf } from './reach.js';

interface Plan extends Omit<Attempt, 'outcome'> {
  readonly steps: readonly Step[];
  readonly reason: string;
  /** The log index of the action that the steps take back. */
  readonly undoes?: number | undefined;
}

/** Stops at the first step that is not done. */
async function attempt({ before, action, steps, reason, undoes }: Plan): Promise<Attempt[]> {
  let outcome: Outcome<OperatorResult> | undefined;
  let latest = undoes;
  for (const { action: route, keep } of steps) {
    outcome = await act(`/cluster/members/${encodeURIComponent(before.nodeId)}/${route}`, {
      reason,
      keep,
      undoes: latest,
    });
    if (outcome.kind !== 'done') break;
    // The second step of an undo follows the first, and nothing may have come between them.
    latest &&= outcome.value.index;
  }
  return outcome === undefined ? [] : [{ before, action, outcome }];
}

const namesOf = (members: readonly Marked[]): string =>
  formatNames(
    members.map(({ nodeId }) => nodeId),
    members.length,
  );

export interface Actions {
  /** Null for a reader who may not act. */
  readonly buttonOf: (texts: ActionTexts) => ReactNode;
  /** The confirmation form and the result. */
  readonly below: ReactNode;
}

/** After this time others may rely on the new state, so the action is no longer offered for undoing. */
const UNDO_MS = 60_000;
const REACHES_MAX = 4;

const isDangerous = ({ action }: ActionTexts): boolean => action === 'evict' || action === 'adopt';

export function useActions(members: readonly Marked[]): Actions {
  const [session, lacksQuorum] = [useSession(), useLacksQuorum()];
  const [pending, setPending] = useState<ActionTexts | null>(null);
  const { run, result, isBusy, reset } = useAction(async (plans: readonly Plan[]) => {
    const attempts = (await Promise.all(plans.map(attempt))).flat();
    // After a refusal the form stays, with its reason.
    if (attempts.some(({ outcome }) => outcome.kind !== 'refused')) setPending(null);
    return attempts;
  });
  // The button that gets the keyboard focus back on cancel.
  const opener = useRef<HTMLButtonElement | null>(null);
  if (session?.role !== 'operator') return { buttonOf: () => null, below: null };
  const give = ({ action, keep }: ActionTexts, reason: string): void =>
    run(members.map((before) => ({ before, action, steps: [{ action, keep }], reason })));

  const buttonOf = (texts: ActionTexts): ReactNode => (
    <Button
      key={texts.button}
      kind={isDangerous(texts) ? 'danger' : 'usual'}
      disabled={lacksQuorum || isBusy}
      aria-expanded={texts.action === 'uncordon' ? undefined : pending === texts}
      onClick={({ currentTarget }) => {
        opener.current = currentTarget;
        reset();
        if (texts.action === 'uncordon') give(texts, '');
        else setPending(texts);
      }}
    >
      {texts.button}
    </Button>
  );
  const below = (
    <div className={styles.below}>
      {pending === null || members.length === 0 ? null : (
        <Form
          key={pending.action}
          texts={pending}
          members={members}
          isBusy={isBusy}
          onCancel={() => {
            setPending(null);
            opener.current?.focus();
          }}
          onGive={(reason) => give(pending, reason)}
        />
      )}
      <Result of={result} onUndo={run} />
    </div>
  );
  return { buttonOf, below };
}

interface ResultProps {
  readonly of: readonly Attempt[] | undefined;
  readonly onUndo: (plans: readonly Plan[]) => void;
}

/** Follows the live view, so it stays true. It takes the focus, so that keyboard users continue at the result. */
function Result({ of, onUndo }: ResultProps): ReactNode {
  const live = new Map(useMembers().map((member) => [member.nodeId, member]));
  const takers = useTakers();
  const isLive = useLink().state === 'open';
  const line = useRef<HTMLParagraphElement>(null);
  const [expired, setExpired] = useState<typeof of>();
  useEffect(() => {
    if (of === undefined) return undefined;
    line.current?.focus();
    const timer = setTimeout(() => setExpired(of), UNDO_MS);
    return () => clearTimeout(timer);
  }, [of]);
  const known = (of ?? [])
    .filter(({ outcome }) => outcome.kind === 'done' || (outcome.kind === 'unknown' && isLive))
    .map((made) => [made, newestOf(made, live.get(made.before.nodeId))] as const);
  const undo = known
    .map(([made, now]) => ({
      before: made.before,
      action: null,
      steps: undoStepsOf(made, now),
      reason: '',
      undoes: made.outcome.kind === 'done' ? made.outcome.value.index : undefined,
    }))
    .filter(({ steps }) => steps.length > 0);
  const failed = Map.groupBy(of ?? [], ({ outcome }) => (outcome.kind === 'refused' ? outcome.message : outcome.kind));
  return (
    <>
      {Array.from(failed, ([key, alike]) => (
        <OutcomeLine key={key} of={alike[0]?.outcome} names={namesOf(alike.map(({ before }) => before))} />
      ))}
      <p role="status" className={styles.done} ref={line} tabIndex={-1}>
        {describePresent(
          known.map(([{ before }, now]) => [before.nodeId, now]),
          takers,
        )}
        {undo.length > 0 && expired !== of && (
          <>
            {' '}
            <Button onClick={() => onUndo(undo)}>
              {of?.[0]?.action === 'uncordon' ? 'Undo' : `Undo ${of?.[0]?.action}`}
            </Button>
          </>
        )}
      </p>
    </>
  );
}

interface FormProps {
  readonly texts: ActionTexts;
  readonly members: readonly Marked[];
  readonly isBusy: boolean;
  readonly onCancel: () => void;
  readonly onGive: (reason: string) => void;
}

/** The confirmation form. It says what will happen to the traffic. A dangerous action requires typing the node id. */
function Form({ texts, members, isBusy, onCancel, onGive }: FormProps): ReactNode {
  const names = namesOf(members);
  const [reason, setReason] = useState('');
  const [typed, setTyped] = useState('');
  const isFinal = isDangerous(texts);
  const reaches = reachOf(texts.action, new Set(members.map(({ nodeId }) => nodeId)), useMembers(), useBrakes());
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isFinal || typed.trim() === names) onGive(reason.trim());
  };
  return (
    <form
      className={styles.form}
      aria-label={`${texts.button} ${names}`}
      onSubmit={submit}
      onKeyDown={(event) => {
        if (event.key !== 'Escape') return;
        // Esc would also clear the page's filter.
        event.stopPropagation();
        onCancel();
      }}
    >
      <p className={styles.means}>
        <b>
          {texts.button} {names}?
        </b>{' '}
        {members.length === 1 ? texts.means : texts.means.replace(/^It /, 'Each ')}
      </p>
      <ul className={styles.reach} aria-label="Effect on the traffic">
        {reaches.slice(0, REACHES_MAX).map(({ text, isDrastic }) => (
          <li key={text} className={isDrastic ? styles.drastic : undefined}>
            {isDrastic && <Shape state="suspected" label="warning" />} {text}
          </li>
        ))}
        {reaches.length > REACHES_MAX && <li>And {formatCount(reaches.length - REACHES_MAX, 'more service')}.</li>}
      </ul>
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
            label={`Type ${names} to confirm`}
            value={typed}
            autoComplete="off"
            spellCheck={false}
            onChange={(event) => setTyped(event.target.value)}
          />
        ) : null}
        <Button
          type="submit"
          kind={isFinal || reaches.some(({ isDrastic }) => isDrastic) ? 'danger' : 'main'}
          disabled={isBusy || (isFinal && typed.trim() !== names)}
        >
          {texts.button}
        </Button>
        <Button onClick={onCancel}>Cancel</Button>
      </div>
    </form>
  );
}
