/** A term of a group of coordinators, and the time in it for which the history is known to be complete. */
import { Column, Entity, PrimaryColumn } from 'typeorm';

@Entity('history_term')
export class HistoryTermEntity {
  /** The `source` of the events. */
  @PrimaryColumn('text')
  source!: string;

  @PrimaryColumn('bigint')
  term!: string;

  @Column('timestamptz', { name: 'first_seen' })
  firstSeen!: Date;

  @Column('timestamptz', { name: 'last_seen' })
  lastSeen!: Date;
}
