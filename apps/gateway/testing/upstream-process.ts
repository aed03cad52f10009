import { TestProcess, until } from '@muster/testing';
/** A member's HTTP server in a process of its own, which can really be killed. */

/**
 * Delays each response, so that requests are always in flight. Prints its port as a string, because a number might be
 * coloured.
 */
const PROGRAM = `
const server = require('node:http').createServer((request, response) => setTimeout(() => response.end('x'.repeat(900)), 10));
server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)));
`;

export class UpstreamProcess extends TestProcess {
  static async start(): Promise<UpstreamProcess> {
    const upstream = new UpstreamProcess(process.execPath, ['-e', PROGRAM]);
    await until('the upstream listens', () => upstream.output.endsWith('\n'));
    return upstream;
  }

  get url(): string {
    return `http://127.0.0.1:${Number.parseInt(this.output, 10)}`;
  }
}
