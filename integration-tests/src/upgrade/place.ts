/** A node of the cluster that keeps its name, address and data while one build after the other runs there. */
import { Service, until } from '@muster/test-cluster';

const READY_MS_MAX = 60_000;
const ASK_MS_MAX = 2000;

export class Place {
  private service: Service | null = null;

  /** `command`: what Node runs when the node starts from the build in that folder. */
  constructor(
    readonly nodeId: string,
    readonly url: string,
    private readonly command: (build: string) => readonly string[],
    private readonly env: Readonly<Record<string, string>>,
  ) {}

  /** Resolves when it says that it is ready. */
  async start(build: string): Promise<void> {
    const service = Service.start(this.nodeId, this.command(build), this.env);
    this.service = service;
    await until(`${this.nodeId} to be ready`, READY_MS_MAX, async () => {
      if (!service.isRunning) return false;
      const answer = await fetch(`${this.url}/health/ready`, { signal: AbortSignal.timeout(ASK_MS_MAX) });
      return answer.ok ? true : undefined;
    }).then((isReady) => {
      if (!isReady) throw new Error(`${this.nodeId} ended by itself:\n${service.output}`);
    });
  }

  /** Stops it as an operator does. Rejects unless it exited cleanly. */
  async stop(): Promise<void> {
    const { service } = this;
    if (service === null) return;
    await service.stop();
    const { exitCode, signalCode } = service.child;
    if (exitCode !== 0) throw new Error(`${this.nodeId} ended with ${exitCode ?? signalCode}:\n${service.output}`);
  }
}
