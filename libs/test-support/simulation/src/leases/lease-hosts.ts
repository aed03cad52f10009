/** The network namespaces in which holders and coordinators run, with their abstract sockets. */
import type { Sockets } from '@muster/leasing';
import type { Environment } from './environment.js';
import { oneOf } from './lease-settings.js';
import type { OwnLife } from './own-life.js';

type End = Awaited<ReturnType<Sockets['follow']>>;

/** A bound name. */
export class Binding {
  readonly connections = new Set<(end: End) => void>();
  isDismissed = false;

  endConnections(end: End): void {
    for (const close of this.connections) close(end);
  }
}

export class Namespace {
  readonly names = new Map<string, Binding>();

  /** `place` is null on a system without abstract sockets. */
  constructor(readonly place: string | null) {}

  /** A program that has nothing to do with leases binds the name for a while, unless it is taken. */
  lend(name: string, forMs: number, { clock }: Environment): void {
    if (this.names.has(name)) return;
    const binding = new Binding();
    this.names.set(name, binding);
    clock.after(forMs, () => {
      this.names.delete(name);
      binding.endConnections('closed');
    });
  }
}

/** The first two are a machine and its clone, which agree in their place and share no name. */
export const makeNamespaces = (): Namespace[] => ['a', 'a', 'b', null].map((place) => new Namespace(place));

/** The sockets of one process. */
export class ProcessSockets implements Sockets {
  own: { readonly name: string; readonly binding: Binding } | null = null;
  private followedCount = 0;

  constructor(
    private readonly world: Environment,
    readonly namespace: Namespace,
    private readonly life: OwnLife,
  ) {}

  place(): string | null {
    return this.namespace.place;
  }

  bindForLife(name: string): () => void {
    const binding = new Binding();
    this.namespace.names.set(name, binding);
    this.own = { name, binding };
    return () => {
      binding.isDismissed = true;
      binding.endConnections('dismissed');
    };
  }

  follow(name: string, signal: AbortSignal): Promise<End> {
    const binding = this.namespace.names.get(name);
    if (binding === undefined) return Promise.resolve('unreached');
    if (binding.isDismissed) return Promise.resolve('dismissed');
    this.followedCount += 1;
    return new Promise((resolve) => {
      const close = (end: End): void => {
        if (!binding.connections.delete(close)) return;
        this.followedCount -= 1;
        this.life.receive(() => resolve(end));
      };
      binding.connections.add(close);
      signal.addEventListener('abort', () => close('closed'), { once: true });
    });
  }

  canBind(name: string): boolean {
    const isFree = !this.namespace.names.has(name);
    this.world.counts.add(isFree ? 'exitsWitnessed' : 'namesStillBound');
    return isFree;
  }

  /** The process ends. Its name is freed at once, a moment later, or when a child that has inherited it ends. */
  end(): void {
    const { clock, random, counts, isCalm } = this.world;
    if (this.followedCount > 0) counts.add('witnessDeaths');
    if (this.own === null) return;
    const { name, binding } = this.own;
    const free = (): void => {
      this.namespace.names.delete(name);
      binding.endConnections('closed');
    };
    binding.endConnections('closed');
    clock.after(oneOf(random, [0, 3, isCalm ? 0 : random.exponential(3000)]), free);
  }
}
