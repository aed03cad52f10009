/** Services, calls and topics: as a picture where it stays legible, and always as a list. */
import type { CallTarget, Problem, Topology } from '@muster/contracts';
import { formatCount } from '@muster/explain';
import { listTakenNames } from '@muster/membership';
import { type ReactNode, useMemo, useState } from 'react';
import { ownDependenciesOf } from '../../data/external-hosts.js';
import { useIsKnown, useMembers } from '../../data/hooks.js';
import { useProblems, useTopology } from '../../data/sources.js';
import { Button } from '../../parts/button.js';
import { Page, Section } from '../../parts/page.js';
import { useMedia } from '../../parts/use-media.js';
import { calledByRows, callerRows, callsRows } from '../service/observed.js';
import ties from '../service/page.module.css';
import { foldedOf, shownServicesOf } from '../service/status.js';
import { CallRow, CallsNote, ReadRow, ReadsNote } from '../service/ties.js';
import { type Box, dependencyBox, graphOf } from './graph.js';
import { layoutOf } from './layout.js';
import styles from './page.module.css';
import { BoxLink, Picture } from './picture.js';

/** With more lines, or a greater width in pixels, only the list is shown. */
const LINES_MAX = 60;
const WIDTH_MAX = 1600;

export function TopologyPage(): ReactNode {
  const [isKnown, topology, problems] = [useIsKnown(), useTopology(), useProblems()?.problems];
  return isKnown && topology && problems ? (
    <Known {...{ topology, problems }} />
  ) : (
    <Page title="Topology" headline="Topology" />
  );
}

function Known({
  topology,
  problems,
}: {
  readonly topology: Topology;
  readonly problems: readonly Problem[];
}): ReactNode {
  const members = useMembers();
  const [isUnfolded, setIsUnfolded] = useState(false);
  const { folded, graph, layout } = useMemo(() => {
    const own = foldedOf(members, problems);
    const services = shownServicesOf(members, problems);
    const shown = graphOf(topology, services, isUnfolded ? [] : own, problems, listTakenNames(members));
    const lines = shown.lines.length > LINES_MAX ? [] : shown.lines;
    return { folded: own, graph: shown, layout: layoutOf(lines, (id) => shown.boxes.get(id)?.kind === 'topic') };
  }, [members, problems, topology, isUnfolded]);
  // The picture shrinks by a fifth at most.
  const hasRoom = useMedia(`(min-width: ${Math.round(layout.width * 0.8) + 64}px)`);
  const isDrawn = hasRoom && layout.lines.length > 0 && layout.width <= WIDTH_MAX;
  const services = [...graph.boxes.values()].filter(({ kind }) => kind === 'service');
  const troubled = services.filter(({ shape }) => shape === 'down' || shape === 'degraded').length;
  const strays = topology.reads.filter(({ service }) => service === null);
  return (
    <Page
      title="Topology"
      headline={`${formatCount(services.length, 'service')}.`}
      rest={troubled === 0 ? '' : `${formatCount(troubled, 'has', 'have')} problems.`}
      lead="Who calls whom and who reads which topic, as far as Muster sees it."
      actions={
        folded.length === 0 ? undefined : (
          <Button onClick={() => setIsUnfolded(!isUnfolded)}>{isUnfolded ? 'Hide' : 'Show'} Muster’s own</Button>
        )
      }
    >
      <div className={styles.body}>
        <div>
          {isDrawn ? <Picture graph={graph} layout={layout} /> : null}
          <CallsNote of={topology}>
            Muster sees who reads a topic, but not who writes to it.{' '}
            {isDrawn || graph.lines.length === 0 ? '' : 'The picture does not fit here; the list says the same.'}
          </CallsNote>
          <ReadsNote of={topology} />
        </div>
        <Dependencies of={ownDependenciesOf(topology)} />
        <Section title="By service">
          <ul className={styles.list}>
            {services.map((box) => (
              <Entry key={box.name} box={box} topology={topology} />
            ))}
          </ul>
        </Section>
        {strays.length === 0 ? null : (
          <Section title="Groups without a known member">
            <ul className={ties.ties}>
              {strays.map((read, at) => (
                <ReadRow key={at} read={read} />
              ))}
            </ul>
          </Section>
        )}
      </div>
    </Page>
  );
}

const Dependencies = ({ of }: { readonly of: readonly CallTarget[] }): ReactNode =>
  of.length === 0 ? null : (
    <Section title="Dependencies" id="dependencies">
      <ul className={styles.list}>
        {of.map((dependency) => (
          <li key={dependency.key}>
            <BoxLink {...dependencyBox(dependency)} />
            <div className={styles.callers}>
              <h3>Called by</h3>
              <ul className={ties.ties}>{callerRows(dependency)}</ul>
            </div>
          </li>
        ))}
      </ul>
    </Section>
  );

function Entry({ box, topology }: { readonly box: Box; readonly topology: Topology }): ReactNode {
  const { name } = box;
  const { routes, calls, reads } = topology;
  const parts: readonly (readonly [string, readonly ReactNode[]])[] = [
    [
      'Routes',
      [...new Set(routes.flatMap(({ service, prefix }) => (service === name ? prefix : [])))].map((prefix) => (
        <li key={prefix}>
          <code>{prefix}</code>
        </li>
      )),
    ],
    [
      'Called by',
      [
        ...calledByRows(topology, name),
        ...calls.filter(({ to }) => to === name).map((call, at) => <CallRow key={at} name={call.from} call={call} />),
      ],
    ],
    [
      'Calls',
      [
        ...callsRows(topology, name),
        ...calls.filter(({ from }) => from === name).map((call, at) => <CallRow key={at} name={call.to} call={call} />),
      ],
    ],
    ['Reads', reads.filter(({ service }) => service === name).map((read, at) => <ReadRow key={at} read={read} />)],
  ];
  return (
    <li>
      <BoxLink {...box} />
      {parts.map(([title, rows]) => (
        <div key={title}>
          {rows.length === 0 ? null : (
            <>
              <h3>{title}</h3>
              <ul className={ties.ties}>{rows}</ul>
            </>
          )}
        </div>
      ))}
    </li>
  );
}
