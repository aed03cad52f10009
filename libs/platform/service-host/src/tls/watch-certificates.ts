/** Reports certificate expiry in logs and metrics, and logs reloads. */
import { LogThrottle } from '@muster/base';
import type { TlsFiles, Validity } from '@muster/config';
import type { Logger } from '@muster/contracts';
import { Gauge, type Registry } from 'prom-client';

const DAY_MS = 86_400_000;
/** Time between expiry checks. Milliseconds. */
const POLL_MS = 3_600_000;
/** Below a third, the share at which automatic renewal usually happens. */
const SHARE_LEFT_MIN = 0.2;
const DAYS_LEFT_MIN = 21;

/** Whether a certificate is due for renewal. Uses wall time, as certificates do. */
export function endsSoon({ fromUnixMs, toUnixMs }: Validity, nowUnixMs: number): boolean {
  return toUnixMs - nowUnixMs < Math.min(DAYS_LEFT_MIN * DAY_MS, SHARE_LEFT_MIN * (toUnixMs - fromUnixMs));
}

/** Returns a function that stops the checks. */
export function watchCertificates(
  files: TlsFiles,
  { metrics, logger }: { readonly metrics: Registry; readonly logger: Logger },
): () => void {
  const isDue: Gauge<'file'> = new Gauge({
    name: 'tls_certificate_renewal_due',
    help: '1 when the certificate in a file has expired, or expires soon relative to its lifetime; else 0.',
    labelNames: ['file'],
    registers: [metrics],
    collect: () => {
      isDue.reset();
      for (const validity of files.current.validities)
        isDue.set({ file: validity.file }, endsSoon(validity, Date.now()) ? 1 : 0);
    },
  });
  const days: Gauge<'file'> = new Gauge({
    name: 'tls_certificate_days_left',
    help: 'Days until the certificate in a file expires; negative once it has.',
    labelNames: ['file'],
    registers: [metrics],
    collect: () => {
      days.reset();
      for (const { file, toUnixMs } of files.current.validities)
        days.set({ file }, Math.round(((toUnixMs - Date.now()) / DAY_MS) * 100) / 100);
    },
  });
  // Once a day for each file.
  let warnings = new LogThrottle(DAY_MS);
  const poll = (): void => {
    for (const validity of files.current.validities) {
      const { file, toUnixMs } = validity;
      const nowUnixMs = Date.now();
      if (!endsSoon(validity, nowUnixMs) || warnings.admit(file, performance.now()) === null) continue;
      const until = new Date(toUnixMs).toISOString();
      if (toUnixMs > nowUnixMs)
        logger.warn({ file, until }, `a certificate expires at ${until}: replace the file; no restart is needed`);
      else
        logger.error(
          { file, until },
          `a certificate expired at ${until}, and others refuse it: replace the file; no restart is needed`,
        );
    }
  };
  poll();
  const timer = setInterval(poll, POLL_MS).unref();
  files.listen({
    onChange: ({ validities }) => {
      logger.info(
        { files: validities.map(({ file }) => file) },
        'the certificates were reloaded: new connections use them',
      );
      warnings = new LogThrottle(DAY_MS);
      poll();
    },
    onFault: (reason) =>
      logger.error({ reason }, `the certificates cannot be reloaded: the previous ones stay in use (${reason})`),
  });
  return () => clearInterval(timer);
}
