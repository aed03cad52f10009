import { tlsFault } from './tls-fault.js';

const fault = (code: string, message = '', more: object = {}) => Object.assign(new Error(message), { code }, more);

test.each([
  ['an authority that is not known here', fault('UNABLE_TO_VERIFY_LEAF_SIGNATURE')],
  ['has expired', fault('CERT_HAS_EXPIRED')],
  ['write http://', fault('EPROTO', 'error:0A00010B:SSL routines:tls_validate_record_header:wrong version number')],
  ['wants to see a certificate', fault('ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED')],
  [
    'its certificate is for a.example, 10.0.0.1, not for the name in the address',
    fault('ERR_TLS_CERT_ALTNAME_INVALID', '', { cert: { subjectaltname: 'DNS:a.example, IP Address:10.0.0.1' } }),
  ],
  ['signed by an authority', new Error('failed', { cause: fault('DEPTH_ZERO_SELF_SIGNED_CERT') })],
] as const)('a fault is told in plain words: %s', (words, error) => {
  expect(tlsFault(error)).toContain(words);
});

test('what has nothing to do with TLS is left to others', () => {
  expect(tlsFault(fault('ECONNREFUSED', 'connect ECONNREFUSED'))).toBeNull();
});
