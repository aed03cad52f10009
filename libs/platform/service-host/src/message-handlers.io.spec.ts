/** A service whose message handlers begin later than its HTTP, or never. */
import { httpSection, sections } from '@muster/config';
import { Module } from '@nestjs/common';
import { z } from 'zod';
import { type RunningService, startService } from './start-service.js';

/** A transport that is connected when the test says so. */
class GatedTransport {
  connected: (error?: Error) => void = () => undefined;
  isClosed = false;

  listen(callback: (error?: Error) => void): void {
    this.connected = callback;
  }

  close(): void {
    this.isClosed = true;
  }

  on(): void {}
  unwrap(): null {
    return null;
  }
  setTransportId(): void {}
  setOnProcessingStartHook(): void {}
  setOnProcessingEndHook(): void {}
  getHandlers(): Map<string, unknown> {
    return new Map();
  }
}

@Module({})
class NothingModule {}

const open: RunningService[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((service) => service.close()));
});

async function withTransport(transport: GatedTransport): Promise<RunningService & { url: string }> {
  const service = await startService({
    env: { MUSTER_HTTP_HOST: '127.0.0.1', MUSTER_LOG_LEVEL: 'silent', MUSTER_NODE_ID: 'probe-1' },
    service: 'probe',
    version: '1.0.0',
    schema: z.strictObject({ node: sections.node, log: sections.log, http: httpSection(0) }),
    build: () => NothingModule,
    configure: (app) => void app.connectMicroservice({ strategy: transport }),
  });
  open.push(service);
  return { ...service, url: service.host.httpUrl };
}

async function get(url: string): Promise<{ status: number; body: unknown }> {
  const answer = await fetch(url, { headers: { connection: 'close' } });
  return { status: answer.status, body: await answer.json() };
}

test('HTTP answers before they read, and says that it is not ready until then', async () => {
  const transport = new GatedTransport();
  const service = await withTransport(transport);
  expect((await get(`${service.url}/nowhere`)).status).toBe(404);
  await expect(get(`${service.url}/health/ready`)).resolves.toMatchObject({
    status: 503,
    body: { checks: [{ name: 'subscriptions', ok: false, detail: 'still being made' }] },
  });
  transport.connected();
  await service.subscribed;
  expect((await get(`${service.url}/health/ready`)).status).toBe(200);
});

test('a failure to begin is handed to whoever waits for it', async () => {
  const transport = new GatedTransport();
  const service = await withTransport(transport);
  transport.connected(new Error('topic has another shape'));
  await expect(service.subscribed).rejects.toThrow('topic has another shape');
});

test('the end does not wait for a transport that never connected', async () => {
  const transport = new GatedTransport();
  const service = await withTransport(transport);
  await service.close();
  expect(transport.isClosed).toBe(true);
});
