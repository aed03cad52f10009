/** The cluster of an installed `muster` command, and the main job against it: join, be called, leave. */
import { until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { freeOffset, GATEWAY_PORT } from './free-offset.js';
import { example } from './manual-examples.js';
import type { Started, UserProject } from './user-project.js';

const WAIT_MS_MAX = 120_000;

export class InstalledCluster {
  private serviceCount = 0;

  private constructor(
    readonly up: Started,
    private readonly offset: number,
    private readonly project: UserProject,
  ) {}

  /** `project` has both the command and `muster-agent`. */
  static async start(project: UserProject): Promise<InstalledCluster> {
    const offset = await freeOffset();
    project.write('caller.mjs', example('caller.mjs'));
    const args = ['--no-install', 'muster', 'up', '--fresh', '--port-offset', String(offset), '--producers', '0'];
    const up = project.start('npx', args);
    await waitFor(up, 'all members to be HEALTHY', () => up.output().includes('all HEALTHY'));
    return new InstalledCluster(up, offset, project);
  }

  get gatewayUrl(): string {
    return `http://127.0.0.1:${GATEWAY_PORT + this.offset}`;
  }

  /**
   * Runs `file` until it is HEALTHY, calls it with the manual's client, and stops it until it has LEFT. Resolves with
   * what the caller and the service printed.
   */
  async serve(project: UserProject, file: string): Promise<{ caller: string; service: string }> {
    const name = `billing-${++this.serviceCount}`;
    const env = { SERVICE: name, PORT: String(await freePort()), OFFSET: String(this.offset) };
    const service = project.start('node', [file], env);
    try {
      await waitFor(service, `${file} to be HEALTHY`, () => this.has(name, 'HEALTHY'));
      const caller = this.project.start('node', ['caller.mjs'], env);
      await waitFor(caller, 'the caller to end by itself', caller.hasEnded);
      await Promise.all([caller.stop('SIGKILL'), service.stop('SIGTERM')]);
      await until(`${file} to have LEFT`, WAIT_MS_MAX, async () => (await this.has(name, 'LEFT')) || undefined);
      return { caller: caller.output(), service: service.output() };
    } finally {
      await service.stop('SIGKILL');
    }
  }

  private async has(service: string, status: string): Promise<boolean> {
    const answer = await fetch(`${this.gatewayUrl}/cluster/status`);
    const { membership } = (await answer.json()) as { membership: Record<string, { service: string; status: string }> };
    return Object.values(membership).some((member) => member.service === service && member.status === status);
  }
}

/** If the program ends first or takes too long, stops it and rejects with what it printed. */
export async function waitFor(program: Started, what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const outcome = async () => ((await holds()) ? true : program.hasEnded() ? false : undefined);
  if (await until(what, WAIT_MS_MAX, outcome, 200).catch(() => false)) return;
  await program.stop('SIGKILL');
  throw new Error(`gave up waiting for ${what}; it printed:\n${program.output()}`);
}
