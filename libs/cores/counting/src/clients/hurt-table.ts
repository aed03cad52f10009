/** Collects the clients whose work has not ended well, by route and by outcome, until a heartbeat takes them. */
import type { HurtClients } from '@muster/contracts';
import { HURT_CLIENTS_MAX } from '../limits.js';
import { ClientSketch } from './sketch.js';

type Entry = Pick<HurtClients, 'of' | 'outcome'> & { n: number; readonly sketch: ClientSketch };

/** The clients of further routes are not collected. Coordinators then judge those routes by their counts. */
const ENTRIES_MAX = 64;

/** Work has ended well without a write that it had tried. Such an entry names the target of that call. */
export const UNWRITTEN = 'unwritten';

export class HurtTable {
  private readonly entries = new Map<string, Entry>();

  /** `route` is empty for a request that has reached no route. */
  add(route: string, outcome: HurtClients['outcome'], client: number | undefined): void {
    if (client === undefined) return;
    const id = outcome + route;
    let entry = this.entries.get(id);
    if (entry === undefined && this.entries.size >= ENTRIES_MAX) return;
    if (entry === undefined) this.entries.set(id, (entry = { of: route, outcome, n: 0, sketch: new ClientSketch() }));
    entry.n += 1;
    entry.sketch.add(client);
  }

  /** Takes the failures first, because they page soonest, and then the oldest entries. The rest waits for its turn. */
  take(show: (route: string) => string): HurtClients[] {
    const rank = ([, { outcome }]: [string, Entry]): number => Number(outcome !== 'failed');
    const due = [...this.entries].sort((a, b) => rank(a) - rank(b)).slice(0, HURT_CLIENTS_MAX);
    for (const [id] of due) this.entries.delete(id);
    return due.map(([, { of, outcome, n, sketch }]) => ({
      of: of === '' || outcome === UNWRITTEN ? of : show(of),
      outcome,
      n,
      sketch: sketch.encode(),
    }));
  }
}
