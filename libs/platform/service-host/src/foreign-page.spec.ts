import { type PageRequest, whyForeign } from './foreign-page.js';

const OWN = ['Muster.example.com'];
const post = (headers: PageRequest['headers']): PageRequest => ({ method: 'POST', headers });

const allowed: ReadonlyArray<[name: string, request: PageRequest]> = [
  ['a program', post({ host: 'localhost:8081' })],
  ['a program that calls us by any name', post({ host: 'whatever.example' })],
  ['the fetch of Node, by any name', post({ host: 'whatever.example', 'sec-fetch-mode': 'cors' })],
  ['a program of HTTP/1.0 without a host', post({})],
  ['a page of ours, by address over plain HTTP', post({ host: '10.0.0.7:8081', origin: 'http://10.0.0.7:8081' })],
  ['a page of ours, by IPv6', post({ host: '[::1]:8081', origin: 'http://[::1]:8081' })],
  ['a page of ours on the usual port', post({ host: '10.0.0.7:80', origin: 'http://10.0.0.7' })],
  ['a page at localhost', post({ host: 'LOCALHOST:1', origin: 'http://localhost:1', 'sec-fetch-site': 'same-origin' })],
  ['a page by a name in a container network', post({ host: 'gateway:8080', origin: 'http://gateway:8080' })],
  ['a page by a name of ours', post({ host: 'muster.example.com.', origin: 'http://muster.example.com.' })],
  [
    'a page behind a proxy with a certificate, whatever it makes of the host',
    post({ host: 'upstream.internal', origin: 'https://ops.example', 'sec-fetch-site': 'same-origin' }),
  ],
  [
    'a page behind a proxy that says which host was meant',
    post({ host: '10.0.0.7:8082', 'x-forwarded-host': '10.0.0.1:8080', origin: 'http://10.0.0.1:8080' }),
  ],
  ['a question of any page', { method: 'GET', headers: { origin: 'http://other.example', host: 'localhost' } }],
  ['a preflight', { method: 'OPTIONS', headers: { origin: 'http://other.example', host: 'localhost' } }],
  ['an upgrade by a program', { method: 'GET', isUpgrade: true, headers: { host: 'any.example' } }],
];
test.each(allowed)('%s may change something', (_, request) => expect(whyForeign(request, OWN)).toBeNull());

const refused: ReadonlyArray<[name: string, request: PageRequest, says: RegExp]> = [
  ['another origin', post({ host: 'localhost:8081', origin: 'http://other.example' }), /http:\/\/other\.example$/],
  ['another port of the same address', post({ host: '10.0.0.7:8081', origin: 'http://10.0.0.7' }), /another origin/],
  ['an origin that hides', post({ host: 'localhost:8081', origin: 'null' }), /another origin/],
  ['an origin that is none', post({ host: 'localhost:8081', origin: '' }), /another origin/],
  ['cross-site without an origin', post({ host: 'localhost', 'sec-fetch-site': 'cross-site' }), /another origin/],
  [
    'another port of localhost, which counts as the same site',
    post({ host: 'localhost:8081', origin: 'http://localhost:3000', 'sec-fetch-site': 'same-site' }),
    /another origin/,
  ],
  [
    'a name of theirs that leads to us',
    post({ host: 'other.example:8081', origin: 'http://other.example:8081' }),
    /'other\.example:8081', which is no name of this service/,
  ],
  [
    'the same, with a header that a page may send to its own origin',
    post({ host: 'other.example', origin: 'http://other.example', 'x-forwarded-host': 'localhost' }),
    /no name of this service/,
  ],
  [
    'a name of theirs with signs of a browser alone',
    post({ host: 'other.example', 'sec-fetch-site': 'same-origin', 'sec-fetch-mode': 'cors' }),
    /no name of this service/,
  ],
  ['a name that only ends like ours', post({ host: 'xmuster.example.com', 'sec-fetch-site': 'none' }), /no name/],
  [
    'an upgrade',
    { method: 'GET', isUpgrade: true, headers: { host: 'localhost:8081', origin: 'http://other.example' } },
    /another origin/,
  ],
];
test.each(refused)('a page that comes with %s may not', (_, request, says) =>
  expect(whyForeign(request, OWN)).toMatch(says),
);
