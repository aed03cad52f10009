/** Texts for checked members, where the texts about heartbeats would be untrue. */
import type { CheckSeen, Why } from '@muster/contracts';
import { formatDuration, formatSeconds, plain } from '@muster/wording';

const RESULTS: Readonly<Record<NonNullable<CheckSeen['result']>, string>> = {
  passing: 'passes',
  warning: 'warns',
  failing: 'fails',
  refused: 'fails',
  stalled: 'fails',
  silent: 'fails',
};

/** `http passes: it answers 200 (http://10.0.0.7/health, every 5 s; 1.2 s ago)`. */
export function formatCheck({ name, url, everyMs, result, detail, ageMs }: CheckSeen): string {
  const how =
    url === null
      ? `must be reported every ${formatSeconds(everyMs)}`
      : `${plain(url)}, every ${formatSeconds(everyMs)}`;
  if (result === null) return `${plain(name)} has no result yet (${how})`;
  return `${plain(name)} ${RESULTS[result]}${detail === '' ? '' : `: ${plain(detail)}`} (${how}; ${formatDuration(ageMs)} ago)`;
}

/** What would change its status. `readyAt`: the earliest time of its admission, if that is still to come. */
export function checkedLines({ status, checks = [] }: Why, isEvicted: boolean, readyAt: string | null): string[] {
  switch (status) {
    case 'HEALTHY':
    case 'DEGRADED':
      return checks.length === 0
        ? ['It has no check, so it stays until it is deregistered.']
        : ['It becomes SUSPECT if its checks get no answer, and DOWN at once if they are refused.'];
    case 'JOINING':
      return [
        readyAt === null
          ? 'It becomes HEALTHY when its checks pass.'
          : `It becomes HEALTHY at ${readyAt} if its checks pass.`,
      ];
    case 'SUSPECT':
      return ['One answered check clears the suspicion.'];
    case 'DOWN':
      return [
        isEvicted
          ? 'It joins again only when it is registered again.'
          : 'It is still checked, and joins again when it answers.',
      ];
    case 'LEAVING':
    case 'LEFT':
      return ['It joins again when it is registered.'];
  }
}
