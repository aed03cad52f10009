/** A page whose code is loaded when it is first opened. */
import { type ComponentType, lazy, type ReactNode, Suspense } from 'react';
import { Button } from '../parts/button.js';
import { Page } from '../parts/page.js';

export function onDemand<Props extends object>(
  title: string,
  load: () => Promise<ComponentType<Props>>,
): (props: Props) => ReactNode {
  const Missing = (): ReactNode => (
    <Page
      title={title}
      headline="This page could not be loaded."
      lead="The gateway is not responding, or it has been upgraded."
      actions={<Button onClick={() => location.reload()}>Reload</Button>}
    />
  );
  const Loaded = lazy<ComponentType<Props>>(async () => ({ default: await load().catch(() => Missing) }));
  return (props) => (
    <Suspense fallback={<Page title={title} />}>
      <Loaded {...props} />
    </Suspense>
  );
}
