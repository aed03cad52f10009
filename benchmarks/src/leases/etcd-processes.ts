/** Three etcd members with default settings, for comparison. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFolder, until } from '@muster/test-cluster';
import { freePort, launch } from '@muster/testing';
import { z } from 'zod';

const START_MS_MAX = 30_000;
const statusSchema = z.object({
  header: z.object({ member_id: z.string() }),
  leader: z.string().optional(),
  raftAppliedIndex: z.string().optional(),
});

interface Place {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
}

export class EtcdProcesses {
  private readonly children = new Map<string, ChildProcess>();
  private readonly data = scratchFolder('etcd');

  private constructor(private readonly places: readonly Place[]) {}

  static async start(): Promise<EtcdProcesses> {
    const places: Place[] = [];
    for (const name of ['a', 'b', 'c'])
      places.push({
        name,
        client: `http://127.0.0.1:${await freePort()}`,
        peer: `http://127.0.0.1:${await freePort()}`,
      });
    const group = new EtcdProcesses(places);
    for (const { name } of places) group.run(name);
    await group.settled();
    return group;
  }

  private run(name: string): void {
    const { client, peer } = this.place(name);
    const cluster = this.places.map((place) => `${place.name}=${place.peer}`).join(',');
    const where = [
      '--listen-client-urls',
      client,
      '--advertise-client-urls',
      client,
      '--listen-peer-urls',
      peer,
      '--initial-advertise-peer-urls',
      peer,
      '--initial-cluster',
      cluster,
    ];
    this.children.set(
      name,
      launch('etcd', ['--name', name, '--data-dir', join(this.data, name), ...where], { stdio: 'ignore' }),
    );
  }

  /** Resolves with the leader's name once all members agree on it. */
  settled(): Promise<string> {
    return until(
      'etcd to have a leader that all know',
      START_MS_MAX,
      async () => {
        const states = await Promise.all(
          this.places.map(async ({ name, client }) => ({
            name,
            ...(await post(client, '/v3/maintenance/status', {}, 1000)),
          })),
        );
        const [first] = states;
        if (first === undefined || states.some(({ leader }) => leader !== first.leader)) return undefined;
        return states.find(({ header }) => header.member_id === first.leader)?.name;
      },
      10,
    );
  }

  async leaderUrl(): Promise<string> {
    return this.place(await this.settled()).client;
  }

  async kill(name: string): Promise<void> {
    const child = this.children.get(name);
    if (child === undefined) return;
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
    this.children.delete(name);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.children.keys()].map((name) => this.kill(name)));
    rmSync(this.data, { recursive: true, force: true });
  }

  private place(name: string): Place {
    const found = this.places.find((place) => place.name === name);
    if (found === undefined) throw new RangeError(`no etcd ${name}`);
    return found;
  }
}

async function post(url: string, path: string, body: object, timeoutMs: number): Promise<z.infer<typeof statusSchema>> {
  const answer = await fetch(url + path, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(timeoutMs),
  });
  return statusSchema.parse(await answer.json());
}
