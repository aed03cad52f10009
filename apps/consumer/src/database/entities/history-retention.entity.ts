/** How long the history is kept. One row. */
import { Column, Entity, PrimaryColumn } from 'typeorm';

@Entity('history_retention')
export class HistoryRetentionEntity {
  @PrimaryColumn('boolean', { name: 'is_only_row' })
  isOnlyRow!: boolean;

  /** What happened earlier may have been deleted. */
  @Column('timestamptz', { name: 'kept_from' })
  keptFrom!: Date;
}
