/**
 * Restarts the member containers of a compose project, using only `docker compose`.
 *
 * `docker compose restart` restarts all containers of a service at once. If there are several, PID 1 of one container
 * gets SIGTERM instead, and Docker's restart policy starts it again.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { isOfOwnService, OWN_SERVICES } from '@muster/contracts';
import type { RunCommand } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import type { Observation } from './judge.js';
import type { Process } from './plan.js';
import type { Place } from './rollout.js';

export interface Container {
  /** Docker's short id (twelve digits), which is also the default host name. */
  readonly id: string;
  readonly name: string;
  readonly service: string;
  /** The replica number within its service, from 1. */
  readonly number: number;
  readonly isRunning: boolean;
}

const ID_LENGTH = 12;
const DOCKER = 'docker';
/**
 * Queries a service from inside its container, since its address may be unreachable from outside. Takes no proxy, and
 * sends the token that the container's variables name, or else the one that `docker/access.sh` has chosen.
 */
const ASK = [
  "const { env } = process, file = env.MUSTER_ACCESS_TOKEN_FILE || ['/run/muster/token'].find(fs.existsSync); ",
  "const token = (file ? fs.readFileSync(file, 'utf8') : env.MUSTER_ACCESS_TOKEN || env.MUSTER_TOKEN || '').trim(); ",
  "const headers = token ? { authorization: 'Bearer ' + token } : {}; ",
  "http.get('http://127.0.0.1:' + env.MUSTER_HTTP_PORT + process.argv[1], { agent: false, headers }, ",
  '(answer) => { process.exitCode = answer.statusCode < 300 ? 0 : 1; answer.pipe(process.stdout); })',
  ".on('error', () => { process.exitCode = 1; })",
].join('');
/** The largest number of replicas that compose can replace one by one. */
const TOGETHER_MAX = 2;
/** A recreated container takes a moment to be listed. */
const LIST_TRIES = 20;
const LIST_EVERY_MS = 500;

export class ComposePlace implements Place {
  private containers: readonly Container[] = [];

  /** `recreates`: makes new containers, from the image and the settings there are now. */
  constructor(
    private readonly run: RunCommand,
    private readonly recreates: boolean,
  ) {}

  /** Higher numbers first: the only order in which compose can replace containers one by one. */
  async processes(observation: Observation): Promise<readonly Process[]> {
    await this.list();
    return this.containers
      .toSorted((one, other) => other.number - one.number)
      .flatMap((container) => {
        const member = observation.membership[nodeIdIn(observation, container) ?? ''];
        return member === undefined
          ? []
          : [
              {
                name: container.name,
                service: OWN_SERVICES.find((own) => isOfOwnService(own, member)) ?? member.service,
                isRunning: container.isRunning,
              },
            ];
      });
  }

  nodeIdOf({ name }: Process, observation: Observation): string | null {
    const container = this.containers.find((one) => one.name === name);
    return container === undefined ? null : nodeIdIn(observation, container);
  }

  whyNot({ name }: Process): string | null {
    const { service } = this.containerOf(name);
    const count = this.containers.filter((one) => one.service === service).length;
    if (!this.recreates || count <= TOGETHER_MAX) return null;
    return `compose can replace ${count} containers of ${service} only together. Leave two of them, and scale up afterwards: docker compose up -d --no-deps --no-recreate --scale ${service}=2 ${service}`;
  }

  async restart({ name }: Process): Promise<void> {
    const container = this.containerOf(name);
    const { service, number } = container;
    const siblings = this.containers.filter((one) => one.service === service);
    if (this.recreates) await this.replace(container, siblings.length);
    else if (siblings.length === 1) await this.compose('restart', service);
    else await this.compose('exec', '-T', '--index', String(number), service, 'sh', '-c', 'kill -TERM 1');
  }

  async read({ name }: Process, path: string): Promise<string | null> {
    const { service, number } = this.containerOf(name);
    const args = ['compose', 'exec', '-T', '--index', String(number), service, 'node', '-e', ASK, path];
    const { code, out } = await this.run(DOCKER, args);
    return code === 0 ? out : null;
  }

  /** Assumes that HAProxy is in front of every service, as in Muster's compose file. */
  isBalanced(): boolean {
    return true;
  }

  /**
   * Scaling down and up again with `--no-recreate` replaces the container with the highest number. Of two containers,
   * only the first is then outdated, so a plain `up` replaces only that one.
   */
  private async replace({ name, service, number, id }: Container, count: number): Promise<void> {
    const up = (...args: readonly string[]): Promise<string> => this.compose('up', '-d', '--no-deps', ...args, service);
    if (count === 1) await up('--force-recreate');
    else if (
      number === Math.max(...this.containers.filter((one) => one.service === service).map((one) => one.number))
    ) {
      await up('--no-recreate', '--scale', `${service}=${count - 1}`);
      await up('--no-recreate', '--scale', `${service}=${count}`);
    } else await up('--scale', `${service}=${count}`);
    for (let tries = 0; tries < LIST_TRIES; tries++) {
      await this.list();
      const now = this.containers.find((one) => one.name === name);
      if (now !== undefined && now.id !== id && now.isRunning) return;
      await pause(LIST_EVERY_MS);
    }
    throw new CliError(EXIT.failed, `\`docker compose up\` made no new container in place of ${name}`);
  }

  private containerOf(name: string): Container {
    const container = this.containers.find((one) => one.name === name);
    if (container === undefined) throw new CliError(EXIT.failed, `the container ${name} is gone`);
    return container;
  }

  private async list(): Promise<void> {
    this.containers = containersIn(await this.compose('ps', '--all', '--format', 'json'));
  }

  private async compose(...args: readonly string[]): Promise<string> {
    const { code, out, err } = await this.run(DOCKER, ['compose', ...args]);
    if (code === 0) return out;
    const why = code === null ? 'there is no `docker` here' : err.trim().split('\n').slice(-3).join('; ');
    throw new CliError(EXIT.failed, `\`docker compose ${args.slice(0, 2).join(' ')}\` failed: ${why}`);
  }
}

/** A service without a configured node id derives it from its host name, which is the container id. */
function nodeIdIn({ membership }: Observation, { id, service, name }: Container): string | null {
  const nodeIds = Object.keys(membership);
  return (
    nodeIds.find((nodeId) => nodeId.includes(id)) ?? nodeIds.find((one) => one === service || one === name) ?? null
  );
}

/** `docker compose ps --format json` prints a document a line; releases before 2.21 print one array. */
export function containersIn(printed: string): Container[] {
  const text = printed.trim();
  const rows: unknown[] = text.startsWith('[')
    ? (JSON.parse(text) as unknown[])
    : text.split('\n').flatMap((line) => (line.trim() === '' ? [] : [JSON.parse(line) as unknown]));
  return rows.flatMap((row) => {
    const { ID, Name, Service, State } = row as Partial<Record<'ID' | 'Name' | 'Service' | 'State', string>>;
    if (ID === undefined || Name === undefined || Service === undefined) return [];
    const number = Number(/[-_](\d+)$/.exec(Name)?.[1] ?? 1);
    return [{ id: ID.slice(0, ID_LENGTH), name: Name, service: Service, number, isRunning: State === 'running' }];
  });
}
