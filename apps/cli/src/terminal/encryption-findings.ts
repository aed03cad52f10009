/** What `muster doctor` says of callers that do not use the TLS which a server offers. Pure. */
import type { MemberStatusView } from '@muster/contracts';
import { formatNames, plain } from '@muster/explain';
import { plainHost } from '@muster/net';
import { labelOf, samplesOf } from '../cluster-client/metric-samples.js';
import type { Finding, SelfReport } from './finding.js';

const topic = 'encryption';
const METRIC = 'http_plain_callers';
const NAMES_MAX = 20;

/** Plain HTTP is allowed, so it is no failure. Services that take either only TLS or none have no finding. */
export function ofPlainCallers(reports: readonly SelfReport[], members: readonly MemberStatusView[]): Finding[] {
  const takingBoth = reports.filter(({ metrics }) => metrics.includes(`# TYPE ${METRIC} `));
  if (takingBoth.length === 0) return [];
  const samples = takingBoth.flatMap(({ metrics }) => samplesOf(metrics, METRIC));
  const addresses = [...new Set(samples.flatMap((sample) => labelOf(sample, 'address') ?? []))].toSorted();
  if (addresses.length === 0)
    return [{ topic, state: 'ok', text: 'no other machine sends a token or password in the clear', remedy: null }];
  const callers = addresses.map((address) => {
    const services = new Set(members.filter((member) => isAt(member, address)).map(({ service }) => service));
    return services.size === 0 ? address : `${address} (which runs ${formatNames([...services], 3)})`;
  });
  const text = plain(`tokens or passwords arrive in the clear from ${formatNames(callers, NAMES_MAX)}`);
  return [{ topic, state: 'unknown', text, remedy: 'docs/operating/tls.md#callers-without-tls' }];
}

const isAt = ({ httpUrl, probeUrl }: MemberStatusView, address: string): boolean =>
  [httpUrl, probeUrl].some((url) => plainHost(URL.parse(url ?? '')?.hostname ?? '') === address);
