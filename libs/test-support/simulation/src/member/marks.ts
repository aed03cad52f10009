/** Marks members as failing by their heartbeats, with the real core. */
import type { Beat } from '@muster/contracts';
import { faultIn, faultOf, isSameFault, ResultHistory } from '@muster/evidence';
import { faultFields } from '@muster/wording';
import type { Member } from './member.js';

type Marked = Pick<Member, 'record'>;

export class Marks {
  private readonly histories = new Map<Marked, ResultHistory>();

  take(
    process: Marked,
    processes: readonly Marked[],
    { results = { count: 0, failed: 0 } }: Beat,
    nowUnixMs: number,
  ): void {
    const { histories } = this;
    const history = histories.get(process) ?? new ResultHistory(results, nowUnixMs);
    histories.set(process, history);
    const peers = () =>
      processes
        .flatMap((other) => (other === process ? [] : (histories.get(other)?.within(30_000) ?? [])))
        .reduce(
          (sum, peer) => ({
            members: sum.members + 1,
            count: sum.count + peer.count,
            failed: sum.failed + peer.failed,
          }),
          { members: 0, count: 0, failed: 0 },
        );
    history.take(results, peers, nowUnixMs);
    const before = process.record.failing ?? null;
    const fault = faultOf({
      checks: [],
      unreached: null,
      episode: history.episode,
      own: null,
      peers,
      reports: [],
      gateways: 1,
      before: before && faultIn(before),
    });
    if (isSameFault(fault, before)) return;
    const failing =
      fault === null
        ? undefined
        : { ...fault, ...faultFields(fault.detailFacts), sinceUnixMs: before?.sinceUnixMs ?? nowUnixMs };
    process.record = {
      ...process.record,
      failing,
      status: fault === null ? 'HEALTHY' : 'DEGRADED',
      changedAtUnixMs: nowUnixMs,
    };
  }
}
