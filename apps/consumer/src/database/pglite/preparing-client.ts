/**
 * A connection that prepares frequent statements, because parsing and planning are most of their cost in the embedded
 * database. Servers get no prepared statements: a pooler may not support them.
 */
import pg from 'pg';
import { FREQUENT } from '../open-database.js';

/** The engine has one session, so the statements of a connection outlive it, and names must not repeat. */
let preparedCount = 0;

export class PreparingClient extends pg.Client {
  constructor(config?: pg.ClientConfig) {
    super(config);
    const names = new Map<string, string>();
    const query = this.query.bind(this) as (...given: unknown[]) => never;
    this.query = (text: unknown, ...rest: unknown[]) => {
      if (typeof text !== 'string' || !text.startsWith(FREQUENT)) return query(text, ...rest);
      if (!names.has(text)) names.set(text, `frequent_${++preparedCount}`);
      return query({ name: names.get(text), text }, ...rest);
    };
  }
}
