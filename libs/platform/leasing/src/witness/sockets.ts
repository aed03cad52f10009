/** What holders and witnesses need of their host. The simulation has its own. */

export interface Sockets {
  /**
   * Names the kernel and the network namespace of this process: the only place in which its names mean anything.
   * Null on a host without abstract sockets.
   */
  place(): string | null;
  /**
   * Binds the name until this process ends. Returns a function that dismisses all present and later witnesses, or null
   * if the socket could end before the process does, or cannot be bound.
   */
  bindForLife(name: string): (() => void) | null;
  /** Connects to the name, and resolves when there is no connection any more. `closed`: there was one. */
  follow(name: string, signal: AbortSignal): Promise<'unreached' | 'closed' | 'dismissed'>;
  /** Binds the name for a moment. */
  canBind(name: string): boolean;
}
