/** The large figures of a member. */
import type { MemberStatusView, Why } from '@muster/contracts';
import { formatNumber, formatShare, formatShort } from '@muster/explain';
import type { ReactNode } from 'react';
import { useMembers, useTakers } from '../../data/hooks.js';
import type { Member } from '../../live/brief-message.js';
import { Figure, Figures } from '../../parts/figures.js';
import { Ago } from '../../parts/time.js';
import { sinceOf } from './since.js';

interface VitalsProps {
  readonly member: Member;
  readonly vitals: MemberStatusView['vitals'] | undefined;
  readonly marked: Why['marked'];
}

export function Vitals({ member, vitals, marked }: VitalsProps): ReactNode {
  const { nodeId, service, status, healthScore } = member;
  const takers = useTakers();
  const peers = useMembers().filter(
    (peer) => peer.service === service && peer.nodeId !== nodeId && peer.status !== 'LEFT',
  );
  const takingCount = peers.filter((peer) => takers.has(peer.nodeId)).length;
  const sinceUnixMs = sinceOf(member, marked);
  return (
    <Figures>
      {status !== 'DOWN' && status !== 'LEFT' && (
        <Figure name="Health" value={healthScore} note="/ 100" tone={status === 'DEGRADED' ? 'doubt' : undefined} />
      )}
      <Figure name="Since" value={sinceUnixMs === undefined ? '–' : <Ago unixMs={sinceUnixMs} />} />
      {vitals && member.checked === undefined && (
        <>
          <Figure name="CPU" value={formatShare(Math.max(vitals.cpuProcess, vitals.cpuHost))} />
          <Figure name="Memory" value={formatShare(vitals.memory)} />
          <Figure name="Loop delay" value={formatShort(vitals.eventLoopDelayMs)} />
        </>
      )}
      {peers.length === 0 ? (
        <Figure name="Peers" value="0" />
      ) : (
        <Figure name="Peers in use" value={formatNumber(takingCount)} note={`/ ${formatNumber(peers.length)}`} />
      )}
    </Figures>
  );
}
