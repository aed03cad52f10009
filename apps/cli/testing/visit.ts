/** Gives each test a fresh folder to run commands in, and cleans up afterwards. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { CliContext } from '../src/context.js';
import { type Ran, runMuster } from './run-muster.js';

export interface ReceivedRequest {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
}

export class Visit {
  cwd = '';
  private readonly cleanUps: (() => unknown)[] = [];

  constructor() {
    beforeEach(() => {
      this.cwd = mkdtempSync(join(tmpdir(), 'muster-spec-'));
    });
    afterEach(async () => {
      for (const cleanUp of this.cleanUps.splice(0).toReversed()) await cleanUp();
      rmSync(this.cwd, { recursive: true, force: true });
    });
  }

  /** Runs the command line and returns its exit code and output. `ask` answers prompts. */
  muster(args: readonly string[], ask: CliContext['ask'] = null): Promise<Ran> {
    return runMuster({ cwd: this.cwd, env: { USER: 'ada' }, ask }, ...args);
  }

  /** Registers a cleanup. Cleanups run in reverse order after the test. */
  afterwards(cleanUp: () => unknown): void {
    this.cleanUps.push(cleanUp);
  }

  /** Answers requests in JSON, or with the text given, until the test is over. Returns the URL. */
  async serve(answer: (received: ReceivedRequest) => readonly [code: number, body: object | string]): Promise<string> {
    const server = createServer((request, response) => {
      void json(request).then((body) => {
        const [code, answered] = answer({ method: request.method ?? '', path: request.url ?? '', body });
        response
          .writeHead(code, { 'content-type': 'application/json' })
          .end(typeof answered === 'string' ? answered : JSON.stringify(answered));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    this.afterwards(() => new Promise((resolve) => server.close(resolve)));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
}

async function json(request: IncomingMessage): Promise<unknown> {
  const sent = await text(request);
  return sent === '' ? null : JSON.parse(sent);
}
