/**
 * A coordinator whose members are made up: for situations that are hard to bring about, and fleets that do not fit on
 * one machine. A real gateway follows it like any other.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { MemberStatusView, OperatorAction, Reason, WatchMessage } from '@muster/contracts';
import { formatReason, reasonFields } from '@muster/explain';
import { CALLS } from './causes.ts';
import { groupsAnswer } from './consumer-groups.ts';
import { type Fleet, statusOf, termsOf } from './fleet.ts';
import { historyAnswer } from './history.ts';
import { leasesAnswer } from './leases.ts';
import { Logs } from './logs.ts';
import { problemHistoryOf } from './on-call.ts';
import { groupOf, historyOf, pastOf } from './past.ts';
import { performanceAnswer } from './performance.ts';
import { problemsOf } from './problems.ts';
import { whyOf } from './why.ts';

const PULSE_MS = 1000;

export class StandIn {
  private readonly watchers = new Set<ServerResponse>();
  private index = 5000;
  /** Members whose score changes in each second. Share, 0..1. */
  liveliness = 0.1;
  /** Whether the services of the scene `cause` have rates and times. */
  hasFigures = false;
  /** The operator actions received, unchanged. */
  readonly actions: { readonly path: string; readonly body: unknown }[] = [];
  private readonly timer: NodeJS.Timeout;

  readonly fleet: Fleet;
  readonly logs: Logs;
  private readonly server: Server;

  private constructor(server: Server, fleet: Fleet) {
    this.server = server;
    this.fleet = fleet;
    this.logs = new Logs([...fleet.members.values()], Date.now());
    this.timer = setInterval(() => this.pulse(), PULSE_MS);
  }

  static async start(fleet: Fleet): Promise<StandIn> {
    const server = createServer();
    const standIn = new StandIn(server, fleet);
    server.on('request', (request, response) => void standIn.answer(request, response));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    // A gateway queries consumers and the other gateways, so point them all at this server.
    for (const [nodeId, member] of fleet.members)
      if (['gateway', 'consumer'].includes(member.service))
        fleet.members.set(nodeId, { ...member, httpUrl: standIn.url });
    return standIn;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Changes a member and notifies all watchers. A new member needs all its fields. */
  change(nodeId: string, facts: Partial<MemberStatusView>, update?: Reason): void {
    const before = this.fleet.members.get(nodeId);
    this.index += 1;
    const member = { ...before, ...facts, nodeId, index: this.index } as MemberStatusView;
    this.fleet.members.set(nodeId, member);
    const from = before?.status ?? null;
    this.broadcast({
      kind: 'member',
      index: this.index,
      term: 7,
      from,
      member,
      ...(update === undefined ? {} : { update: formatReason(update), updateFacts: update }),
    });
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    const closed = new Promise((resolve) => this.server.close(resolve));
    this.server.closeAllConnections();
    await closed;
  }

  private pulse(): void {
    this.logs.pulse();
    const lastHeartbeatTime = new Date().toISOString();
    const pulses = [...this.fleet.members.values()].map((member) => {
      if (member.status === 'HEALTHY' && Math.random() < this.liveliness) {
        const healthScore = 90 + Math.floor(Math.random() * 11);
        this.fleet.members.set(member.nodeId, { ...member, healthScore, healthTerms: termsOf(healthScore) });
      }
      const { nodeId, incarnation, healthScore, healthTerms, phiScore, vitals, next } =
        this.fleet.members.get(member.nodeId) ?? member;
      return { nodeId, incarnation, healthScore, healthTerms, phiScore, vitals, next, lastHeartbeatTime };
    });
    const { hasQuorum, leaderId } = this.fleet;
    this.broadcast({
      kind: 'pulse',
      hasQuorum,
      leaderId,
      index: this.index,
      term: 7,
      ageMs: hasQuorum ? 0 : 48_000,
      pulses,
    });
  }

  private broadcast(message: WatchMessage): void {
    const frame = `event: ${message.kind}\ndata: ${JSON.stringify(message)}\n\n`;
    for (const watcher of this.watchers) watcher.write(frame);
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://here');
    if (pathname === '/cluster/watch') return this.watch(response);
    if (pathname === '/logs/tail') return this.logs.tail(searchParams, request, response);
    const known = request.method === 'GET' ? this.read(pathname, searchParams) : null;
    if (known !== null) {
      response.writeHead(200, { 'content-type': 'application/json' });
      response.end(JSON.stringify(known));
      return;
    }
    const [, nodeId = '', action = ''] = /^\/cluster\/members\/([^/]+)\/(\w+)$/.exec(pathname) ?? [];
    const member = this.fleet.members.get(decodeURIComponent(nodeId));
    if (request.method === 'POST' && member !== undefined) return this.obey(member, action, request, response);
    response.writeHead(404, { 'content-type': 'application/json' });
    const code = action === 'why' ? 'MEMBER_UNKNOWN' : 'NOT_FOUND';
    response.end(JSON.stringify({ statusCode: 404, code, message: 'a stand-in knows only members' }));
  }

  private read(path: string, query: URLSearchParams): object | null {
    const members = [...this.fleet.members.values()];
    if (path === '/health/live') return { status: 'ok', service: 'coordinator', nodeId: 'coordinator-2' };
    if (path.startsWith('/api/cluster/sync/')) return { node_id: 'gateway-2', found: true, index: this.index };
    if (path === '/cluster/history') return historyOf(members, Date.now());
    if (path.startsWith('/history/')) return historyAnswer(members, path, query);
    if (this.hasFigures && path.startsWith('/cluster/performance')) return performanceAnswer(path, query, Date.now());
    if (path === '/cluster/problems') return problemsOf(this.fleet);
    if (path === '/cluster/dependencies' && ['cause', 'oncall'].includes(this.fleet.scene ?? '')) return CALLS;
    if (path === '/cluster/problems/history') return problemHistoryOf(query.get('key'));
    if (path === '/cluster/groups') return groupsAnswer(query.get('group'));
    if (path === '/cluster/leases') return leasesAnswer(this.fleet.hasQuorum, Date.now());
    if (path === '/logs/count') return this.logs.count(query);
    if (path === '/logs') return this.logs.page(query);
    if (path === '/logs/services') return this.logs.services();
    if (path === '/raft/status') return groupOf(this.fleet.hasQuorum);
    if (path === '/cluster/events') return pastOf(members, query);
    const [, nodeId = '', isWhy] = /^\/cluster\/members\/([^/]+)(\/why)?$/.exec(path) ?? [];
    const member = this.fleet.members.get(decodeURIComponent(nodeId));
    return member === undefined ? null : isWhy === undefined ? member : whyOf(member, Date.now());
  }

  private async obey(
    member: MemberStatusView,
    action: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const body = JSON.parse(Buffer.concat(chunks).toString() || '{}') as {
      by?: string;
      reason?: string;
      keep?: string;
    } | null;
    this.actions.push({ path: request.url ?? '', body });
    const why: Reason = {
      kind: 'operator',
      action: action as OperatorAction,
      by: body?.by ?? '',
      comment: body?.reason ?? '',
    };
    const changedAtUnixMs = Date.now();
    if (action === 'evict')
      this.change(member.nodeId, { status: 'DOWN', healthScore: 0, ...reasonFields(why), changedAtUnixMs });
    else this.change(member.nodeId, { marks: marksAfter(member, action, body?.keep) }, why);
    response.writeHead(200, { 'content-type': 'application/json' });
    const now = this.fleet.members.get(member.nodeId);
    response.end(JSON.stringify({ changed: true, index: this.index, term: 7, member: now }));
  }

  private watch(response: ServerResponse): void {
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.on('close', () => this.watchers.delete(response));
    const snapshot: WatchMessage = { kind: 'snapshot', status: statusOf(this.fleet, this.index) };
    response.write(`event: snapshot\nid: ${this.index}\ndata: ${JSON.stringify(snapshot)}\n\n`);
    this.watchers.add(response);
  }
}

function marksAfter({ marks }: MemberStatusView, action: string, keep: string | undefined): MemberStatusView['marks'] {
  if (action === 'uncordon') return marks.filter((mark) => mark === keep);
  return action === 'adopt' ? marks : [...marks, action === 'drain' ? 'draining' : 'cordoned'];
}
