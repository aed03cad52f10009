/** The history page keeps its whole state in the URL: `service` or `member`, `from` and `to`, or `at`. Pure. */
type Keys = 'service' | 'member' | 'from' | 'to' | 'at';

export const FROM_DEFAULT = '24h';
const STEPS = 60;
const ROWS_MAX = 50;

/** The address of the page with some parameters replaced. An empty value removes one. */
export function historyHref(params: URLSearchParams, changes: Partial<Record<Keys, string>>): string {
  const entries = Object.entries({ ...Object.fromEntries(params), ...changes }).filter(([, value]) => value !== '');
  return entries.length === 0 ? '/history' : `/history?${new URLSearchParams(entries).toString()}`;
}

/** The API path for the period in the URL. */
export function periodPath(path: string, params: URLSearchParams): string {
  const query = new URLSearchParams({ steps: String(STEPS), limit: String(ROWS_MAX) });
  for (const [name, value] of params) if (name === 'from' || name === 'to') query.set(name, value);
  return `/cluster/history/${path}?${query.toString()}`;
}

export const iso = (unixMs: number): string => new Date(unixMs).toISOString();

/** The value of a `datetime-local` field, in whole seconds. */
export const fieldValue = (unixMs: number): string =>
  iso(unixMs - new Date(unixMs).getTimezoneOffset() * 60_000).slice(0, 19);

export function presets(nowUnixMs: number): { label: string; from: string; to: string }[] {
  const now = new Date(nowUnixMs);
  const month = (back: number): string => new Date(now.getFullYear(), now.getMonth() - back).toISOString();
  return [
    { label: '1 hour', from: '1h', to: '' },
    { label: '24 hours', from: FROM_DEFAULT, to: '' },
    ...[7, 30, 90].map((days) => ({ label: `${days} days`, from: `${days}d`, to: '' })),
    { label: 'Last month', from: month(1), to: month(0) },
  ];
}
