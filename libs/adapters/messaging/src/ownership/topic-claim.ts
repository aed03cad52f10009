/** Marks the topics for the cluster of a coordinator, unless another cluster has them. */
import type { Logger } from '@muster/contracts';
import { RIGHTS_HINT } from '../kafka/kafka-errors.js';
import { OPEN, type Verdict } from '../shared/gate.js';
import type { KafkaMarks, Mark } from '../kafka/kafka-marks.js';
import type { OwnerMemory } from './owner-memory.js';
import { chooseMark, UNDECIDED } from './owner-rules.js';

/** Far less than the time after which Kafka forgets committed offsets. */
export const RENEW_EVERY_MS = 600_000;
/** A service that speaks Kafka's protocol may accept a mark and not keep it. */
const CLAIMS_MAX = 10;

export interface TopicClaimParts {
  readonly marks: Pick<KafkaMarks, 'read' | 'write'>;
  readonly memory: Pick<OwnerMemory, 'owner' | 'remember'>;
  /** The id of the group of coordinators. Null until the group is founded or joined. */
  readonly clusterId: () => string | null;
  readonly cluster: string;
  readonly configuredOwner: string | undefined;
  readonly logger: Logger;
}

export class TopicClaim {
  /** Null unless the mark on Kafka was last seen to be this cluster's. */
  owner: string | null = null;
  #writtenAtMs = -Infinity;
  #hasSeenOtherMark = false;
  #claims = 0;

  constructor(private readonly parts: TopicClaimParts) {}

  async judge(current: Verdict): Promise<Verdict | null> {
    const { marks, memory, cluster, configuredOwner } = this.parts;
    const clusterId = this.parts.clusterId();
    if (clusterId === null) return null;
    const found = await marks.read();
    if (found === 'hidden') return this.#goUnmarked(current);
    const wanted = chooseMark({ found, cluster, clusterId, configuredOwner, rememberedOwner: memory.owner });
    if ('state' in wanted) {
      this.owner = null;
      this.#hasSeenOtherMark = true;
      return wanted;
    }
    if (found === 'none') return this.#claim(wanted, current);
    const isCurrent = found.owner === wanted.owner && found.clusterId === clusterId && found.cluster === cluster;
    if (!isCurrent || performance.now() - this.#writtenAtMs > RENEW_EVERY_MS) await this.#write(wanted);
    this.owner = wanted.owner;
    memory.remember(wanted.owner);
    return OPEN;
  }

  /** Kafka has no conditional write, so a first claim counts only when the next reading still shows it. */
  async #claim(mark: Mark, current: Verdict): Promise<Verdict | null> {
    // A mark vanishes with Kafka's data. Its owner writes it again, and must not have to race for it.
    if (this.#hasSeenOtherMark && current.state === 'refused') return null;
    if (!(await this.#write(mark)) || ++this.#claims > CLAIMS_MAX) return this.#goUnmarked(current);
    return current.state === 'open' ? OPEN : UNDECIDED;
  }

  async #write(mark: Mark): Promise<boolean> {
    const isWritten = await this.parts.marks.write(mark);
    this.#writtenAtMs = performance.now();
    return isWritten;
  }

  #goUnmarked(current: Verdict): Verdict {
    if (current.state !== 'open')
      this.parts.logger.warn({}, `this coordinator cannot mark the Kafka topics as its cluster's. ${RIGHTS_HINT}`);
    return OPEN;
  }
}
