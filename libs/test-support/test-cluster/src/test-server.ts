/** `muster server` and preloaded services as real processes. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, freePort } from '@muster/testing';
import { programOf, ROOT, scratchFolder, Service } from './service.js';

type Env = Readonly<Record<string, string>>;
export const WAIT_MS = 120_000;
const EMPTY_ANSWERS = "require('node:http').createServer((_, out) => out.end()).listen(0, '127.0.0.1');";

export class TestServer {
  readonly home = scratchFolder('server');
  readonly url: string;
  /** The checkout whose `muster` is run from now on. */
  build = ROOT;
  /** The token with which it is read. Default: its own for viewers. */
  token: string | null = null;
  private readonly started: Service[] = [];

  private constructor(readonly port: number) {
    this.url = `http://127.0.0.1:${port}`;
  }

  static async plan(): Promise<TestServer> {
    const port = await freePort();
    return freePort(() => port + 1).then(
      () => new TestServer(port),
      () => TestServer.plan(),
    );
  }

  muster(args: readonly string[], env: Env = {}): Service {
    return this.run([programOf('cli', this.build), ...args, '--data', this.home], env);
  }

  async start(env: Env, ...args: string[]): Promise<Service> {
    const server = this.muster(['server', '--port', String(this.port), ...args], env);
    const isOver = (output: string): boolean => output.includes('Muster is ready') || server.hasEnded;
    await eventually('the server to be ready', () => server.output, isOver, WAIT_MS);
    if (server.hasEnded) throw new Error(server.report());
    return server;
  }

  /** For tests and benchmarks that are not about access, and call the server in many ways. */
  startOpen(env: Env, ...args: string[]): Promise<Service> {
    return this.start({ MUSTER_ACCESS_OPEN: 'true', ...env }, ...args);
  }

  /** One of the tokens that the server has made; undefined if it makes none. */
  tokenOf(role: 'agent' | 'viewer' | 'metrics' | 'operator'): string | undefined {
    const file = join(this.home, 'tokens', role);
    return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
  }

  /** The headers of a reader. */
  get headers(): Record<string, string> {
    const token = this.token ?? this.tokenOf('viewer');
    return token === undefined ? {} : { authorization: `Bearer ${token}` };
  }

  /** An unchanged program, with `name` as its service and node id. */
  async join(name: string, env: Env = {}, program = EMPTY_ANSWERS): Promise<Service> {
    const file = join(this.home, `${name}.cjs`);
    writeFileSync(file, program);
    const args = ['--require', join(ROOT, 'libs/sdk/agent/dist/register.js'), file];
    const access = { MUSTER_URL: this.url, MUSTER_TOKEN: this.tokenOf('agent') ?? '' };
    const member = this.run(args, { ...access, MUSTER_SERVICE: name, MUSTER_NODE_ID: name, ...env });
    await this.answers(`/cluster/members/${name}`, '"status":"HEALTHY"');
    return member;
  }

  async read(path: string): Promise<string> {
    return (await fetch(this.url + path, { headers: this.headers, signal: AbortSignal.timeout(10_000) })).text();
  }

  answers(path: string, text: string): Promise<string> {
    const read = (): Promise<string> => this.read(path).catch(String);
    return eventually(`${text} at ${path}`, read, (answer) => answer.includes(text), WAIT_MS);
  }

  async close(): Promise<void> {
    await Promise.all(this.started.map((one) => one.stop()));
    rmSync(this.home, { recursive: true, force: true });
  }

  private run(args: readonly string[], env: Env): Service {
    const one = Service.start('server', args, env);
    this.started.push(one);
    return one;
  }
}
