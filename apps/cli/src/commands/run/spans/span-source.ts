/** Counts the spans that the receiver takes in, and hands the results to the agent that stands for the program. */
import { type AgentOptions, type ProgramFacts, programs } from '@muster/agent';
import { isHarmlessWord } from '@muster/base';
import type { Span, Uncounted } from '@muster/contracts';
import { nameUncounted, WorkNames } from '@muster/counting';
import {
  type Connection,
  Coverage,
  type Now,
  type Sampling,
  SPAN_LIMITS,
  SpanCounter,
  type SpanSight,
} from '@muster/spans';
import type { ProgramOptions } from '../../../process-tree/wrapped-program.js';
import type { RunPlan } from '../plan.js';
import { searchCompiledTexts } from './compiled-texts.js';
import { SpanErrors } from './span-errors.js';

export interface SpanSourceOptions {
  /** Is null for a sidecar, which has not started its program. */
  readonly program: Pick<ProgramOptions, 'command' | 'cwd' | 'env'> | null;
  readonly checks?: RunPlan['checks'];
  readonly agent: Pick<RunPlan['agent'], 'errorMessages' | 'tags'>;
  readonly say: (line: string) => void;
  readonly now?: () => Now;
}

const LATE =
  `spans that arrive over ${SPAN_LIMITS.lateMs / 1000} s after their end are not counted. ` +
  'If that lasts, set OTEL_BSP_SCHEDULE_DELAY=1000';
const RELEASE_SETTING = /(?:^|,)\s*service\.version\s*=\s*([\w.+-]{1,64})\s*(?:,|$)/;
const LANGUAGES: Readonly<Record<string, string>> = { python: 'Python', java: 'Java', go: 'Go', node: 'Node' };

/** The default sampler obeys the callers. It stays, because another one would change what the called services record. */
function readSampling(env: ProgramOptions['env']): Sampling {
  const sampler = env['OTEL_TRACES_SAMPLER']?.trim().toLowerCase() || 'parentbased_always_on';
  const hasFullRatio = sampler.endsWith('traceidratio') && Number(env['OTEL_TRACES_SAMPLER_ARG']?.trim() || 1) === 1;
  if (!sampler.endsWith('always_on') && !hasFullRatio) return 'own';
  return sampler.startsWith('parentbased_') ? 'callers' : 'none';
}

function warnOf(uncounted: Uncounted): string {
  const advice =
    uncounted.kind === 'sampled'
      ? 'the counts may be thinned, and a failure may show late. To count all work, set OTEL_TRACES_SAMPLER=always_on, ' +
        'which also has the services that it calls record every trace. If only Muster uses its spans, set OTEL_PROPAGATORS=baggage instead'
      : "they are of an unknown kind, or cannot show a handler's errors";
  return `cannot see ${nameUncounted(uncounted)}: ${advice}`;
}

export class SpanSource {
  /** These options make an agent report what the spans show. */
  readonly agentOptions: Partial<AgentOptions>;
  private readonly sight: SpanSight;
  private readonly now: () => Now;
  private readonly warned = new Set<string>();
  private counter: SpanCounter;
  private hasAgent = false;

  constructor(private readonly options: SpanSourceOptions) {
    const { program, agent } = options;
    const settings = [program?.cwd, ...Object.values(program?.env ?? {})].filter((value) => value !== undefined);
    this.now = options.now ?? (() => ({ ms: performance.now(), unixMs: Date.now() }));
    // Errors and routes have separate searches, so that a storm of errors does not keep a new route from its name.
    const search = (): ((text: string) => boolean) => (program === null ? () => false : searchCompiledTexts(program));
    this.sight = {
      errors: new SpanErrors(agent.errorMessages !== false, settings, search()),
      names: new WorkNames(isHarmlessWord),
      isInProgram: search(),
      coverage: new Coverage(readSampling(program?.env ?? {})),
    };
    this.counter = new SpanCounter(this.sight, this.now().ms);
    // A version from the settings is known before the first span, so it also names a release that crashes at its start.
    const version = RELEASE_SETTING.exec(program?.env['OTEL_RESOURCE_ATTRIBUTES'] ?? '')?.[1];
    const tags = version === undefined ? undefined : { tags: { version, ...agent.tags } };
    this.agentOptions = { ...tags, ...programs.observedBy(() => this.beginReports()) };
  }

  take(spans: readonly Span[]): void {
    const [now, { coverage }] = [this.now(), this.sight];
    this.counter.add(spans, now);
    // The receiver itself says that it sheds spans.
    const warnings = [...coverage.listUncounted(now.ms).map(warnOf), ...(coverage.gaps.has('late') ? [LATE] : [])];
    for (const warning of warnings) {
      if (!this.warned.has(warning)) this.options.say(warning);
      this.warned.add(warning);
    }
  }

  /** Takes the connections of the program's port, which show the requests that end no span. */
  look(connections: readonly Connection[]): void {
    this.counter.look(connections, this.now().ms);
  }

  /** Notes that the receiver has dropped spans unread. */
  noteShed(): void {
    this.sight.coverage.noteLoss('shed', this.now().ms);
  }

  /** Says what the spans have shown so far, or returns null before the first span. */
  describe(): string | null {
    const { seen, runtime } = this.sight.coverage;
    if (seen.spans === 0) return null;
    const language = runtime === undefined ? '' : ` from ${LANGUAGES[runtime.name] ?? runtime.name}`;
    const kinds = (['requests', 'messages', 'calls'] as const).filter((kind) => seen[kind] > 0);
    const shown = kinds.length === 0 ? 'no request, message or call yet' : new Intl.ListFormat('en').format(kinds);
    return `spans arrive${language}, and show ${shown}`;
  }

  /** Returns the facts for one heartbeat. */
  takeFacts(): ProgramFacts {
    const { coverage } = this.sight;
    const nowMs = this.now().ms;
    const { runtime, release } = coverage;
    const [observes, uncounted] = [coverage.listEvidence(nowMs), coverage.listUncounted(nowMs)];
    return { ...this.counter.take(nowMs), observes, uncounted, runtime, release };
  }

  /** Each further agent stands for a restarted program, whose totals begin at zero. */
  private beginReports(): () => ProgramFacts {
    if (this.hasAgent) this.counter = new SpanCounter(this.sight, this.now().ms);
    this.hasAgent = true;
    return () => this.takeFacts();
  }
}
