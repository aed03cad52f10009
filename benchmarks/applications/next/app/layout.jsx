import { slowDown } from '../bugs.js';

export const dynamic = 'force-dynamic';

export default async function Layout({ children }) {
  await slowDown();
  return (
    <html lang="en">
      <body>{children}</body>
    </html>
  );
}
