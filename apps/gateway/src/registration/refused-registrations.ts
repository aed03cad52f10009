/** Shows refused registrations in the log and to `muster doctor`, because many clients say nothing of them. */
import { LogThrottle } from '@muster/base';
import { serviceNamed } from '@muster/discovery';
import { SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { Gauge } from 'prom-client';

/** Services whose refusal is remembered, and for how long. */
const KEPT_MAX = 32;
const KEPT_MS = 3_600_000;
/** For a request that was refused before its body was read. */
const UNKNOWN = '';

export interface Attempt {
  readonly body: unknown;
  readonly from: string | undefined;
  /** The body of the error; null for a success. */
  readonly refusal: string | null;
}

@Injectable()
export class RefusedRegistrations {
  private readonly latest = new Map<
    string,
    { readonly code: string; readonly atMs: number; readonly from: Attempt['from'] }
  >();
  private readonly throttle = new LogThrottle();

  constructor(@Inject(SERVICE_HOST) private readonly host: ServiceHost) {
    const gauge: Gauge = new Gauge({
      name: 'gateway_registration_refused',
      help: '1 for a service whose latest registration at this gateway was refused, for an hour. Without a name if the token was refused.',
      labelNames: ['of', 'code'],
      registers: [host.metrics],
      collect: () => {
        gauge.reset();
        for (const [of, { code, atMs }] of this.latest)
          if (performance.now() - atMs < KEPT_MS) gauge.set({ of, code }, 1);
      },
    });
  }

  note({ body, from, refusal }: Attempt): void {
    const named = Object.entries(body ?? {}).find(([key]) => /^(name|service)$/i.test(key))?.[1];
    const service = typeof named === 'string' ? serviceNamed(named) : UNKNOWN;
    this.latest.delete(service);
    if (this.latest.get(UNKNOWN)?.from === from) this.latest.delete(UNKNOWN);
    if (refusal === null) return;
    const { code = 'REGISTRATION_REFUSED', message: reason } = JSON.parse(refusal) as {
      code?: string;
      message?: string;
    };
    const atMs = performance.now();
    this.latest.set(service, { code, atMs, from });
    for (const oldest of [...this.latest.keys()].slice(0, -KEPT_MAX)) this.latest.delete(oldest);
    if (this.throttle.admit(service, atMs) !== null)
      this.host.logger.warn({ of: service, from, code, reason }, 'a registration was refused');
  }
}
