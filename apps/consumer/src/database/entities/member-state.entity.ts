/** The latest state of each member, derived from the events. */
import type { MemberRecord, MemberStatus } from '@muster/contracts';
import { Column, Entity, PrimaryColumn } from 'typeorm';

@Entity('member_state')
export class MemberStateEntity {
  @PrimaryColumn('text', { name: 'node_id' })
  nodeId!: string;

  @Column('bigint')
  incarnation!: string;

  @Column('bigint')
  term!: string;

  @Column('bigint', { name: 'log_index' })
  logIndex!: string;

  /** Position among the changes of the same log entry. */
  @Column('int', { name: 'log_ordinal' })
  logOrdinal!: number;

  @Column('text')
  status!: MemberStatus;

  @Column('jsonb')
  member!: MemberRecord;
}
