/** The two ways to find out who answers at an address, in the form in which the membership core calls them. */
import type { Answerer, ProbeTarget } from '@muster/contracts';
import { askIdentity } from './ask-identity.js';
import { probe } from './probe.js';
import type { Reach } from './reach.js';

export interface AddressProber {
  probe(target: ProbeTarget, answer: (isReached: boolean) => void): void;
  ask(httpUrl: string, answer: (named: readonly Answerer[] | null) => void): void;
}

export const addressProber = (reach: Reach, timeLimitMs: number): AddressProber => ({
  // Only the probe port is asked, because a probe by HTTP would reach the application.
  probe: ({ nodeId, incarnation, probeUrl }, answer) =>
    void probe({ nodeId, incarnation, probeUrl, httpUrl: null }, timeLimitMs, reach).then(({ result }) =>
      answer(result === 'answered'),
    ),
  ask: (httpUrl, answer) => void askIdentity(httpUrl, timeLimitMs, reach).then(answer),
});
