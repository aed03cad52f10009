/** DNS and the egress proxy, which the calls to many targets share. */
import { asSentence, formatCount, formatNames } from '@muster/explain';
import { namespaceIn } from '@muster/membership';
import { addressIn, classOf, formatFailure, hostIn, servicesOf, sumOf, worstOf } from '@muster/reports';
import { nameIn } from '../input/facts.js';
import type { CauseOf } from '../links/cause.js';
import type { Description, Row } from './description.js';

/** Leaves out the customers' hosts. */
function evidenceOf({ key, symptoms }: CauseOf<'dns' | 'egress'>, where: string) {
  const own = symptoms.filter(({ target }) => !target.isExternal && target.key !== key);
  const calls = own.flatMap((one) => one.calls);
  const hosts = [...new Set(calls.map(({ to }) => hostIn(addressIn(to)?.place ?? to)))].sort();
  const [count, worst] = [sumOf(own, ({ failed, slow }) => failed + slow), worstOf(calls)];
  const common: Pick<Description, 'kind' | 'reason' | 'members'> = {
    kind: 'failing',
    reason: [
      `${formatCount(count, 'call')} of ${formatNames(servicesOf(calls), 5)} ${count === 1 ? 'has' : 'have'} failed or waited ${where} ${formatNames(hosts)}.`,
      worst && asSentence(`the error: ${formatFailure(worst)}`),
    ].join(' '),
    members: calls.map(({ from }) => from),
  };
  return { common, calls, hosts, worst, isSilent: worst === undefined || classOf(worst) === 'timeout' };
}

export const dns: Row<CauseOf<'dns'>> = (cause) => {
  const { common, calls, hosts, isSilent } = evidenceOf(cause, 'in the lookup of');
  const where = calls.some(({ from }) => namespaceIn(from.tags) !== undefined)
    ? "Check the cluster's DNS: kubectl -n kube-system get pods -l k8s-app=kube-dns."
    : 'Check the name servers in /etc/resolv.conf, and the network to them.';
  const pool =
    isSilent && servicesOf(calls).length === 1 ? "If that is quick, other work fills Node's thread pool." : '';
  return {
    ...common,
    cause: { kind: 'dependency', name: 'DNS', product: 'DNS' },
    title: isSilent ? 'DNS does not answer' : 'DNS lookups fail',
    advice: `${where} To try a lookup, run getent hosts ${hosts[0]} beside a caller. ${pool}`,
  };
};

export const egress: Row<CauseOf<'egress'>> = (cause) => {
  const { common, worst, isSilent } = evidenceOf(cause, 'there, on the way to');
  const name = `egress proxy at ${nameIn(cause.key)}`;
  const [what, advice] =
    worst?.code === '407'
      ? ['refuses the login', 'Check the credentials in the proxy setting of these services.']
      : isSilent || cause.symptoms.some(({ isUnconnected }) => isUnconnected)
        ? [isSilent ? 'does not answer' : 'cannot be reached', 'Check that proxy, and the network to it.']
        : ['does not pass calls on', "Check that proxy's log, its rules, and its own way to the internet."];
  return {
    ...common,
    cause: { kind: 'dependency', name: `the ${name}`, product: 'Proxy' },
    title: `The ${name} ${what}`,
    advice,
  };
};
