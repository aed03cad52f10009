/** Typed calls in both directions between two threads. Calls arrive in the order in which they were made. */
import type { MessagePort, Transferable, Worker } from 'node:worker_threads';
import { AppError } from '@muster/service-host';

type Methods<T> = Record<keyof T, (argument: never) => unknown>;
/** Cloning an error drops its own fields, so they are sent apart. */
type Fault = Pick<AppError, 'code' | 'message' | 'statusCode'>;
type Message =
  | { readonly kind: 'call'; readonly id: number | null; readonly name: string; readonly argument: unknown }
  | { readonly kind: 'result'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'app-error'; readonly id: number; readonly fault: Fault }
  | { readonly kind: 'error'; readonly id: number; readonly error: unknown };

export class Calls<Theirs extends Methods<Theirs>, Ours extends Methods<Ours>> {
  private readonly pending = new Map<number, PromiseWithResolvers<unknown>>();
  private lastId = 0;

  constructor(private readonly port: MessagePort | Worker) {}

  /** Begins to take calls and results. */
  serve(ours: Ours): void {
    this.port.on('message', (message: Message) => {
      if (message.kind !== 'call') return this.settle(message);
      const call = (): unknown => ours[message.name as keyof Ours](message.argument as never);
      if (message.id === null) call();
      else void this.answer(message.id, call);
    });
  }

  /** A call without a result. `moved` is transferred to the other thread. */
  notify<Name extends keyof Theirs & string>(name: Name, argument: Parameters<Theirs[Name]>[0], moved?: object): void {
    this.post({ kind: 'call', id: null, name, argument }, moved === undefined ? [] : [moved as Transferable]);
  }

  ask<Name extends keyof Theirs & string>(
    name: Name,
    ...[argument]: Parameters<Theirs[Name]>
  ): Promise<Awaited<ReturnType<Theirs[Name]>>> {
    const result = Promise.withResolvers<unknown>();
    this.lastId += 1;
    this.pending.set(this.lastId, result);
    this.post({ kind: 'call', id: this.lastId, name, argument });
    return result.promise as Promise<Awaited<ReturnType<Theirs[Name]>>>;
  }

  private async answer(id: number, call: () => unknown): Promise<void> {
    try {
      this.post({ kind: 'result', id, value: await call() });
    } catch (error) {
      if (!(error instanceof AppError)) return this.post({ kind: 'error', id, error });
      const { code, message, statusCode } = error;
      this.post({ kind: 'app-error', id, fault: { code, message, statusCode } });
    }
  }

  private settle(message: Exclude<Message, { kind: 'call' }>): void {
    const result = this.pending.get(message.id);
    this.pending.delete(message.id);
    if (message.kind === 'result') result?.resolve(message.value);
    else if (message.kind === 'error') result?.reject(message.error);
    else result?.reject(new AppError(message.fault.code, message.fault.message, message.fault));
  }

  private post(message: Message, moved: readonly Transferable[] = []): void {
    this.port.postMessage(message, moved);
  }
}
