import { memberOf } from '../../testing/members.js';
import { dnsReply, type Located } from './records.js';

const at = (...ips: string[]): Located => ({
  member: memberOf('billing-1'),
  address: { host: 'host', port: 80, isSecure: false },
  health: 'passing',
  weight: 100,
  ips,
});
const ask = (type: string, found: readonly Located[] | null, draw = 0) =>
  dnsReply({ name: 'billing.service.muster', type, draw }, found, { domain: 'muster', ttlSeconds: 3 });

test('each address is listed once, and any of them can come first', () => {
  const found = [at('10.0.0.1'), at('10.0.0.1'), at('10.0.0.2', 'fd00::2')];
  expect(ask('A', found, 0).answers).toMatchObject([{ data: '10.0.0.1' }, { data: '10.0.0.2' }]);
  expect(ask('A', found, 0.9).answers).toMatchObject([{ data: '10.0.0.2' }, { data: '10.0.0.1' }]);
});

test('negative answers are cached no longer than others', () => {
  const authorities = [{ type: 'SOA', ttl: 3, data: { minimum: 3 } }];
  expect(ask('A', null)).toMatchObject({ rcode: 'NXDOMAIN', authorities });
  expect(ask('AAAA', [at('10.0.0.1')])).toMatchObject({ rcode: 'NOERROR', authorities });
  expect(ask('SRV', [])).toMatchObject({ rcode: 'NOERROR', authorities });
});

test('a host that does not resolve is left out, and it is a failure when none does', () => {
  expect(ask('SRV', [at(), at('10.0.0.1')]).answers).toHaveLength(1);
  expect(ask('SRV', [at()])).toEqual({ rcode: 'SERVFAIL' });
});
