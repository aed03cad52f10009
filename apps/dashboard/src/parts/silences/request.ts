/** From the fields of a form to its request. The coordinator refuses what it cannot read. Pure. */
import type { MuteRequest, SilenceRequest, Weekday } from '@muster/contracts';

export function requestOf(kind: SilenceRequest['kind'] | 'muted', form: FormData): SilenceRequest | MuteRequest {
  const textOf = (name: string): string | undefined => (form.get(name) as string | null)?.trim() || undefined;
  const [key, by, reason, when] = [textOf('key'), textOf('by'), textOf('reason'), textOf('when')];
  const forMs = 60_000 * Number(textOf('minutes') ?? 0);
  if (kind === 'muted') return { key: key ?? '', by, reason, forMs };
  if (kind === 'acknowledged') return { kind, key: key ?? '', by, reason };
  if (kind === 'expected') {
    const hosts = textOf('hosts');
    return {
      kind,
      by,
      reason,
      ...(hosts === undefined ? { key, symptom: textOf('symptom') } : { hosts }),
      ...(forMs > 0 && { forMs }),
    };
  }
  const maintenance = { kind, key: key ?? '', by, reason, forMs };
  if (when === 'now') return maintenance;
  if (when === 'later') return { ...maintenance, fromUnixMs: new Date(textOf('from') ?? '').getTime() };
  const schedule = { time: textOf('time') ?? '', timeZone: textOf('timeZone') ?? '' };
  return {
    ...maintenance,
    schedule: when === 'weekly' ? { ...schedule, days: form.getAll('days') as Weekday[] } : schedule,
  };
}
