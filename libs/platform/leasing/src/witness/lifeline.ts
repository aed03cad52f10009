/**
 * A lifeline is a name that a holder binds before it asks for a lease, and keeps until its process ends. It is never
 * closed, because a free name tells witnesses that the process has ended.
 */
import type { Sockets } from './sockets.js';

export const isAtPlace = (lifeline: string, place: string | null): boolean =>
  place !== null && lifeline.startsWith(`${place}.`);

export class Lifeline {
  /** Undefined until `open`, and wherever no witness could be sure of this process. */
  name: string | undefined;
  private isTried = false;
  private dismissWitnesses: (() => void) | null = null;

  /** `newId` makes the name unique, so that a restarted process never has that of its predecessor. */
  constructor(
    private readonly sockets: Sockets,
    private readonly newId: () => string,
  ) {}

  open(): void {
    if (this.isTried) return;
    this.isTried = true;
    const place = this.sockets.place();
    if (place === null) return;
    const name = `${place}.${this.newId()}`;
    this.dismissWitnesses = this.sockets.bindForLife(name);
    if (this.dismissWitnesses !== null) this.name = name;
  }

  /** The end of this process will be no crash, so the leases that it has not released last their time. */
  dismiss(): void {
    this.dismissWitnesses?.();
  }
}
