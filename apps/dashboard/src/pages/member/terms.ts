/** Describes the terms of the health score for operators. Pure. */
import type { MemberStatusView } from '@muster/contracts';
import { formatShare, formatShort } from '@muster/explain';

export interface TermRow {
  readonly name: string;
  /** What was measured; empty where the name says it all. */
  readonly reading: string;
  /** The points that this term contributes to the score of 100, and its maximum. */
  readonly points: number;
  readonly pointsMax: number;
  /** 0..1. */
  readonly value: number;
}

const ERRORS_WELL_FROM = 0.95;

const NAMES: Readonly<Record<string, string>> = {
  heartbeat: 'Heartbeats',
  cpu: 'CPU',
  memory: 'Memory',
  eventLoop: 'Event loop',
  errors: 'Errors',
  checks: 'Checks',
};

export const termRows = ({ healthTerms, vitals }: Pick<MemberStatusView, 'healthTerms' | 'vitals'>): TermRow[] =>
  healthTerms
    .filter(({ weight }) => weight > 0)
    .map(({ name, value, weight }) => ({
      name: NAMES[name] ?? name,
      reading: readingOf(name, value, vitals),
      points: Math.round(value * weight * 100),
      pointsMax: Math.round(weight * 100),
      value,
    }));

function readingOf(name: string, value: number, vitals: MemberStatusView['vitals']): string {
  if (vitals === null) return '';
  switch (name) {
    case 'cpu':
      return `${formatShare(Math.max(vitals.cpuProcess, vitals.cpuHost))} busy`;
    case 'memory':
      return `${formatShare(vitals.memory)} used`;
    case 'eventLoop':
      return `${formatShort(vitals.eventLoopDelayMs)} late`;
    case 'errors':
      if (vitals.errorRate > 0) return `${formatShare(vitals.errorRate)} fail`;
      // The term also counts earlier errors, and those that only gateways see.
      return value < ERRORS_WELL_FROM ? '' : 'none seen';
    case 'checks': {
      const bad = vitals.checks.filter(({ ok }) => !ok).length;
      return vitals.checks.length === 0 ? 'none' : bad === 0 ? 'all pass' : `${bad} of ${vitals.checks.length} fail`;
    }
    default:
      return '';
  }
}

const GATES: Readonly<Record<string, string>> = {
  heartbeat: 'its heartbeats are irregular',
  errors: 'many of its operations fail',
  checks: 'a check fails',
  moving: 'its event loop is blocked',
  served: 'gateways cannot connect to it',
};

/** Why the score is less than the sum; empty where it is the sum. */
export function gateSentence(gate: { readonly factor: number; readonly by: string } | null | undefined): string {
  if (gate === null || gate === undefined || gate.factor >= 0.995) return '';
  const why = GATES[gate.by] ?? `of ${gate.by}`;
  return gate.factor <= 0.505
    ? `The sum is halved, because ${why}.`
    : `The sum is lowered by ${formatShare(1 - gate.factor)}, because ${why}.`;
}
