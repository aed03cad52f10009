/** The evidence behind a made-up member, as a coordinator would give it. Pure. */
import type { Evidence, MemberStatusView, ProbeResult, Reason, Why } from '@muster/contracts';
import { reasonFields } from '@muster/explain';

const WITNESSES = ['coordinator-2', 'gateway-1', 'orders-3'];
const WAITING = { cause: 'unconfirmed', detail: 'the process exists, and may be silent for 15.0 s' };

export function whyOf(member: MemberStatusView, nowUnixMs: number): Why {
  const { nodeId, incarnation, status, reason, reasonFacts, changedAtUnixMs, index, term, marks } = member;
  const sinceMs = nowUnixMs - changedAtUnixMs;
  const found = FOUND.find(([kind]) => kind === reasonFacts?.kind);
  const isBad = status === 'SUSPECT' || status === 'DOWN';
  const silenceMs = isBad ? sinceMs + (found?.[3] ?? 2500) : nowUnixMs % 1000;
  const evidence = (seen: Evidence['class'], silentMs: number, probes: Evidence['probes']): Evidence => ({
    class: seen,
    silenceMs: silentMs,
    phi: phiAt(silentMs),
    suspectAfterMs: 2700,
    givenUpAfterMs: 12_000,
    gapMeanMs: 1001,
    gapDeviationMs: 18,
    mainLagMs: 0,
    lane: found?.[1] === 'crashed' ? 'closed' : 'open',
    probes,
    phiTrace: Array.from({ length: 17 }, (_, at) => {
      const ms = (Math.max(silentMs, 2700) * at) / 16;
      return { silenceMs: ms, phi: phiAt(ms) };
    }),
  });
  const probeResults = (agoMs: number): Evidence['probes'] =>
    found === undefined
      ? []
      : WITNESSES.map((by, at) => ({ by, result: found[2], ageMs: agoMs + at * 90, mainLagMs: 0 }));
  return {
    nodeId,
    incarnation,
    status,
    reason,
    reasonFacts,
    changedAtUnixMs,
    index,
    term,
    marks,
    marked: marks.map((mark) => ({
      mark,
      ...reasonFields({ kind: 'operator', action: 'drain', by: 'ada', comment: 'new kernel' }),
      atUnixMs: changedAtUnixMs,
    })),
    now: evidence(
      isBad ? (found?.[1] ?? 'late') : status === 'DEGRADED' ? 'overloaded' : 'alive',
      silenceMs,
      isBad ? probeResults(400) : [],
    ),
    withheld: found?.[1] === 'stalled' ? `${WAITING.cause}: ${WAITING.detail}` : '',
    ...(found?.[1] === 'stalled' && { withheldFacts: WAITING }),
    doubt: '',
    canary: { partition: 3, ageMs: 300 },
    damping: { penalty: isBad ? 1 : 0, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: null },
    brake: '',
    admission: status === 'JOINING' ? { beats: 3, notBeforeUnixMs: nowUnixMs + 9000 } : null,
    forgetting:
      status === 'DOWN' ? { atUnixMs: changedAtUnixMs + 86_400_000, others: { needed: 15, healthy: 14 } } : null,
    lastVerdict:
      isBad && found !== undefined
        ? {
            status,
            index,
            atUnixMs: changedAtUnixMs,
            reason,
            reasonFacts,
            observers: WITNESSES,
            evidence: evidence(found[1], found[3], probeResults(60)),
          }
        : null,
  };
}

/** The kind of a reason, its class, what probes find, and the silence at the verdict. Milliseconds. */
const FOUND: ReadonlyArray<readonly [Reason['kind'], Evidence['class'], ProbeResult, number]> = [
  ['crashed', 'crashed', 'refused', 400],
  ['stalled', 'stalled', 'accepted', 2700],
  ['silent', 'unreachable', 'silent', 2700],
];

const phiAt = (silenceMs: number): number =>
  silenceMs < 1000 ? silenceMs / 2000 : Math.min(300, 0.5 + ((silenceMs - 1000) / 1000) ** 2 * 2.6);
