/** When agents may be asked for compact beats. */
import type { Lanes } from '@muster/lane-server';
import type { Cluster } from '../agreement/cluster.js';

/** From this state version on, no coordinator that reads only JSON can belong to the group. */
const STATE_VERSION_MIN = 2;

/** Requests compact beats as soon as that is safe. Agents cannot decide this: they may not know every coordinator. */
export function askForCompactBeats(
  cluster: Pick<Cluster, 'stateVersion' | 'onRaise'>,
  lanes: Pick<Lanes, 'askForCompactBeats'>,
): void {
  const ask = (): void => {
    if (cluster.stateVersion >= STATE_VERSION_MIN) lanes.askForCompactBeats();
  };
  cluster.onRaise(ask);
  ask();
}
