/** Records that are deleted before a group has read them are always reported. */
import { randomUUID } from 'node:crypto';
import { type RecordBatch, RetryLater } from '@muster/contracts';
import { eventually, until } from '@muster/testing';
import { Registry } from 'prom-client';
import { type BusWorld, range } from './bus-world.js';

export function lossContract(world: BusWorld): void {
  const { connect, topic, collect, publish } = world;

  /** A topic of one partition that keeps nothing for long. */
  const fleeting = (): Promise<string> => topic(1, { retentionMs: 1 });
  const untilGone = async (name: string): Promise<void> => {
    await world.forget(name);
    await until('the records are gone', async () => {
      const reader = await collect(world.bus, { topics: [name] });
      const lag = reader.lag();
      await reader.close();
      return lag === 0;
    });
  };
  const lostOf = async (metrics: Registry): Promise<number> => {
    const { values } = (await metrics.getSingleMetric('messaging_records_lost_total')?.get()) ?? { values: [] };
    return values.reduce((sum, { value }) => sum + value, 0);
  };

  describe('records that are deleted before they are read', () => {
    it('are counted when a reader comes back too late', async () => {
      const name = await fleeting();
      await publish(name, range(10).map(String));
      await untilGone(name);
      const metrics = new Registry();
      const reader = await collect(connect({ metrics }), {
        topics: [name],
        positions: () => Promise.resolve(new Map([[`${name}/0`, 3n]])),
      });
      expect(await lostOf(metrics)).toBe(7);
      await reader.close();
    });

    it('are counted when they went while a handler was at work', async () => {
      const name = await fleeting();
      const metrics = new Registry();
      const batches: RecordBatch[] = [];
      let isAway = true;
      const reader = await connect({ metrics }).subscribe({
        topics: [name],
        group: randomUUID(),
        from: 'earliest',
        onBatch: (batch) => {
          if (batches.at(-1)?.records[0]?.offset !== batch.records[0]?.offset) batches.push(batch);
          return isAway ? Promise.reject(new RetryLater('the database is away')) : Promise.resolve();
        },
      });
      await reader.ready;
      // Records may be deleted before they are read, so publish until some are read.
      const publishUntilBatch = (count: number): Promise<number> =>
        eventually(
          `batch ${count} is read`,
          async () => {
            await publish(name, ['x']);
            return batches.length;
          },
          (length) => length >= count,
        );
      await publishUntilBatch(1);
      await publish(name, range(20).map(String));
      await untilGone(name);
      isAway = false;
      await publishUntilBatch(2);
      const [held, next] = batches.map(({ records }) => records);
      const lost = Number((next?.[0]?.offset ?? 0n) - (held?.at(-1)?.offset ?? 0n)) - 1;
      expect(lost).toBeGreaterThan(0);
      await eventually(
        'they are counted',
        () => lostOf(metrics),
        (count) => count >= lost,
      );
      await reader.close();
    });
  });
}
