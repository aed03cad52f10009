/**
 * The readiness checks and lifecycle phase of a service.
 *
 * Nothing is cached: checks read live state synchronously, so that a health response is cheap and never stale.
 */
import { messageOf } from '@muster/base';

export interface CheckState {
  readonly ok: boolean;
  /** The reason for a failure, or a short status. */
  readonly detail?: string;
}

export interface NamedCheckState extends CheckState {
  readonly name: string;
}

export type Phase = 'starting' | 'running' | 'draining';

export interface Readiness {
  readonly ready: boolean;
  readonly status: 'ready' | 'not-ready' | 'starting' | 'draining';
  readonly checks: readonly NamedCheckState[];
}

export class HealthRegistry {
  private readonly checks = new Map<string, () => CheckState>();
  private readonly checksOnRequest = new Map<string, () => CheckState>();
  private phase: Phase = 'starting';
  private isDrained = false;
  private incarnation: number | null = null;

  /** Adds a check that must be ok for the service to get traffic. A second one of the same name replaces the first. */
  register(name: string, check: () => CheckState): void {
    this.checks.set(name, check);
  }

  /** Adds an optional check, which counts only when a caller of `readiness` names it. */
  registerOnRequest(name: string, check: () => CheckState): void {
    this.checksOnRequest.set(name, check);
  }

  unregister(name: string): void {
    this.checks.delete(name);
  }

  /** Sets the incarnation in liveness responses, so that a prober can identify this process. */
  announceIncarnation(incarnation: number): void {
    this.incarnation = incarnation;
  }

  /** Starts or ends draining, during which the service should get no new work. */
  drain(isDraining: boolean): void {
    this.isDrained = isDraining;
  }

  enter(phase: Phase): void {
    this.phase = phase;
  }

  currentIncarnation(): number | null {
    return this.incarnation;
  }

  /** `also` names optional checks. Unknown names are ignored, as they are by releases without that check. */
  readiness(also: readonly string[] = []): Readiness {
    const requested = [...this.checksOnRequest].filter(([name]) => also.includes(name));
    const checks = [...this.checks, ...requested].map(([name, check]) => ({ name, ...read(check) }));
    const isSound = checks.every((check) => check.ok);
    if (this.phase !== 'running') return { ready: false, status: this.phase, checks };
    if (this.isDrained) return { ready: false, status: 'draining', checks };
    return { ready: isSound, status: isSound ? 'ready' : 'not-ready', checks };
  }
}

function read(check: () => CheckState): CheckState {
  try {
    return check();
  } catch (error) {
    return { ok: false, detail: `the check itself failed: ${messageOf(error)}` };
  }
}
