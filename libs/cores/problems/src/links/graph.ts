/** Holds the symptoms of one evaluation, and the links that explainers make from symptoms to symptoms and to causes. */
import type { Calls } from '@muster/reports';
import { type CallsSymptom, filterByKind, type Selector, type Symptom, type SymptomOf } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Breakdown } from './breakdown.js';
import type { Cause } from './cause.js';

/**
 * The basis of a link names the evidence for that link.
 * - `same-work`: the agent saw the work fail on that call.
 * - `inferred`: only the figures suggest the link.
 * - `call`: one side calls the other side.
 * - `caller`: the process that waits is itself the reason for the wait.
 * - `named`: the error of a crash or of a health check names the other side.
 * - `topic`: both sides use the same Kafka topic.
 * - `shared-place`: the members share a host, a zone or a health check.
 * - `shared-step`: the calls fail in the DNS lookup, or at the same proxy.
 * - `upstream`: a server without an agent passes the failure on.
 * - `added-time`: the slow work spends its added time there.
 * - `consequence`: the symptom is a side effect of the other symptom.
 * - `own`: nothing else explains the symptom.
 */
export type Basis =
  | 'same-work'
  | 'inferred'
  | 'call'
  | 'caller'
  | 'named'
  | 'topic'
  | 'shared-place'
  | 'shared-step'
  | 'upstream'
  | 'added-time'
  | 'consequence'
  | 'own';

export type Node = Symptom | Cause;

/** A link says that the symptom `from` exists because of the symptom or cause `to`. */
export interface Link {
  readonly from: Symptom;
  readonly to: Node;
  readonly basis: Basis;
  /** On an `added-time` link, this field says where the slow routes of the service together spend their added time. */
  readonly breakdown?: Breakdown;
  /** On an `added-time` link, this field says where the symptom's single route spends its added time. */
  readonly alone?: Breakdown;
  readonly topic?: string;
}

/** Pairs the call report of one member with the symptom that the report is part of. */
export interface MemberCalls {
  readonly symptom: CallsSymptom;
  readonly calls: Calls;
}

/**
 * An explainer adds links and causes to the graph, and never removes any. Most explainers take only unlinked symptoms.
 */
export type Explainer = (graph: Graph, context: Context) => void;

/** A phase is a list of related explainers, which run in the order of the list. */
export type Phase = readonly Explainer[];

export const isCause = (node: Node): node is Cause => 'symptoms' in node;

function append<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

export class Graph {
  readonly symptoms: Symptom[] = [];
  readonly links: Link[] = [];
  readonly causes: Cause[] = [];
  private readonly symptomsByKey = new Map<string, Symptom[]>();
  private readonly symptomsByNodeId = new Map<string, Symptom[]>();
  private readonly callsByNodeId = new Map<string, MemberCalls[]>();
  private readonly outgoing = new Map<Symptom, Link[]>();
  private readonly incoming = new Map<Node, Link[]>();

  constructor(symptoms: readonly Symptom[]) {
    for (const symptom of symptoms) this.add(symptom);
  }

  /**
   * Adds a symptom to the graph. An explainer may add a symptom that it discovers, but never one that is serious enough
   * for a problem by itself.
   */
  add<T extends Symptom>(symptom: T): T {
    this.symptoms.push(symptom);
    append(this.symptomsByKey, symptom.key, symptom);
    if ('member' in symptom) append(this.symptomsByNodeId, symptom.member.nodeId, symptom);
    if (symptom.kind === 'calls')
      for (const calls of symptom.calls) append(this.callsByNodeId, calls.from.nodeId, { symptom, calls });
    return symptom;
  }

  /** Links a symptom to each of the targets. With an empty list of targets, the symptom stays unlinked. */
  link(from: Symptom, targets: readonly Node[], basis: Basis, details?: Omit<Link, 'from' | 'to' | 'basis'>): void {
    for (const to of targets) {
      const link = { from, to, basis, ...details };
      this.links.push(link);
      append(this.outgoing, from, link);
      append(this.incoming, to, link);
    }
  }

  /** Adds a cause to the graph, and links each symptom of the cause to the cause. */
  blame(cause: Cause, basis: Basis): void {
    this.causes.push(cause);
    for (const symptom of cause.symptoms) this.link(symptom, [cause], basis);
  }

  /** Returns the symptoms of the service, dependency or group that has the given key. */
  listSymptomsAt(key: string): readonly Symptom[] {
    return this.symptomsByKey.get(key) ?? [];
  }

  listMaterialAt(key: string): Symptom[] {
    return this.listSymptomsAt(key).filter(({ isMaterial }) => isMaterial);
  }

  listMemberSymptoms(nodeId: string): readonly Symptom[] {
    return this.symptomsByNodeId.get(nodeId) ?? [];
  }

  /** Returns the reports of a member's calls that fail or wait. */
  listMemberCalls(nodeId: string): readonly MemberCalls[] {
    return this.callsByNodeId.get(nodeId) ?? [];
  }

  listLinksFrom(symptom: Symptom): readonly Link[] {
    return this.outgoing.get(symptom) ?? [];
  }

  listLinksInto(node: Node): readonly Link[] {
    return this.incoming.get(node) ?? [];
  }

  /** Returns the symptoms that have a direct link to the node. */
  listDirectEffects(node: Node): Symptom[] {
    return this.listLinksInto(node).map(({ from }) => from);
  }

  /** True if no link starts at the symptom, which means that nothing explains the symptom yet. */
  readonly isUnlinked = (symptom: Symptom): boolean => !this.outgoing.has(symptom);

  listUnlinked<K extends Selector>(kind: K): SymptomOf<K>[] {
    return filterByKind(kind, this.symptoms).filter(this.isUnlinked);
  }

  /**
   * Returns all links that lead to the given nodes, directly or through other symptoms, with the nearest links first.
   */
  collectLinksTo(nodes: readonly Node[]): Link[] {
    const links: Link[] = [];
    const queue = new Set(nodes);
    for (const node of queue)
      for (const link of this.listLinksInto(node)) {
        links.push(link);
        queue.add(link.from);
      }
    return links;
  }

  /** Returns all symptoms that the given nodes explain, directly or indirectly, with the nearest symptoms first. */
  collectExplained(nodes: readonly Node[]): Set<Symptom> {
    return new Set(this.collectLinksTo(nodes).map(({ from }) => from));
  }
}
