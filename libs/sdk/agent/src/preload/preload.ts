/**
 * Waits until a process shows that it is a service, by a port, a consumer or a schedule, and then makes it a member.
 * Until then it may be the run of a job, which never joins. The environment is read as late as possible, because dotenv and pm2 fill it after the preload has run.
 */
import cluster from 'node:cluster';
import { writeSync } from 'node:fs';
import { join } from 'node:path';
import { isatty } from 'node:tty';
import { messageOf, urlHost } from '@muster/base';
import type { Ending } from '@muster/contracts';
import { hostTowards } from '@muster/net';
import { requirePermissions } from '../engine/permissions.js';
import { foundLibraries, installEarlyHooks } from '../integrations/list.js';
import { disabledHooks, isEnabled, unknownHooksWarning } from '../hooks/disabled.js';
import { before, onChannel, safely, type Undo } from '../hooks/guards.js';
import { loadedFiles, whenLoaded } from '../hooks/libraries.js';
import { onProcess } from '../hooks/process-events.js';
import { onConsumer } from '../integrations/kafka-clients.js';
import { noteFatal, reportLastWords, sendFailedStart } from '../exits/last-words.js';
import { observeNest } from '../nest/without-module.js';
import { OWN_AGENTS } from '../identity/preloaded.js';
import { valueOf } from '../identity/variables.js';
import { onSubscription } from '../observe/subscriptions.js';
import { Readiness } from '../requests/readiness.js';
import { samplingNotice } from '../strain/sampling-guard.js';
import { agentOptionsOf } from './agent-options.js';
import { EarlyCalls } from './early-calls.js';
import { chosenOf, type Endpoint, hostOf, listensAt } from './endpoints.js';
import { Member } from './member.js';
import { OwnRun, type Signs } from './own-run.js';
import type { Program } from './program.js';
import { observeServers, observeUnopenedServers } from './servers.js';
import { PARENT_VARIABLE, parentMark, serviceOf, type Settings, settingsOf } from './settings.js';
import { prepareSignals } from './signals.js';
import { askPreload, type PreloadStatus, serveStatus } from './status.js';
import { summaryOf } from './summary.js';

/** A program with a consumer, or with a port that is not HTTP, gets this long to listen for HTTP before it joins. */
const HTTP_MS_MAX = 1000;
/** A program with an unopened server gets this much longer. A hybrid NestJS application may never open its server. */
const SERVER_MS_MAX = 4000;
/** A process that has not joined after this long may be a job's run. A shorter run is reported only at its end. */
const RUN_AFTER_MS = 1000;
/** A child waits only this long for its parent's status, because a parent that waits synchronously cannot answer. */
const PARENT_MS_MAX = 200;
const CHILD = 'the process that started it stands for it: give it another MUSTER_SERVICE to make it a member';
const PRIMARY = 'it is the primary of node:cluster, whose workers are the members';
const OWN_AGENT = 'the application has an agent of its own, whose options apply';

const variable = (name: string): string | undefined => valueOf(process.env, name);

/**
 * True if a person started the program in a terminal. A container may have a terminal too, but then its program is the
 * first process, or a child of the first process.
 */
const isRunByHand = (): boolean => isatty(0) && process.pid !== 1 && process.ppid !== 1;

export class Preload {
  private state: PreloadStatus['state'] = 'waiting';
  private text = 'it has not opened a TCP port, run a consumer or scheduled a job yet';
  private readonly printed = new Set<PreloadStatus['state']>();
  private readonly undo: Undo[] = [];
  private earlyCalls: EarlyCalls | undefined;
  private endpoints: Endpoint[] = [];
  private endpoint: Endpoint | undefined;
  private isRun = false;
  private unopenedCount = 0;
  /** True if the start line has said that the member has no port, so that the line is printed again with an address. */
  private isAddressOwed = false;
  private knownSettings: Settings | undefined;
  private member: Member | undefined;
  private ownHost: string | undefined;
  private readonly seen = { service: false, port: false, nest: false, consumer: false };
  private readonly run: OwnRun;

  constructor(private readonly program: Program) {
    this.run = new OwnRun(program, () => this.readSigns());
  }

  start(): void {
    const { program } = this;
    // A failure is ignored, because Node's permission model may forbid the status socket.
    safely(() => serveStatus(() => ({ state: this.state, text: this.text, service: serviceOf(process.env, program) })));
    // Readiness is installed first, because a pod that cannot join must become ready all the same.
    if ((variable('MUSTER_READINESS') ?? 'false') !== 'false') Readiness.install();
    if (this.isForbidden()) return;
    if (process.env[PARENT_VARIABLE] === parentMark(process.env)) return this.giveWay(CHILD);
    // Signals are prepared before the other hooks, which would otherwise add listeners to the process.
    if (isEnabled('signals')) prepareSignals();
    installEarlyHooks();
    // This hook comes before the hook that reports a crash, so that a member that exits in order has left by then.
    onProcess('exit', (code) => this.member?.exiting(Number(code)));
    this.earlyCalls = new EarlyCalls(() => variable('MUSTER_ERROR_MESSAGES') !== 'false');
    this.undo.push(
      () => void this.earlyCalls?.handOver(),
      () => this.run.withdraw(),
      ...this.run.observeStops(),
      reportLastWords({
        get hasMessages() {
          return variable('MUSTER_ERROR_MESSAGES') !== 'false';
        },
        report: (ending) => this.reportEarlyExit(ending),
      }),
      observeServers(
        () => this.onListenAttempt(),
        (endpoint) => this.attempt(() => this.onListening(endpoint)),
      ),
      ...observeUnopenedServers((by) => (this.unopenedCount += by)),
      // The step waits for a microtask, because an imported file may subscribe before the main file has run dotenv.
      onSubscription(() => this.state === 'waiting' && queueMicrotask(() => this.attempt(() => this.onSubscribed()))),
      onConsumer((consumer) => this.attempt(() => this.onConsumerCreated(consumer))),
      onChannel(OWN_AGENTS, () => this.giveWay(OWN_AGENT)),
      before(cluster, 'fork', () => this.run.declared ?? this.giveWay(PRIMARY)),
    );
    this.observeLibraries();
    if (variable('MUSTER_JOIN') === 'start' && program.kind === 'application') this.joinIn(HTTP_MS_MAX);
    // A declared run reports at once, because it may block its event loop until it is killed.
    if (this.isDeclaredRun()) safely(() => this.run.begin());
    setTimeout(() => safely(() => this.beginRun()), RUN_AFTER_MS).unref();
  }

  /** True for the run of a declared job. It never joins, even if it listens or consumes, nor do its child processes. */
  private isDeclaredRun(): boolean {
    const { declared } = this.run;
    if (declared === undefined || this.state !== 'waiting') return this.isRun;
    this.markChildren();
    this.note('passive', `it is a run of the job ${declared.job}`);
    return (this.isRun = true);
  }

  /** Begins to report a run. The settings are checked again, because dotenv may have set them since the start. */
  private beginRun(): void {
    if (this.isDeclaredRun() || !this.isForbidden()) this.run.begin();
  }

  private readSigns(): Signs {
    const { seen, program, state } = this;
    if (seen.port || seen.consumer || state !== 'waiting' || isRunByHand()) return 'none';
    if (seen.service || program.isEntry) return 'server';
    return this.isService() ? 'named' : 'script';
  }

  private get settings(): Settings {
    return (this.knownSettings ??= settingsOf(process.env, this.program));
  }

  private observeLibraries(): void {
    const { kind, file, folder } = this.program;
    const onFramework = (): void => {
      this.seen.service = true;
      // Only an application marks its children, because a runner may load the framework and then start the application.
      if (kind === 'application') this.markChildren();
    };
    for (const frameworkFile of ['express/lib/express.js', 'fastify/fastify.js', 'koa/lib/application.js'])
      whenLoaded(frameworkFile, onFramework);
    if (!isEnabled('nestjs')) return;
    observeNest({
      from: kind === 'application' ? file : join(folder, 'package.json'),
      onFatal: noteFatal,
      onLoaded: () => {
        this.seen.nest = true;
        onFramework();
      },
      count: () => {
        if (this.state === 'waiting') this.attempt(() => this.join());
        return this.member?.agent;
      },
    });
  }

  private onListenAttempt(): void {
    this.seen.service = this.seen.port = true;
    if (!this.isRun) this.run.withdraw();
  }

  private onListening(endpoint: Endpoint): void {
    this.endpoints = [...this.endpoints.filter(({ isOpen }) => isOpen), endpoint];
    const { listenPort } = this.settings;
    this.endpoint = chosenOf(this.endpoints, { required: listenPort, likely: Number(variable('PORT')) });
    const { endpoint: chosen } = this;
    if (this.state === 'joined' && this.member !== undefined) this.onJoined(this.member.agent.nodeId);
    // The port must still be open at the join, because programs open and close a port to see whether it is free.
    if (chosen !== undefined) this.joinIn(chosen.scheme === 'tcp' ? HTTP_MS_MAX : 0, () => chosen.isOpen);
    else if (this.state === 'waiting')
      this.text = `it listens on port ${endpoint.port}, which MUSTER_LISTEN_PORT does not name`;
  }

  /**
   * Creates the agent as soon as a consumer is created, because the agent must exist to wrap the consumer's handlers.
   */
  private onConsumerCreated(consumer: object): void {
    this.seen.consumer = true;
    this.makeMember();
    for (const method of ['run', 'consume']) before(consumer, method, () => this.onSubscribed());
  }

  /** The first message may come at once, so the agent is made before the process joins. */
  private onSubscribed(): void {
    this.seen.consumer = true;
    this.makeMember();
    this.joinIn(HTTP_MS_MAX, () => this.unopenedCount === 0);
    this.joinIn(HTTP_MS_MAX + SERVER_MS_MAX);
  }

  private joinIn(delayMs: number, isDue = (): boolean => true): void {
    if (this.state === 'waiting') setTimeout(() => isDue() && this.attempt(() => this.join()), delayMs).unref();
  }

  private async join(): Promise<void> {
    if (this.state !== 'waiting') return;
    this.run.withdraw();
    const { host, seeds, service } = this.settings;
    requirePermissions();
    this.note('joining', 'it is connecting to the cluster');
    this.markChildren();
    this.ownHost = host ?? (await hostTowards(seeds.urls));
    // The parent is asked too, because a child that was started before its parent listened has no mark in its
    // environment.
    const parent = await askPreload(process.ppid, PARENT_MS_MAX);
    if (typeof parent === 'object' && parent.service === service && !['waiting', 'passive'].includes(parent.state))
      this.giveWay(CHILD);
    await this.makeMember()?.start(this.ownHost, this.endpoint?.isOpen !== true && this.unopenedCount === 0);
  }

  private makeMember(): Member | undefined {
    if (this.state === 'passive') return undefined;
    this.run.withdraw();
    return (this.member ??= new Member({
      settings: this.settings,
      calls: this.earlyCalls?.handOver(),
      httpUrl: () => (this.endpoint?.scheme === 'tcp' ? undefined : this.url(this.endpoint)),
      rpcUrl: () => this.url(this.rpcEndpoint()),
      holdsPort: this.holdsPort(),
      onJoined: (nodeId) => this.onJoined(nodeId),
      onFault: (reason) => this.print('failing', `${this.settings.service} cannot join, and keeps trying: ${reason}`),
    }));
  }

  /** With a host from the settings, that is known only of the ports that are open already. */
  private holdsPort(): boolean {
    const { host, advertisePort } = this.settings;
    const announced = [this.endpoint, this.rpcEndpoint()].filter((endpoint) => endpoint !== undefined);
    const isAtHost = host === undefined || (announced.length > 0 && announced.every((it) => listensAt(it, host)));
    return advertisePort === undefined && isAtHost;
  }

  /** The start line is printed once more when a member gets its first port. */
  private onJoined(nodeId: string): void {
    if (this.isAddressOwed && this.endpoint !== undefined) this.printed.delete('joined');
    this.isAddressOwed = this.endpoint === undefined;
    this.print('joined', this.summary(nodeId));
  }

  /** Returns the port for messages by TCP. A hybrid NestJS application has such a port beside its port for HTTP. */
  private rpcEndpoint(): Endpoint | undefined {
    if (this.endpoint?.scheme === 'tcp') return this.endpoint;
    if (!this.seen.nest || this.settings.listenPort !== undefined) return undefined;
    return this.endpoints.find(({ scheme, isOpen }) => scheme === 'tcp' && isOpen);
  }

  private url(endpoint: Endpoint | undefined): string | undefined {
    const { ownHost } = this;
    if (endpoint === undefined || ownHost === undefined) return undefined;
    const { host = hostOf(endpoint, ownHost), advertisePort = endpoint.port } = this.settings;
    return `${endpoint.scheme}://${urlHost(host)}:${endpoint === this.endpoint ? advertisePort : endpoint.port}`;
  }

  private summary(nodeId: string): string {
    return summaryOf({
      nodeId,
      service: this.settings.service,
      version: this.settings.tags['version'],
      url: this.url(this.endpoint),
      ownHost: this.ownHost ?? '',
      files: loadedFiles(),
      ...foundLibraries(),
      disabled: disabledHooks(),
      sampling: samplingNotice(),
      warning: unknownHooksWarning(),
      via: this.member?.via,
      mixture: this.member?.mixture,
      hasNest: this.seen.nest,
      hasConsumer: this.seen.consumer,
      sharesPort: cluster.isWorker && this.endpoint !== undefined,
    });
  }

  /** Reports an exit before the join. A failing script is reported as a failed run, and not as a failing service. */
  private reportEarlyExit(ending: Ending): void {
    if (this.state === 'failing') return;
    // Unanswered calls are checked, because a program may log that it cannot connect, and then exit with any code.
    const failure = ending.cause === 'exit' ? this.earlyCalls?.unanswered() : undefined;
    if (this.isDeclaredRun()) return this.endRun(ending, failure);
    if (this.isForbidden() || this.run.end(ending, failure)) return;
    if (this.isService()) sendFailedStart(agentOptionsOf(this.settings), { ...ending, ...failure });
  }

  private endRun(ending: Ending, failure: Partial<Ending> | undefined): void {
    try {
      this.run.end(ending, failure);
    } catch (error) {
      writeSync(2, `muster: this run is not reported: ${messageOf(error)}\n`);
    }
  }

  /**
   * True if the process is a service. A worker may crash before it shows that, so `MUSTER_SERVICE` counts as evidence,
   * except for a script that is run by hand in the worker's shell and only inherits the variable.
   */
  private isService(): boolean {
    const { seen, program } = this;
    const isNamed = variable('MUSTER_SERVICE') !== undefined || variable('MUSTER_JOIN') === 'start';
    return seen.service || program.isEntry || (isNamed && program.kind === 'application' && !isRunByHand());
  }

  private markChildren(): void {
    if (this.state !== 'passive') process.env[PARENT_VARIABLE] = parentMark(process.env);
  }

  private isForbidden(): boolean {
    if (variable('MUSTER_JOIN') === 'never') this.giveWay('MUSTER_JOIN is never');
    return this.state === 'passive';
  }

  private giveWay(reason: string): void {
    if (reason === OWN_AGENT) this.markChildren();
    if (reason === PRIMARY) delete process.env[PARENT_VARIABLE];
    this.note('passive', reason);
    this.isRun = false;
    this.member?.leave();
    this.member = undefined;
    for (const undo of this.undo.splice(0).reverse()) undo();
  }

  /** Runs a step of joining. A fault of the agent or of its settings is printed, and never reaches the application. */
  private attempt(step: () => unknown): void {
    if (this.isDeclaredRun() || this.isForbidden()) return;
    new Promise((resolve) => resolve(step())).catch((error: unknown) =>
      this.print('failing', `not joining: ${messageOf(error)}`),
    );
  }

  private note(state: PreloadStatus['state'], text: string): void {
    this.state = state;
    this.text = text.replaceAll(/\s+/g, ' ');
  }

  /** Prints only the first fault and the first join. It uses no stream, which would raise a closed pipe as an error. */
  private print(state: 'joined' | 'failing', text: string): void {
    if (this.state === 'passive') return;
    this.note(state, text);
    if (!this.printed.has(state) && !this.printed.has('joined')) safely(() => writeSync(2, `muster: ${this.text}\n`));
    this.printed.add(state);
  }
}
