import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { TestAuthority } from '@muster/testing';
import { formerBackends } from './backend.js';

test("a backend is trusted by the authorities that the program's variables name, beside the usual ones", async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'muster-trust-'));
  try {
    const { caFile } = await TestAuthority.create(cwd);
    const own = readFileSync(caFile, 'latin1').trim();
    const list = (env: Record<string, string>): string[] =>
      formerBackends(
        { OTEL_EXPORTER_OTLP_ENDPOINT: 'https://backend.test', ...env },
        cwd,
        0,
      ).backends.traces?.tls.listAuthorities?.() ?? [];
    const usual = list({ SSL_CERT_FILE: 'missing.pem' });
    expect(usual).not.toContain(own);
    expect(usual.length).toBeGreaterThan(50);
    expect(list({ SSL_CERT_FILE: caFile })).toEqual([...usual, own]);
    expect(list({ REQUESTS_CA_BUNDLE: basename(caFile) })).toContain(own);
    expect(list({ SSL_CERT_DIR: cwd })).toContain(own);
  } finally {
    rmSync(cwd, { recursive: true });
  }
});
