/** Formats a membership change for the trace of a failed run. */
import type { Change } from '@muster/membership';

/** `atMs`: virtual time. */
export function traceLine(atMs: number, change: Change): string {
  return `${(atMs / 1000).toFixed(3)} s #${change.index} ${describe(change)}`;
}

function describe(change: Change): string {
  switch (change.kind) {
    case 'transition': {
      const { from, member, failure } = change;
      const how = failure === null ? '' : ` ${failure}`;
      return `${member.nodeId} ${from ?? 'new'} -> ${member.status}${how} (${member.reason})`;
    }
    case 'updated':
      return `${change.member.nodeId} marks [${change.member.marks.join(', ')}] (${change.reason})`;
    case 'removed':
      return `${change.nodeId} removed from the list`;
    case 'brake':
      return `brake ${change.step} for ${change.brake.nodeIds.join(', ')} (${change.reason})`;
  }
}
