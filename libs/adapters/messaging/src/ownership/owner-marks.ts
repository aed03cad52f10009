/** Both marks that may name the owner of the topics: that of coordinators, and that of a cluster without any. */
import type { KafkaLink } from '../kafka/kafka-link.js';
import { type FoundMark, KafkaMarks } from '../kafka/kafka-marks.js';

export class OwnerMarks {
  readonly ofCoordinators: KafkaMarks;
  readonly ofProducers: KafkaMarks;

  constructor(link: KafkaLink) {
    this.ofCoordinators = new KafkaMarks(link, 'coordinators');
    this.ofProducers = new KafkaMarks(link, 'producers');
  }

  /** The mark of coordinators takes precedence. ACLs that allow only that one are enough for a cluster that has them. */
  async read(): Promise<FoundMark> {
    const found = await this.ofCoordinators.read();
    if (found !== 'none') {
      this.ofProducers.close();
      return found;
    }
    const other = await this.ofProducers.read();
    return other === 'hidden' ? 'none' : other;
  }

  close(): void {
    this.ofCoordinators.close();
    this.ofProducers.close();
  }
}
