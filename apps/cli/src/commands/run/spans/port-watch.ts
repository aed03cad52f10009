/** Looks at the connections of the program's port again and again. */
import { systemTimers, type Timer } from '@muster/base';
import type { Connection } from '@muster/spans';
import { type Port, readConnections } from './port-connections.js';

/** A look costs much CPU on a host with very many sockets. The pause is then this many times as long, within its limits. */
const PAUSE = { timesLook: 20, leastMs: 1000, mostMs: 5000 };

/** Returns a function that ends the watch. */
export function watchPort(
  port: Port,
  onLook: (connections: readonly Connection[]) => void,
  onError: (error: unknown) => void,
): () => void {
  let [timer, isOver] = [undefined as Timer | undefined, false];
  const look = async (): Promise<void> => {
    const before = process.cpuUsage();
    await readConnections(port)
      .then((connections) => connections && onLook(connections))
      .catch(onError);
    const { user, system } = process.cpuUsage(before);
    const pauseMs = Math.max(PAUSE.leastMs, (PAUSE.timesLook * (user + system)) / 1000);
    if (isOver) return;
    timer = systemTimers.wakeAfter(Math.min(PAUSE.mostMs, pauseMs), () => void look(), { holdsProcess: false });
  };
  void look();
  return () => {
    isOver = true;
    timer?.cancel();
  };
}
