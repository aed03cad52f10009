import { clientAddress, proxyList, sourceOf } from './address.js';

const proxies = proxyList(['10.0.0.0/8', '127.0.0.1', 'fd00::/8']);

test.each([
  ['nobody between', '203.0.113.5', undefined, '203.0.113.5'],
  ['a header that a stranger made up', '203.0.113.5', '198.51.100.1', '203.0.113.5'],
  ['one proxy', '10.0.0.2', '203.0.113.5', '203.0.113.5'],
  ['two proxies', '::ffff:10.0.0.2', '203.0.113.5, 10.0.0.3', '203.0.113.5'],
  ['a proxy that adds to what a stranger made up', '10.0.0.2', '198.51.100.1, 203.0.113.5', '203.0.113.5'],
  ['ports and brackets', 'fd00::1', '[2001:DB8::7]:4711', '2001:db8::7'],
  ['a port behind IPv4', '10.0.0.2', '203.0.113.5:80', '203.0.113.5'],
  ['nonsense', '10.0.0.2', 'unknown, x', '10.0.0.2'],
  ['only proxies', '10.0.0.2', '10.0.0.9', '10.0.0.9'],
])('with %s the address is the last that is no proxy of ours', (_, peer, header, address) =>
  expect(clientAddress(peer, header, proxies)).toBe(address),
);

test.each(['10.0.0.0/33', 'proxy', '10.0.0.1/', '10.0.0.0/8/8', ''])('%j names no proxy', (text) =>
  expect(() => proxyList([text])).toThrow('neither an address nor a network'),
);

test('a customer with IPv6 has one source, however many addresses', () => {
  expect(sourceOf('2001:db8:0:7::1')).toBe(sourceOf('2001:db8:0:7:ffff:1:2:3'));
  expect(sourceOf('2001:db8:0:8::1')).not.toBe(sourceOf('2001:db8:0:7::1'));
  expect(sourceOf('::1')).toBe('0:0:0:0::/64');
  expect(sourceOf('203.0.113.5')).toBe('203.0.113.5');
});
