import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { httpSection, sections } from '@muster/config';
import { Controller, Get, Module, Post } from '@nestjs/common';
import { z } from 'zod';
import { type ServiceDefinition, startService } from '../start-service.js';
import { Allow } from './route-rule.js';
import { dataGate } from './token-gate.js';

const schema = z.strictObject({ node: sections.node, log: sections.log, http: httpSection(0) });
type Definition = ServiceDefinition<z.output<typeof schema>>;

@Controller()
class Unstated {
  @Get('secrets') secrets(): void {}
}
@Controller()
class Unlimited {
  @Post('upload') @Allow('anyone') upload(): void {}
}
@Controller()
class Stated {
  @Get('records') @Allow('reader') records(): void {}
}
@Module({})
class Root {}

const gate: NonNullable<Definition['gate']> = () => ({ admit: () => null });
const start = (controller: new () => object, more: Partial<Definition> = {}) =>
  startService({
    env: { MUSTER_HTTP_HOST: '127.0.0.1', MUSTER_LOG_LEVEL: 'silent' },
    service: 'stated',
    schema,
    build: () => ({ module: Root, controllers: [controller] }),
    ...more,
  });

test.each<[string, new () => object, Partial<Definition>]>([
  ['GET /secrets states no access rule', Unstated, { gate }],
  ['POST /upload states no body limit', Unlimited, { gate }],
  [
    'GET /plain states no access rule',
    Stated,
    {
      gate,
      configure: (app) =>
        void app
          .getHttpAdapter()
          .getInstance()
          .get('/plain', () => ''),
    },
  ],
  ['the gate names no route of the raw or upgrade handler', Stated, { gate, front: () => ({ raw: () => false }) }],
  ["GET /records is for 'reader', and the service has no gate", Stated, {}],
])('a service does not start if %s', (problem, controller, more) =>
  expect(start(controller, more)).rejects.toThrow(problem),
);

test('a service that has neither gate nor closed route is not refused for its own routes', async () => {
  const service = await start(Unstated);
  expect((await fetch(`http://127.0.0.1:${service.port}/secrets`)).status).toBe(200);
  await service.close();
});

test('a consumer that cannot read its token file does not start', async () => {
  const access = { rolesFile: '/nonexistent/roles' };
  const started = start(Stated, { gate: (_app, config, host) => dataGate({ ...config, access }, host) });
  await expect(started).rejects.toThrow('access.rolesFile');
});

test("a missing or wrong pass is blamed on the gateway's token, if the gateway's caller has the role", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-roles-'));
  const rolesFile = join(folder, 'roles');
  writeFileSync(rolesFile, 'viewer a-token-of-this-test');
  const access = { rolesFile };
  const service = await start(Stated, { gate: (_app, config, host) => dataGate({ ...config, access }, host) });
  const answer = async (headers: Record<string, string>): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${service.port}/records`, { headers });
    return `${response.status} ${await response.text()}`;
  };
  try {
    const blamed = /^401 .*UNAUTHENTICATED.*gateway's own token.*role viewer/;
    expect(await answer({ 'x-muster-roles': 'viewer' })).toMatch(blamed);
    expect(await answer({ 'x-muster-roles': 'operator', authorization: 'Bearer wrong' })).toMatch(blamed);
    expect(await answer({ 'x-muster-roles': 'writer' })).toMatch(/^401 .*that takes a token/);
    expect(await answer({ authorization: 'Bearer wrong' })).toMatch(/^401 .*unknown or was revoked/);
  } finally {
    await service.close();
    rmSync(folder, { recursive: true });
  }
});
