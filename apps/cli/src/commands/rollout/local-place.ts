/** The cluster of a running `muster up`, through its control socket. */
import { getText, type Token } from '../../cluster-client/http-json.js';
import { tokenAt } from '../../cluster-client/token-rule.js';
import type { ControlRequest, ControlResponse } from '../../local-cluster/control-socket.js';
import type { ProcessRow } from '../../local-cluster/state-file.js';
import type { Process } from './plan.js';
import type { Place } from './rollout.js';

type Control = (request: ControlRequest) => Promise<ControlResponse & { readonly ok: true }>;

const ANSWER_MS_MAX = 2_000;

export class LocalPlace implements Place {
  private rows = new Map<string, ProcessRow>();

  /** `ask` rejects with a readable message when `up` refuses. The token is sent only to the hosts of `urls`. */
  constructor(
    private readonly ask: Control,
    private readonly urls: readonly string[],
    private readonly token: Token,
  ) {}

  async processes(): Promise<readonly Process[]> {
    const { processes } = await this.ask({ op: 'ps' });
    this.rows = new Map(processes.map((row) => [row.name, row]));
    return processes.map(({ name, role, state }) => ({ name, service: role, isRunning: state === 'running' }));
  }

  async restart({ name }: Process): Promise<void> {
    await this.ask({ op: 'stop', name });
    await this.ask({ op: 'start', name });
  }

  nodeIdOf({ name }: Process): string | null {
    return this.rows.get(name)?.nodeId ?? null;
  }

  async read({ name }: Process, path: string): Promise<string | null> {
    const url = this.rows.get(name)?.httpUrl;
    if (url === null || url === undefined) return null;
    try {
      const { status, text } = await getText(`${url}${path}`, ANSWER_MS_MAX, tokenAt(url, this.urls, this.token));
      return status === 200 ? text : null;
    } catch {
      return null;
    }
  }

  isBalanced(service: string): boolean {
    return service === 'gateway';
  }
}
