/** Rows for the calls that agents count in their processes. */
import type { CallerFigures, CallTarget, Topology } from '@muster/contracts';
import { aliasSentence, formatCalls, summaryOfHosts } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link, useSearchParams } from 'wouter';
import { externalHostsOf } from '../../data/external-hosts.js';
import { serviceLink, targetLink } from '../../data/links.js';
import { useDependencies } from '../../data/sources.js';
import { Section } from '../../parts/page.js';
import styles from './page.module.css';

const Row = ({
  name,
  href,
  of,
}: {
  readonly name: string;
  readonly href: string;
  readonly of: CallerFigures;
}): ReactNode => (
  <li>
    <Link href={href}>{name}</Link>
    <small>{[formatCalls(of), of.error].filter(Boolean).join('; ')}</small>
  </li>
);

export const callerRows = (target: CallTarget | undefined): ReactNode[] =>
  (target?.callers ?? []).map((of) => (
    <Row key={`by ${of.service}`} name={of.service} href={serviceLink(of.service)} of={of} />
  ));

export const calledByRows = ({ observed }: Topology, service: string): ReactNode[] =>
  callerRows(observed?.services.find(({ name }) => name === service));

const targetRows = (targets: readonly CallTarget[], caller: string): ReactNode[] =>
  targets.flatMap((target) =>
    target.callers
      .filter(({ service }) => service === caller)
      .map((of) => (
        <Row
          key={target.key}
          name={target.externalOf ? target.key.replace('dependency/', '') : target.name}
          href={targetLink(target)}
          of={of}
        />
      )),
  );

export function callsRows(
  topology: Topology,
  caller: string,
  shown: readonly { readonly key?: string | undefined }[] = [],
): ReactNode[] {
  const { services = [], dependencies = [] } = topology.observed ?? {};
  const own = [...services, ...dependencies].filter(
    (one) => one.externalOf !== caller && !shown.some(({ key }) => key === one.key),
  );
  const hosts = externalHostsOf(topology).get(caller);
  return [...targetRows(own, caller), ...(hosts ? [<ExternalHosts key="hosts" of={hosts} caller={caller} />] : [])];
}

function ExternalHosts({ of, caller }: { readonly of: readonly CallTarget[]; readonly caller: string }): ReactNode {
  const [params] = useSearchParams();
  return (
    <li>
      <details className={styles.hosts} open={params.has('hosts')}>
        <summary>{summaryOfHosts(of).join(', ')}</summary>
        <ul className={styles.ties}>{targetRows(of, caller)}</ul>
      </details>
    </li>
  );
}

export function Callers({ targetKey }: { readonly targetKey: string }): ReactNode {
  const target = useDependencies()?.dependencies.find(({ key }) => key === targetKey);
  return target === undefined ? null : (
    <Section title="Callers now">
      <ul className={styles.ties}>
        {callerRows(target)}
        {target.aliases && (
          <li>
            <small>{aliasSentence(target)} These are the calls to this address.</small>
          </li>
        )}
      </ul>
    </Section>
  );
}
