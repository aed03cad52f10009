import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { Page } from '../parts/page.js';

export const LostPage = (): ReactNode => (
  <Page
    title="No such page"

    lead={
      <>
        Go to the <Link href="/">overview</Link>.
      </>
    }
  />
);
