/** The parts of the log records that one of several databases holds. One row, and only in a database with a name. */
import { Column, Entity, PrimaryColumn } from 'typeorm';

@Entity('log_holding')
export class LogHoldingEntity {
  @PrimaryColumn('boolean', { name: 'is_only_row' })
  isOnlyRow!: boolean;

  @Column('text')
  name!: string;

  @Column('uuid')
  id!: string;

  @Column('uuid')
  revision!: string;

  @Column('int', { array: true })
  complete!: number[];

  @Column('int', { array: true })
  filling!: number[];
}
