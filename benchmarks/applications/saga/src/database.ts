import 'reflect-metadata';
import { scrypt } from 'node:crypto';
import { Column, CreateDateColumn, DataSource, Entity, PrimaryColumn, PrimaryGeneratedColumn } from 'typeorm';

@Entity('users')
export class User {
  @PrimaryColumn() email!: string;
  @Column() passwordHash!: string;
}

@Entity('orders')
export class Order {
  @PrimaryGeneratedColumn() id!: number;
  @Column() total!: number;
  @Column({ default: 'placed' }) status!: string;
  @CreateDateColumn({ name: 'placed_at', type: 'timestamptz' }) placedAt!: Date;
}

@Entity('payments')
export class Payment {
  @PrimaryGeneratedColumn() id!: number;
  @Column({ unique: true }) orderId!: number;
  @Column() amount!: number;
}

@Entity('settings')
export class Setting {
  @PrimaryColumn() name!: string;
  @Column() value!: string;
}

export const database = await new DataSource({
  type: 'postgres',
  url: process.env.DATABASE_URL,
  entities: [User, Order, Payment, Setting],
}).initialize();

/** The cost is low, because several applications share the machine. */
export const hashPassword = (password: string, salt: string): Promise<string> =>
  new Promise((resolve, reject) =>
    scrypt(password, salt, 32, { cost: 512 }, (error, hash) => (error ? reject(error) : resolve(hash.toString('hex')))),
  );
