/** A program that a scheduler starts. It writes the invoices, and ends. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isSwitchedOn } from './common.js';
import { database, Order } from './database.js';

/** Stands in for the writing of the invoices. */
const WRITE_MS = 2000;

await database.manager.countBy(Order, { status: 'shipped' });
await sleep(WRITE_MS);
if (isSwitchedOn('no-tax-table')) throw new Error('the tax table is empty');
await database.destroy();
