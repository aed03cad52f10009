/**
 * Many members in one process, `node crowd.js`: real agents, which die or freeze together like the members of a zone.
 * Each has a critical check that an IPC command can make fail.
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Agent } from '@muster/agent';

export interface CrowdMember {
  readonly nodeId: string;
  readonly service: string;
  readonly zone: string;
  readonly tags?: Readonly<Record<string, string>>;
}

export type CrowdCommand =
  | { readonly kind: 'join'; readonly members: readonly CrowdMember[]; readonly coordinators: readonly string[] }
  | { readonly kind: 'leave' | 'fail' | 'recover'; readonly nodeId: string };

const agents = new Map<string, Agent>();
const failing = new Set<string>();
const server = createServer((_, response) => response.end());
await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
const httpUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

function join(member: CrowdMember, coordinators: readonly string[]): void {
  const check = (): { ok: boolean; detail: string } => ({ ok: !failing.has(member.nodeId), detail: 'refused' });
  const agent = new Agent({ ...member, httpUrl, coordinators, worker: false, logger: false });
  agent.registerCheck('database', check, { critical: true });
  agents.set(member.nodeId, agent);
  void agent.start();
}

process.on('message', (command: CrowdCommand) => {
  if (command.kind === 'join') for (const member of command.members) join(member, command.coordinators);
  else if (command.kind === 'leave') void agents.get(command.nodeId)?.leave();
  else if (command.kind === 'fail') failing.add(command.nodeId);
  else failing.delete(command.nodeId);
});
// Exit with the parent.
process.on('disconnect', () => process.exit(0));
process.send?.('here');
