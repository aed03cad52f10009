/** Answers the leader's questions about addresses, as the agents of a fleet would. */
import type { Membership, ProofHost } from '@muster/membership';
import type { Fleet } from './fleet.js';

export const proofHostOf = (fleet: Fleet, agreed: () => Membership): ProofHost => ({
  agreed,
  nowMs: () => fleet.clock.nowMs(),
  probe(claimant, answer) {
    const process = fleet.processes.find(({ incarnation }) => incarnation === claimant.incarnation);
    answer(process?.isAlive === true && process.plan.isUnreachable !== true && process.pause?.kind !== 'frozen');
  },
  ask(httpUrl, answer) {
    const process = fleet.listenerAt(httpUrl.slice('http://'.length));
    if (process === null || process.pause !== null) return answer(null);
    const { nodeId, service, environment } = process.plan;
    answer([{ nodeId, service, ...(environment !== undefined && { environment }) }]);
  },
});
