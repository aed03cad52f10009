/** Turns what the user typed into the request for a silence. The leader checks patterns. */
import { type ClusterProblems, MUTE_MS_MAX, type SilenceRequest } from '@muster/contracts';
import { hasKey, plain } from '@muster/explain';
import { CliError, EXIT } from '../../exit-codes.js';
import { readStart, type TimeFlags } from './maintenance-times.js';
import { keyToMute, keyToShow } from './mute-key.js';

export type SilenceKind = SilenceRequest['kind'];

export interface SilenceFlags extends TimeFlags {
  readonly reason: string;
  readonly for?: number;
  readonly symptom?: string;
  readonly hosts?: string;
}

export interface Typed extends SilenceFlags {
  readonly kind: SilenceKind;
  readonly key: string | undefined;
}

const MAINTENANCE_MS_DEFAULT = 3_600_000;
const usage = (message: string): CliError => new CliError(EXIT.usage, plain(message));

export function requestOf(typed: Typed, known: ClusterProblems, nowUnixMs: number): SilenceRequest {
  const { kind, reason, hosts, symptom } = typed;
  const [given, forMs] = [typed.key?.trim() ?? '', typed.for && Math.round(typed.for)];
  if (forMs !== undefined && (forMs < 1000 || forMs > MUTE_MS_MAX)) throw usage('--for must be from 1s to 30d');
  if (kind === 'acknowledged') return { kind, reason, key: keyToMute(given, known) };
  if (kind === 'maintenance') {
    const lengthMs = forMs ?? MAINTENANCE_MS_DEFAULT;
    return { kind, reason, key: keyToMute(given, known), forMs: lengthMs, ...readStart(typed, lengthMs, nowUnixMs) };
  }
  if (hosts !== undefined && given === '' && symptom === undefined) return { kind, reason, forMs, hosts };
  if (hosts !== undefined || given === '' || /^[^/]*\*/.test(given))
    throw usage(
      "give either the key of a problem, perhaps with --symptom, or a pattern such as --hosts '*.example.com'",
    );
  const key = keyToShow(given, known);
  return { kind, reason, forMs, key, symptom: symptomOf(key, symptom, known) };
}

function symptomOf(key: string, given: string | undefined, { problems, closed }: ClusterProblems): string | undefined {
  const { symptoms = [] } = [...problems, ...closed].find((problem) => hasKey(problem, key)) ?? {};
  const named = symptoms.filter(({ id, title }) => id === given || title.includes(given ?? ''));
  if (named.length <= 1) return named[0]?.id ?? given;
  const choices = named.map(({ id, title }) => `\n  --symptom ${plain(id)}  ${plain(title)}`);
  throw new CliError(
    EXIT.usage,
    `${plain(key)} has several symptoms. Add the one that is expected:${choices.join('')}`,
  );
}
