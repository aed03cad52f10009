/** The icons of the navigation. */
import type { ReactNode } from 'react';
import type { TABS } from './tabs.js';

type Path = (typeof TABS)[number]['path'];

/** Strokes in a box of 16 × 16. */
const STROKES: Readonly<Record<Path, string>> = {
  '/': 'M1.5 8.5h3l2-5.5 3 10 2-4.5h3',
  '/problems': 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1',
  '/topology': 'M1.5 6h4v4h-4zM10.5 1.5h4v4h-4zM10.5 10.5h4v4h-4zM5.5 8H8M10.5 3.5H8v9h2.5',
  '/members': 'M2 2h4.5v4.5H2zM9.5 2H14v4.5H9.5zM2 9.5h4.5V14H2zM9.5 9.5H14V14H9.5z',
  '/groups': 'M2 4v8M5 4v8M8 8h6M11.5 5.5L14 8l-2.5 2.5',
  '/leases': 'M3 7h10v7H3zM5.5 7V4.5a2.5 2.5 0 0 1 5 0V7',
  '/logs': 'M2 3.5h12M2 6.5h8M2 9.5h12M2 12.5h6',
  '/events': 'M9 1.5L3 9h4.5L7 14.5 13 7H8.5z',
  '/history': 'M8 2a6 6 0 1 0 .01 0M8 4.5V8l2.5 1.5',
  '/coordinators': 'M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1',
  '/gateways': 'M9 2h5v12H9M1.5 8H10M7 5l3 3-3 3',
};

export const TabIcon = ({ path }: { readonly path: Path }): ReactNode => (
  <svg width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
    <path d={STROKES[path]} />
  </svg>
);
