/** What a coordinator tells its services about Kafka, so that they use no topics of another cluster. */

export const KAFKA_USE_PATH = '/cluster/kafka';

export interface KafkaUse {
  /** `open`: it uses the topics. `refused`: they belong to another cluster. `unused`: its bus is not Kafka. */
  readonly state: 'open' | 'undecided' | 'refused' | 'unused';
  /** The id under which the cluster owns the topics; null while it does not. */
  readonly owner: string | null;
  /** `kafka.prefix`. */
  readonly prefix: string;
}
