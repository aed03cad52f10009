import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AppErrorFilter, SERVICE_CONFIG } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { silentLogger } from '../../testing/silent-logger.js';
import { PageFiles } from './page-files.js';
import { PageModule } from './page.module.js';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'muster-page-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function build(text: string): void {
  mkdirSync(join(folder, 'assets'), { recursive: true });
  writeFileSync(join(folder, 'assets', 'index-abc.js'), 'script');
  writeFileSync(join(folder, 'index.html'), text);
  writeFileSync(join(folder, 'index.html.br'), `packed ${text}`);
}

@Module({})
class Settings {}

async function asked(url: string, headers: Record<string, string> = {}, tls = {}) {
  const providers = [{ provide: SERVICE_CONFIG, useValue: { tls } }];
  const settings = { module: Settings, global: true, providers, exports: providers };
  const module = await Test.createTestingModule({ imports: [settings, PageModule] })
    .overrideProvider(PageFiles)
    .useValue(new PageFiles(folder))
    .compile();
  const app = module.createNestApplication<NestFastifyApplication>(new FastifyAdapter());
  app.useGlobalFilters(new AppErrorFilter(silentLogger));
  app.getHttpAdapter().get('/', () => ({ service: 'gateway' }));
  await app.init();
  const answer = await app.inject({ url, headers, remoteAddress: '10.0.0.9' });
  await app.close();
  return answer;
}
const BROWSER = { accept: 'text/html,application/xhtml+xml', 'accept-encoding': 'gzip, br' };

test('a browser that opens the gateway is led to the page, and a program gets JSON', async () => {
  build('page');
  expect(await asked('/', BROWSER)).toMatchObject({ statusCode: 302, headers: { location: '/ui/', vary: 'Accept' } });
  expect((await asked('/', { accept: '*/*' })).json()).toEqual({ service: 'gateway' });
  expect((await asked('/dashboard/x')).headers.location).toBe('/ui/');
});

test('the help is a document of its own, also below the path of a proxy', async () => {
  writeFileSync(join(folder, 'help.html'), '<a href="/ui/">');
  build('page');
  expect((await asked('/ui/help', { 'x-forwarded-prefix': '/muster' })).payload).toBe('<a href="/muster/ui/">');
});

test('every other address below /ui/ is the page, which may load nothing from elsewhere and is asked for again each time', async () => {
  build('page');
  const answer = await asked('/ui/members/orders-1?x=1', BROWSER);
  expect(answer.payload).toBe('packed page');
  expect(answer.headers).toMatchObject({ 'content-encoding': 'br', 'cache-control': 'no-cache' });
  expect(answer.headers['content-security-policy']).toMatch(
    /^default-src 'none'; script-src 'self'; style-src 'self';/,
  );
  const known = { ...BROWSER, 'if-none-match': String(answer.headers.etag) };
  expect((await asked('/ui/', known)).statusCode).toBe(304);
  expect((await asked('/ui/')).payload).toBe('page');
});

test('files with a digest in their name are kept for ever, and one of another build is not the page', async () => {
  build('page');
  expect((await asked('/ui/assets/index-abc.js')).headers['cache-control']).toBe('public, max-age=31536000, immutable');
  expect((await asked('/ui/assets/index-old.js')).statusCode).toBe(404);
  expect((await asked('/ui/assets/..%2F..%2F..%2Fpackage.json')).statusCode).toBe(404);
});

test('a page that was not built says what to do, and leaves the gateway itself as it is', async () => {
  const answer = await asked('/ui/', BROWSER);
  expect([answer.statusCode, answer.payload]).toEqual([503, expect.stringContaining('npm run build')]);
  expect((await asked('/', BROWSER)).json()).toEqual({ service: 'gateway' });
});

test('where it is set, a browser on another machine gets the page only by HTTPS, and a program stays', async () => {
  build('page');
  const [headers, tls] = [
    { ...BROWSER, host: 'muster:8080' },
    { certFile: 'crt', redirectBrowsers: true },
  ];
  const page = await asked('/ui/problems?all', headers, tls);
  expect([page.statusCode, page.headers.location]).toEqual([307, 'https://muster:8080/ui/problems?all']);
  expect(page.headers['strict-transport-security']).toBeUndefined();
  expect((await asked('/', { host: 'muster:8080' }, tls)).statusCode).toBe(200);
  expect((await asked('/ui/', headers, { certFile: 'crt' })).statusCode).toBe(200);
});
