/** Prometheus metrics for the observer's findings and their outcomes. */
import { PROBE_RESULTS } from '@muster/contracts';
import { type Note, WITHHELD_CAUSES } from '@muster/evidence';
import { type Change, FAILURE_CLASSES, type SingleCommand } from '@muster/membership';
import { Counter, Histogram, type Registry } from 'prom-client';

/** The commands that the observer proposes. */
const PROPOSED: readonly SingleCommand['kind'][] = [
  'join',
  'describe',
  'admit',
  'grade',
  'mark',
  'suspect',
  'clear',
  'down',
  'leave',
  'left',
  'reap',
  'brake',
  'release',
];

export class DetectionMetrics {
  private readonly failures: Counter<'class'>;
  private readonly detectionSeconds: Histogram<'class'>;
  private readonly suspicions: Counter<'class'>;
  private readonly doubled: Counter;
  private readonly withheld: Counter<'reason'>;
  private readonly probes: Counter<'by' | 'result'>;
  private readonly unobservedSeconds: Counter<'what'>;
  private readonly rejected: Counter<'command'>;

  constructor(registry: Registry) {
    const registers = [registry];
    this.failures = new Counter({
      name: 'cluster_failures_detected_total',
      help: 'Members found to have failed, by class of evidence.',
      labelNames: ['class'],
      registers,
    });
    this.detectionSeconds = new Histogram({
      name: 'cluster_detection_seconds',
      help: 'Time from the last sign of life of a member to its DOWN being committed.',
      labelNames: ['class'],
      buckets: [0.05, 0.1, 0.25, 0.5, 0.75, 1, 1.5, 2, 3, 4, 5, 7.5, 10, 12.5, 15, 20, 30],
      registers,
    });
    this.suspicions = new Counter({
      name: 'cluster_suspicions_total',
      help: 'Members that became SUSPECT, by class of evidence.',
      labelNames: ['class'],
      registers,
    });
    this.doubled = new Counter({
      name: 'cluster_node_ids_doubled_total',
      help: 'Times that two live processes were seen under one node id; while it lasts, once in 10 minutes.',
      registers,
    });
    this.withheld = new Counter({
      name: 'cluster_verdicts_withheld_total',
      help: 'Verdicts that were withheld despite evidence, by reason.',
      labelNames: ['reason'],
      registers,
    });
    this.probes = new Counter({
      name: 'coordinator_probes_total',
      help: 'Probes of members, by prober (this coordinator or a witness) and result.',
      labelNames: ['by', 'result'],
      registers,
    });
    this.unobservedSeconds = new Counter({
      name: 'coordinator_unobserved_seconds_total',
      help: 'Time that did not count as silence: this coordinator did not run, or nothing came through a partition (each counts by itself).',
      labelNames: ['what'],
      registers,
    });
    this.rejected = new Counter({
      name: 'coordinator_proposals_rejected_total',
      help: 'Proposals that were refused when they were applied, because something newer was known.',
      labelNames: ['command'],
      registers,
    });
    this.startAtZero();
  }

  private startAtZero(): void {
    for (const failure of [...FAILURE_CLASSES, 'replaced']) this.failures.inc({ class: failure }, 0);
    for (const reason of WITHHELD_CAUSES) this.withheld.inc({ reason }, 0);
    for (const suspicion of ['stalled', 'unreachable']) this.suspicions.inc({ class: suspicion }, 0);
    for (const what of ['loop', 'partition']) this.unobservedSeconds.inc({ what }, 0);
    for (const by of ['coordinator', 'member'])
      for (const result of [...PROBE_RESULTS, 'no-opinion']) this.probes.inc({ by, result }, 0);
    for (const command of PROPOSED) this.rejected.inc({ command }, 0);
  }

  noted(note: Note): void {
    switch (note.kind) {
      case 'verdict':
        if (note.status === 'SUSPECT') return this.suspicions.inc({ class: note.class });
        this.failures.inc({ class: note.class });
        return this.detectionSeconds.observe({ class: note.class }, (note.silenceMs + note.commitMs) / 1000);
      case 'replaced':
        // A new incarnation shows that the old process is gone.
        return this.failures.inc({ class: 'replaced' });
      case 'doubled':
        return this.doubled.inc();
      case 'withheld':
        return this.withheld.inc({ reason: note.cause });
      case 'unobserved':
        return this.unobservedSeconds.inc(
          { what: note.partition === null ? 'loop' : 'partition' },
          note.unobservedMs / 1000,
        );
      case 'probed':
        return this.probes.inc({ by: note.isOwn ? 'coordinator' : 'member', result: note.result ?? 'no-opinion' });
      case 'rejected':
        return this.rejected.inc({ command: note.command });
    }
  }

  /** Counts evictions, which come from operators and not from the observer. */
  changed(changes: readonly Change[]): void {
    for (const change of changes)
      if (change.kind === 'transition' && change.failure === 'evicted') this.failures.inc({ class: 'evicted' });
  }
}
