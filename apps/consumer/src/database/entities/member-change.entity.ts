/** A change of a member, which a trigger derives from its event. `history-sql.ts` reads the other columns. */
import { Column, Entity, PrimaryColumn } from 'typeorm';

@Entity('member_change')
export class MemberChangeEntity {
  @PrimaryColumn('text', { name: 'node_id' })
  nodeId!: string;

  @PrimaryColumn('text')
  source!: string;

  @PrimaryColumn('bigint')
  incarnation!: string;

  @PrimaryColumn('bigint', { name: 'log_index' })
  logIndex!: string;

  /** Position among the changes of the same log entry. */
  @PrimaryColumn('int', { name: 'log_ordinal' })
  logOrdinal!: number;

  @Column('text')
  service!: string;
}
