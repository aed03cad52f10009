/** Symptoms, and the links that explainers have made between them and to causes. */
import type { Calls } from '@muster/reports';
import { type CallsSymptom, only, type Symptom, type SymptomOf } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Breakdown } from './breakdown.js';
import type { Cause } from './cause.js';

/**
 * `same-work`: the agent saw the work fail on that call. `inferred`: the figures suggest it. `call`: one calls the other.
 * `named`: last words or a check name it. `topic`: they meet in a Kafka topic. `shared-place`: a host, zone or check.
 * `shared-step`: the calls fail in the lookup, or at one proxy. `upstream`: a server without an agent passes it on.
 * `added-time`: the time is spent there. `consequence`: it follows from the other. `own`: nothing else explains it.
 */
export type Basis =
  | 'same-work'
  | 'inferred'
  | 'call'
  | 'named'
  | 'topic'
  | 'shared-place'
  | 'shared-step'
  | 'upstream'
  | 'added-time'
  | 'consequence'
  | 'own';

export type Node = Symptom | Cause;

/** Says that `from` is there because of `to`. */
export interface Link {
  readonly from: Symptom;
  readonly to: Node;
  readonly basis: Basis;
  /** With `added-time`: where the time of the service goes, and where that of this route alone does. */
  readonly breakdown?: Breakdown;
  readonly alone?: Breakdown;
  readonly topic?: string;
}

/** What one member reports of the calls in a symptom. */
export interface MemberCalls {
  readonly symptom: CallsSymptom;
  readonly calls: Calls;
}

/** Adds links and causes. It changes and removes none, and most take only the symptoms that have no link yet. */
export type Explainer = (graph: Graph, context: Context) => void;

export const isCause = (node: Node): node is Cause => 'symptoms' in node;

function append<K, V>(map: Map<K, V[]>, key: K, value: V): void {
  if (map.get(key)?.push(value) === undefined) map.set(key, [value]);
}

export class Graph {
  readonly symptoms: Symptom[] = [];
  readonly links: Link[] = [];
  readonly causes: Cause[] = [];
  private readonly byKey = new Map<string, Symptom[]>();
  private readonly byNodeId = new Map<string, Symptom[]>();
  private readonly callsByNodeId = new Map<string, MemberCalls[]>();
  private readonly outgoing = new Map<Symptom, Link[]>();
  private readonly incoming = new Map<Node, Link[]>();

  constructor(symptoms: readonly Symptom[]) {
    for (const one of symptoms) this.add(one);
  }

  /** An explainer adds a symptom that shows only to those who look for it. It is never material. */
  add<T extends Symptom>(symptom: T): T {
    this.symptoms.push(symptom);
    append(this.byKey, symptom.key, symptom);
    if ('member' in symptom) append(this.byNodeId, symptom.member.nodeId, symptom);
    if (symptom.kind === 'calls')
      for (const calls of symptom.calls) append(this.callsByNodeId, calls.from.nodeId, { symptom, calls });
    return symptom;
  }

  link(from: Symptom, targets: readonly Node[], basis: Basis, more?: Omit<Link, 'from' | 'to' | 'basis'>): void {
    for (const to of targets) {
      const link = { from, to, basis, ...more };
      this.links.push(link);
      append(this.outgoing, from, link);
      append(this.incoming, to, link);
    }
  }

  /** Ends the chains of its symptoms. */
  blame(cause: Cause, basis: Basis): void {
    this.causes.push(cause);
    for (const one of cause.symptoms) this.link(one, [cause], basis);
  }

  on(key: string): readonly Symptom[] {
    return this.byKey.get(key) ?? [];
  }

  materialOn(key: string): Symptom[] {
    return this.on(key).filter(({ isMaterial }) => isMaterial);
  }

  ofMember(nodeId: string): readonly Symptom[] {
    return this.byNodeId.get(nodeId) ?? [];
  }

  callsOf(nodeId: string): readonly MemberCalls[] {
    return this.callsByNodeId.get(nodeId) ?? [];
  }

  from(symptom: Symptom): readonly Link[] {
    return this.outgoing.get(symptom) ?? [];
  }

  into(node: Node): readonly Link[] {
    return this.incoming.get(node) ?? [];
  }

  readonly isUnlinked = (symptom: Symptom): boolean => !this.outgoing.has(symptom);

  unlinked<K extends Symptom['kind']>(kind: K): SymptomOf<K>[] {
    return only(kind, this.symptoms).filter(this.isUnlinked);
  }

  /** The one walk: all links that lead to these nodes, the nearest first. */
  upstreamOf(nodes: readonly Node[]): Link[] {
    const links: Link[] = [];
    const queue = new Set(nodes);
    for (const node of queue)
      for (const link of this.into(node)) {
        links.push(link);
        queue.add(link.from);
      }
    return links;
  }

  /** The symptoms that lead to these nodes, the nearest first. */
  symptomsOf(nodes: readonly Node[]): Set<Symptom> {
    return new Set(this.upstreamOf(nodes).map(({ from }) => from));
  }
}
