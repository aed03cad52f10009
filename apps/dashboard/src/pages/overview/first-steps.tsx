/** Getting started: a code sample that joins a service to this cluster. */
import type { ReactNode } from 'react';
import { useCoordinators } from '../../data/sources.js';
import { Section } from '../../parts/page.js';
import styles from './first-steps.module.css';

export function FirstSteps(): ReactNode {
  const value = useCoordinators();
  const urls = value?.coordinators.map(({ httpUrl }) => httpUrl).filter((url) => url !== '') ?? [];
  if (value === undefined) return null;
  // Without coordinators, agents send their heartbeats to the gateways.
  const addresses = urls.length === 0 ? [location.origin] : urls;
  return (
    <div className={styles.steps}>
      <Section title="Let a service join">
        <pre tabIndex={0}>{`import { Agent } from 'muster-agent';

const agent = new Agent({
  service: 'orders',
  httpUrl: 'http://127.0.0.1:9000',
  token: process.env.MUSTER_TOKEN,
  coordinators: [
${addresses.map((url) => `    '${url}',\n`).join('')}  ],
});
await agent.start();
process.once('SIGTERM', async () => {
  await agent.leave();
  process.exit(0);
});`}</pre>
        <p>
          On a server, <code>muster token show agent</code> prints the token. The service shows up here within a second
          or two. There is no need to reload.
        </p>
      </Section>
    </div>
  );
}
