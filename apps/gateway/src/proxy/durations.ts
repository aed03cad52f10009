/**
 * A histogram by service that costs two additions per request. The metrics library's own checks all labels and converts
 * the bounds to strings for each value, which took 2% of the cost of a request.
 */
import { Histogram, type Registry } from 'prom-client';

interface Times {
  /** Per bucket, not cumulative. The last bucket is +Inf. */
  readonly counts: number[];
  sum: number;
}
interface Named {
  readonly name: string;
  readonly help: string;
}

export class Durations extends Histogram<'service'> {
  private readonly byService = new Map<string, Times>();

  /** `bounds`: seconds, rising. */
  constructor(
    private readonly named: Named,
    private readonly bounds: readonly number[],
    registry: Registry,
  ) {
    super({ ...named, labelNames: ['service'], buckets: [...bounds], registers: [registry] });
  }

  /** Records the duration of one request. */
  add(service: string, seconds: number): void {
    let times = this.byService.get(service);
    if (times === undefined) {
      times = { counts: Array.from({ length: this.bounds.length + 1 }, () => 0), sum: 0 };
      this.byService.set(service, times);
    }
    let at = 0;
    while (at < this.bounds.length && seconds > (this.bounds[at] as number)) at += 1;
    times.counts[at] = (times.counts[at] ?? 0) + 1;
    times.sum += seconds;
  }

  override async get(): ReturnType<Histogram<'service'>['get']> {
    const { name, help } = this.named;
    const values = [...this.byService].flatMap(([service, { counts, sum }]) => {
      let count = 0;
      const buckets = counts.map((one, at) => {
        count += one;
        return { metricName: `${name}_bucket`, labels: { le: this.bounds[at] ?? '+Inf', service }, value: count };
      });
      return [
        ...buckets,
        { metricName: `${name}_sum`, labels: { service }, value: sum },
        { metricName: `${name}_count`, labels: { service }, value: count },
      ];
    });
    return { name, help, type: 'histogram', aggregator: 'sum', values } as unknown as Awaited<
      ReturnType<Histogram<'service'>['get']>
    >;
  }

  /** The registry prefers this method when it renders the text format. */
  getForPromString(): ReturnType<Histogram<'service'>['get']> {
    return this.get();
  }
}
