/** The one way in which the page changes anything. An action is done, refused, or of unknown outcome. */
import { mayHaveBeenDone } from '@muster/explain';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef } from 'react';
import { postAsUser } from './session.js';

export type Outcome<T> =
  | { readonly kind: 'done'; readonly value: T }
  | { readonly kind: 'refused' | 'unknown'; readonly message: string };

export async function act<T>(path: string, body: object): Promise<Outcome<T>> {
  const answer = await postAsUser<T>(path, body);
  if (answer.kind === 'ok') return { kind: 'done', value: answer.value };
  return { kind: mayHaveBeenDone(answer) ? 'unknown' : 'refused', message: answer.message };
}

export interface Action<Input, Result> {
  readonly run: (input: Input) => void;
  /** Of the last run; undefined while it is under way. */
  readonly result: Result | undefined;
  readonly isBusy: boolean;
  readonly reset: () => void;
}

/** Whatever the outcome, everything is read again, so that the page shows what is really so. */
export function useAction<Input, Result>(perform: (input: Input) => Promise<Result>): Action<Input, Result> {
  const client = useQueryClient();
  // A second key press can come before the render that disables the button.
  const isRunning = useRef(false);
  const { mutate, data, isPending, reset } = useMutation({
    mutationFn: perform,
    onSettled: () => {
      isRunning.current = false;
      void client.invalidateQueries();
    },
  });
  function run(input: Input): void {
    if (isRunning.current) return;
    isRunning.current = true;
    mutate(input);
  }
  return { run, result: data, isBusy: isPending, reset };
}
