/** Takes turns among addresses, without retries and without a look at results. */
import type { Fleet } from './fleet.js';
import type { Process } from './process.js';
import type { Caller, Ending, Request } from './types.js';

export const answerOf = ({ plan }: Process, status: number): Ending => ({
  kind: 'answered',
  status,
  service: plan.service,
  isCopy: plan.isCopy === true,
});

/** The addresses of a Kubernetes Service that learns of each start and end at once. */
export const runningAddresses = ({ processes }: Fleet, service: string): string[] =>
  processes
    .filter(({ plan, state }) => plan.service === service && state === 'running' && !plan.isCopy && !plan.isUnreachable)
    .map(({ plan }) => plan.address);

export class RoundRobin implements Caller {
  private readonly turns = new Map<string, number>();

  /** `isSentTwice` names the requests that go to a second member if their connection breaks. */
  constructor(
    private readonly fleet: Fleet,
    private readonly addressesOf: (service: string) => readonly string[],
    private readonly isSentTwice: (request: Request) => boolean = () => false,
  ) {}

  send(request: Request, onEnd: (ending: Ending) => void, isFirst = true): void {
    const addresses = this.addressesOf(request.service);
    const turn = this.turns.get(request.service) ?? 0;
    this.turns.set(request.service, turn + 1);
    if (addresses.length === 0) return onEnd({ kind: 'nobody' });
    const process = this.fleet.listenerAt(addresses[turn % addresses.length]!);
    if (process === null) return onEnd({ kind: 'failed' });
    process.take(request, (status) => {
      if (status === null && isFirst && this.isSentTwice(request)) this.send(request, onEnd, false);
      else onEnd(status === null ? { kind: 'failed' } : answerOf(process, status));
    });
  }
}
