import { z } from 'zod';
import { loadConfig } from './load-config.js';
import { sections } from './sections.js';

const schema = z.strictObject({ cluster: sections.cluster, tls: sections.tls });
const given = (env: Record<string, string>) => () => loadConfig(schema, { env });
const OWN = { MUSTER_TLS_CERT_FILE: 'cert.pem', MUSTER_TLS_KEY_FILE: 'key.pem' };

test('without settings nothing is encrypted and nobody is asked for a certificate', () => {
  expect(given({})().tls).toEqual({ clientCerts: 'off', allowPlain: false });
});

test.each([
  [{ MUSTER_TLS_CERT_FILE: 'cert.pem' }, 'tls.keyFile (MUSTER_TLS_KEY_FILE) is not set: must name the key'],
  [{ MUSTER_TLS_KEY_FILE: 'key.pem' }, 'tls.certFile (MUSTER_TLS_CERT_FILE) is not set: must name the certificate'],
  [{ MUSTER_TLS_CLIENT_CERTS: 'require' }, 'must be "off" without tls.certFile'],
  [{ ...OWN, MUSTER_TLS_CLIENT_CERTS: 'ask' }, 'must be "off" without tls.caFile'],
  [
    { ...OWN, MUSTER_TLS_CA_FILE: 'ca.pem', MUSTER_TLS_CLIENT_CERTS: 'Require', MUSTER_TLS_ALLOW_PLAIN: 'true' },
    'must be "ask" or "off" while tls.allowPlain is true',
  ],
  [
    { MUSTER_CLUSTER_SECRET: '0123456789abcdef', MUSTER_CLUSTER_SECRET_FILE: 'secrets' },
    'must be left out when cluster.secret is set',
  ],
])('%j is refused with the reason', (env, reason) => {
  expect(given(env)).toThrow(reason);
});
