/** Connects the receiver of `muster run --spans` to the counting of spans. Only that flag loads this folder. */
import { setFlagsFromString } from 'node:v8';
import { messageOf, systemTimers } from '@muster/base';
import { Forwarder, OtlpReceiver } from '@muster/otlp';
import { CliError, EXIT } from '../../../exit-codes.js';
import type { ProgramOptions } from '../../../process-tree/wrapped-program.js';
import type { RunPlan } from '../plan.js';
import { formerBackends } from './backend.js';
import { watchPort } from './port-watch.js';
import { exportingTo, findObstacle } from './program-variables.js';
import { SpanNotices } from './span-notices.js';
import { SpanSource } from './span-source.js';

export interface SpanIntakeOptions {
  readonly plan: RunPlan;
  /** A sidecar has an empty command, and its own directory and environment. */
  readonly program: Pick<ProgramOptions, 'command' | 'cwd' | 'env'>;
  /** 0 stands for any free port. */
  readonly port: number;
  readonly say: (line: string) => void;
}

export interface SpanIntake {
  /** The program's environment, with the variables that make it export to the receiver. */
  readonly env: ProgramOptions['env'];
  /** The plan, with an agent that reports what the spans show. */
  readonly plan: RunPlan;
  /** Call this when the program has ended, since it exports its last spans as it ends. */
  close(): Promise<void>;
}

export async function openSpanIntake({ plan, program, port, say }: SpanIntakeOptions): Promise<SpanIntake> {
  keepHeapSmall();
  const isSidecar = program.command.length === 0;
  const source = new SpanSource({ program: isSidecar ? null : program, checks: plan.checks, agent: plan.agent, say });
  const notices = new SpanNotices({
    say,
    timers: systemTimers,
    describe: () => source.describe(),
    advice: () => (isSidecar ? sidecarAdvice(port) : wrapperAdvice(program.env)),
  });
  const { backends, complaints } = formerBackends(program.env, program.cwd, port);
  for (const complaint of complaints) say(complaint);
  const forwarder = new Forwarder({ backends, say, env: program.env });
  const receiver = await OtlpReceiver.listen({
    port,
    onExport: (sent) => forwarder.forward(sent),
    onSpans: (spans) => {
      notices.noteSpans();
      source.take(spans);
    },
    onRefusal: (kind, signal) => {
      notices.noteRefusal(kind);
      if (signal === 'traces') source.noteShed();
    },
    onError: (error) => notices.noteError(error),
  }).catch((error: unknown) => {
    notices.stop();
    throw new CliError(EXIT.failed, `spans cannot be received: ${messageOf(error)}: give another --spans-port`);
  });
  if (isSidecar) say(`spans are received at ${receiver.url}, by HTTP and gRPC`);
  const endWatch =
    plan.listensAt &&
    watchPort(
      plan.listensAt,
      (connections) => source.look(connections),
      (error) => notices.noteError(error),
    );
  return {
    env: exportingTo(receiver.url, plan.agent.service, program.env),
    plan: { ...plan, agent: { ...plan.agent, ...source.agentOptions } },
    close: async () => {
      notices.stop();
      endWatch?.();
      receiver.close();
      await forwarder.close();
    },
  };
}

/**
 * Spans are all garbage within a second, and on a large machine V8 would answer that with over 100 MiB more heap. The
 * wrapper shares its program's memory limit, so it collects more often instead.
 */
function keepHeapSmall(): void {
  setFlagsFromString('--optimize-for-size');
}

const INSTRUMENTED = 'has had work, and runs under OpenTelemetry with an OTLP exporter';

const sidecarAdvice = (port: number): string =>
  `check that the program ${INSTRUMENTED}, and that it has OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:${port}`;

function wrapperAdvice(env: ProgramOptions['env']): string {
  const obstacle = findObstacle(env);
  if (obstacle !== null) return `${obstacle} keeps the program from exporting them by OTLP`;
  return `check that the program ${INSTRUMENTED}, that OTEL_EXPORTER_OTLP_PROTOCOL names the installed one (grpc or http/protobuf), and that its code sets no endpoint of its own`;
}
