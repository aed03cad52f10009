/** The path from the cause to those affected: nested lists, drawn as boxes and arrows. */
import type { Problem } from '@muster/contracts';
import { affectedIn, affectedName, affectedTree, type Branch, rootOf, type ShownService } from '@muster/explain';
import { type ReactNode, useMemo, useState } from 'react';
import { Link } from 'wouter';
import { useMembers } from '../../data/hooks.js';
import { groupLink, serviceLink } from '../../data/links.js';
import { shapeOf } from '../../data/problems.js';
import { Button } from '../../parts/button.js';
import { Disclosure } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { serviceStatusOf, shownServicesOf } from '../service/status.js';
import styles from './path.module.css';

/** Longer paths run downwards on every screen. */
const ACROSS_DEPTH_MAX = 2;
const SIBLINGS_MAX = 4;

const depthOf = (branches: readonly Branch[]): number =>
  Math.max(0, ...branches.map(({ children }) => 1 + depthOf(children)));
const allOf = (branch: Branch): Branch[] => [branch, ...branch.children.flatMap(allOf)];

interface PathProps {
  readonly problem: Problem;
  readonly open: readonly Problem[];
  /** The key in the address. If it is among those affected, it is marked and never folded away. */
  readonly requestedKey: string;
}

export function Path({ problem, open, requestedKey }: PathProps): ReactNode {
  const members = useMembers();
  const services = useMemo(() => shownServicesOf(members, open), [members, open]);
  const [root, tree] = [rootOf(problem), affectedTree(problem)];
  if (root === null || tree.length === 0) return null;
  const isOpen = problem.closedAtUnixMs === undefined;
  const measure = root.isKnown ? (isOpen && problem.kind !== 'back' ? styles[problem.severity] : '') : styles.unknown;
  const title = isOpen ? 'How it spreads' : 'How it spread';
  // The summary names those affected. The path opens for a reader who came by the link of one of them.
  return (
    <Disclosure title={title} isOpen={affectedIn(problem, requestedKey) !== undefined}>
      <div className={styles.path}>
        <div className={depthOf(tree) <= ACROSS_DEPTH_MAX ? styles.across : undefined}>
          <p className={`${styles.box} ${measure}`}>
            <small>{root.label}</small> {root.isKnown ? <b>{root.name}</b> : root.name}
          </p>
          <Branches of={tree} services={isOpen ? services : []} requestedKey={requestedKey} />
        </div>
      </div>
    </Disclosure>
  );
}

/** A service has the shape that the overview gives it. Groups, and those of a closed problem, show their severity. */
function iconOf({ key, severity }: Branch, services: readonly ShownService[]): ReactNode {
  const service = services.find(({ name }) => key === `service/${name}`);
  if (service === undefined) return severity && <Shape state={shapeOf({ severity })} label={severity} />;
  const [shape, label] = serviceStatusOf(service);
  return <Shape state={shape} label={label} />;
}

interface BranchesProps extends Pick<PathProps, 'requestedKey'> {
  readonly of: readonly Branch[];
  readonly services: readonly ShownService[];
}

function Branches({ of, services, requestedKey }: BranchesProps): ReactNode {
  const [isWhole, setIsWhole] = useState(false);
  if (of.length === 0) return null;
  const rank = (branch: Branch): number => Number(allOf(branch).some(({ severity }) => severity === 'critical'));
  const sorted = of.toSorted((a, b) => rank(b) - rank(a));
  const folded =
    of.length <= SIBLINGS_MAX + 1
      ? []
      : sorted.slice(SIBLINGS_MAX).filter((one) => allOf(one).every(({ key }) => key !== requestedKey));
  return (
    <ul>
      {sorted
        .filter((one) => isWhole || !folded.includes(one))
        .map((branch) => {
          const { key, evidence, effect, detail, children } = branch;
          const link = key.startsWith('group/') ? groupLink : serviceLink;
          return (
            <li key={key}>
              <span className={styles.arrow}>{evidence}</span>
              <Link
                href={link(key.slice(key.indexOf('/') + 1))}
                className={styles.box}
                aria-current={key === requestedKey}
              >
                <b>
                  {iconOf(branch, services)} {affectedName(branch)}
                </b>{' '}
                {effect} <small>{detail}</small>
              </Link>
              <Branches of={children} services={services} requestedKey={requestedKey} />
            </li>
          );
        })}
      {folded.length === 0 ? null : (
        <li>
          <span className={styles.arrow} />
          <Button aria-expanded={isWhole} onClick={() => setIsWhole(!isWhole)}>
            {isWhole ? 'Show fewer' : `Show ${folded.flatMap(allOf).length} more`}
          </Button>
        </li>
      )}
    </ul>
  );
}
