/** Whether this gateway's backend, its peers and the failover are sound, checked now. */
import type { FleetHealth } from '@muster/contracts';
import { type ReactNode, useState } from 'react';
import { useEachSecond } from '../../data/hooks.js';
import { useRead } from '../../data/reads.js';
import { byName } from '../../data/store.js';
import { Button } from '../../parts/button.js';
import { Page, Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { Ago, formatAge } from '../../parts/time.js';
import { signInLink } from '../../paths.js';
import styles from './page.module.css';
import { answerOf, findingsOf, formatUptime, stateOfNode, unixMsOf } from './texts.js';

const PATH = '/api/cluster/health-check';

export function HealthPage(): ReactNode {
  // A fresh check repeats the write and read test. Otherwise the gateway returns its latest result.
  const [isFresh, setIsFresh] = useState(true);
  const options = { subject: 'the health check', absentAt: [401], series: PATH };
  const { value: shown, isAbsent, isAsking, again } = useRead<FleetHealth>(`${PATH}?fresh=${isFresh}`, options);
  const ask = (fresh: boolean): void => (fresh === isFresh ? again() : setIsFresh(fresh));
  return (
    <Page
      title="Gateways"
      {...(shown && answerOf(shown))}
      about={<HowItWorks />}
      actions={
        <>
          <Button kind="main" disabled={isAsking} onClick={() => ask(true)}>
            Run health check
          </Button>
          <Button disabled={isAsking} onClick={() => ask(false)}>
            Refresh
          </Button>
        </>
      }
    >
      {isAbsent && (
        <p className={styles.signIn}>
          <a href={signInLink()}>Sign in</a> to check the gateways.
        </p>
      )}
      {shown === undefined ? null : <Result of={shown} />}
    </Page>
  );
}

function CheckedAt({ of: { checked_at: at, took_ms: took } }: { readonly of: FleetHealth }): ReactNode {
  const atUnixMs = unixMsOf(at);
  const age = useEachSecond((now) => (now - atUnixMs < 1000 ? 'just now' : `${formatAge(now - atUnixMs)} ago`));
  return `Checked ${age}, in ${took} ms.`;
}

const inOrder = (nodes: FleetHealth['nodes']): FleetHealth['nodes'] =>
  nodes.toSorted((a, b) => byName({ nodeId: a.node_id }, { nodeId: b.node_id }));

const Result = ({ of }: { readonly of: FleetHealth }): ReactNode => (
  <>
    <Section
      title="Findings"
      more={
        <span>
          <CheckedAt of={of} />
        </span>
      }
    >
      <ul className={styles.findings}>
        {findingsOf(of).map(({ name, state, text, more }) => (
          <li key={name}>
            <Shape state={state} label={state === 'healthy' ? 'good' : 'bad'} />
            <b>{name}</b>
            <span>
              {text}
              {more === '' ? null : <small>{more}</small>}
            </span>
          </li>
        ))}
      </ul>
    </Section>
    <Section title="Each gateway">
      <table className={styles.nodes}>
        <thead>
          <tr>
            <th scope="col">Name</th>
            <th scope="col">State</th>
            <th scope="col">Last heartbeat</th>
            <th scope="col">Address</th>
            <th scope="col">Uptime</th>
          </tr>
        </thead>
        <tbody>
          {inOrder(of.nodes).map((node) => (
            <tr key={node.node_id}>
              <th scope="row">
                <Shape state={stateOfNode(node)} />
                {node.node_id}
                {node.is_current ? <small>This node</small> : null}
              </th>
              <td>{node.status}</td>
              <td data-name="Last heartbeat">
                <Ago unixMs={unixMsOf(node.last_heartbeat)} /> ago
              </td>
              <td data-name="Address">{node.host}</td>
              <td data-name="Uptime">{formatUptime(node.uptime)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  </>
);

const HowItWorks = (): ReactNode => (
  <>
    <p>All gateways are equal. A load balancer in front sends people to any of them.</p>
    <p>With a shared session store, people stay signed in when their gateway fails.</p>
    <p>Each sends heartbeats. After 15 s without one it counts as degraded, after 30 s as offline.</p>
    <p>The check writes a value here, and reads it back through the backend and through the other gateways.</p>
  </>
);
