/** Asks coordinators how they admit callers. */
import { ACCESS_PATH, type AccessReport, accessReportSchema } from '@muster/contracts';
import { getJson, type Token } from './http-json.js';

const ANSWER_MS_MAX = 2000;

/** The first answer; null if none of the addresses is a coordinator that answers this caller. */
export async function readAccess(urls: readonly string[], token: Token): Promise<AccessReport | null> {
  const ask = async (url: string): Promise<AccessReport> =>
    accessReportSchema.parse((await getJson(url + ACCESS_PATH, ANSWER_MS_MAX, { token })).body);
  return Promise.any(urls.map(ask)).catch(() => null);
}
