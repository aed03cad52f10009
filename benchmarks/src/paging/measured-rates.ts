/** Reads the rates of the simulated week from a copy of Microsoft's Cloud Monitoring Dataset. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { MeasuredRates } from '@muster/simulation';
import { readLabelled } from '../labelled-series.js';
import { spread } from '../report.js';

/** A labelled anomaly is no ordinary life, so the last value before it stands in. Mostly idle series are left out. */
function seriesIn(folder: string, name: string): number[][] {
  const paths = globSync(`**/${name}/*.csv`, { cwd: folder }).sort();
  if (paths.length === 0) throw new Error(`${folder} has no CSV files in a folder ${name}`);
  return paths.flatMap((path) => {
    const points = readLabelled(join(folder, path));
    const median = spread(points.map(({ value }) => value)).p50;
    let last = 1;
    return median > 0 ? [points.map(({ value, isLabelled }) => (isLabelled ? last : (last = value / median)))] : [];
  });
}

export const measuredRates = (folder: string): MeasuredRates => ({
  shoppers: seriesIn(folder, 'ecommerce-api-incoming-rps'),
  apps: seriesIn(folder, 'mongodb-application-rps'),
  partners: seriesIn(folder, 'data-ingress-rate'),
  failures: seriesIn(folder, 'application-crash-rate-2'),
});
