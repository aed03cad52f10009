/** Instances of a service that answer who they are, or behave as they are told. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { until } from '@muster/testing';
import { TestServer } from './servers.js';

export type Behaviour =
  | 'well'
  /** Answers 500. */
  | 'failing'
  /** Takes requests and says nothing. */
  | 'silent'
  /** Cuts the connection once it has the request. */
  | 'cutting'
  /** Cuts the connection in the middle of a short answer. */
  | 'half'
  /** Answers more slowly than the stall limit. */
  | 'slow'
  /** Sends an answer that has no end. */
  | 'endless';

const SLOW_MS = 1500;

export class Instance {
  readonly seen: string[] = [];
  behaviour: Behaviour = 'well';
  /** Answers without an end that somebody cut off. */
  cutCount = 0;
  private server: TestServer | null = null;

  static async start(name: string): Promise<Instance> {
    const instance = new Instance();
    instance.server = await TestServer.start((request, response) => void instance.answer(name, request, response));
    return instance;
  }

  get url(): string {
    return this.server?.url ?? '';
  }

  async close(): Promise<void> {
    await this.server?.close();
  }

  until(what: string, isSo: (instance: this) => boolean): Promise<unknown> {
    return until(what, () => isSo(this));
  }

  private async answer(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    let body = '';
    for await (const piece of request) body += String(piece);
    this.seen.push(`${request.method} ${request.url} ${body}`.trim());
    switch (this.behaviour) {
      case 'well':
        return void response.end(name);
      case 'failing':
        return void response.writeHead(500).end(name);
      case 'silent':
        return;
      case 'cutting':
        return void request.socket.destroy();
      case 'half':
        response.writeHead(200, { 'content-length': '100' }).write('half');
        setTimeout(() => request.socket.destroy(), 10);
        return;
      case 'slow':
        setTimeout(() => response.end(name), SLOW_MS);
        return;
      case 'endless': {
        const more = setInterval(() => response.write('x'.repeat(1000)), 5);
        response.on('close', () => {
          clearInterval(more);
          this.cutCount += 1;
        });
      }
    }
  }
}
