import { modeWithoutProof, parseServerUrl, toOptions } from './server-url.js';

const hosts = (url: string) => parseServerUrl(url).hosts.map((host) => host.url);

test.each([
  { name: 'one host', url: 'postgres://u:p@db:5432/x', expected: ['postgres://u:p@db:5432/x'] },
  {
    name: 'several hosts, tried in turn',
    url: 'postgresql://u:p@a:1,b,[::1]:3/x?application_name=y',
    expected: [
      'postgresql://u:p@a:1/x?application_name=y',
      'postgresql://u:p@b/x?application_name=y',
      'postgresql://u:p@[::1]:3/x?application_name=y',
    ],
  },
  { name: 'an @ and a comma in the password', url: 'postgres://u:p@,q@db/x', expected: ['postgres://u:p@,q@db/x'] },
  { name: 'a socket', url: 'postgres:///x?host=/var/run', expected: ['postgres:///x?host=/var/run'] },
  {
    name: 'what we answer for ourselves is not left to the driver',
    url: 'postgres://db/x?sslmode=require&target_session_attrs=read-write&connect_timeout=3',
    expected: ['postgres://db/x'],
  },
])('$name', ({ url, expected }) => {
  expect(hosts(url)).toEqual(expected);
});

test('settings of a session are found in options and under their names, the rest of options is kept', () => {
  const url =
    'postgres://db/x?statement_timeout=5000&options=endpoint%3Dcool%20-c%20search_path%3Da%2Cb%20-cgeqo%3Doff%20--work_mem%3D4%5C%20MB';
  expect(parseServerUrl(url)).toMatchObject({
    session: { statement_timeout: '5000', search_path: 'a,b', geqo: 'off', work_mem: '4 MB' },
    startOptions: 'endpoint=cool',
  });
  expect(toOptions({ geqo: 'off', work_mem: '4 MB' })).toBe(String.raw`-c geqo=off -c work_mem=4\ MB`);
});

test.each([
  { url: 'postgres://db/x?sslmode=on', problem: 'sslmode=on, which is none of disable, allow, prefer, require' },
  { url: 'postgres://db/x?schema=a%22b', problem: 'schema=a"b, which has to be a name' },
])('$url is refused', ({ url, problem }) => {
  expect(() => parseServerUrl(url)).toThrow(problem);
});

test.each([
  { query: 'sslmode=require', proof: 'name' },
  { query: 'sslmode=require&sslrootcert=ca.pem', proof: 'name' },
  { query: 'sslmode=verify-ca&sslrootcert=ca.pem', proof: 'name' },
  { query: 'sslmode=require&uselibpqcompat=true', proof: 'none' },
  { query: 'sslmode=require&sslrootcert=ca.pem&uselibpqcompat=true', proof: 'certificate' },
  { query: 'sslmode=verify-ca&sslrootcert=ca.pem&uselibpqcompat=true', proof: 'certificate' },
  { query: 'sslmode=verify-ca&uselibpqcompat=true', proof: 'name' },
  { query: 'sslmode=no-verify', proof: 'none' },
])('$query wants as proof: $proof', ({ query, proof }) => {
  expect(parseServerUrl(`postgres://db/x?${query}`).encryptions).toEqual([{ proof }]);
});

test.each([
  ['postgres://db/x?sslmode=prefer', 'prefer'],
  ['postgres://db/x?sslmode=require', null],
  ['postgres://db/x', null],
])('of %s the mode that wants no proof is %s', (url, mode) => {
  expect(modeWithoutProof(url)).toBe(mode);
});

test.each([
  { query: '', variable: undefined, tried: [{ proof: 'none' }, 'off'] },
  { query: '', variable: 'disable', tried: ['off'] },
  { query: '', variable: 'verify-full', tried: [{ proof: 'name' }] },
  { query: '', variable: 'no-verify', tried: [{ proof: 'none' }] },
  { query: 'sslmode=disable', variable: 'require', tried: ['off'] },
])('with "$query" in the URL and PGSSLMODE $variable, it tries $tried', ({ query, variable, tried }) => {
  expect(parseServerUrl(`postgres://db/x?${query}`, variable).encryptions).toEqual(tried);
});
