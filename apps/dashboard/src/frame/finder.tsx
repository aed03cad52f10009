/** Finds members by a part of their name. Enter on the whole name of a service opens its page. */
import { type ReactNode, useEffect, useRef } from 'react';
import { useLocation, useSearchParams } from 'wouter';
import { withParam } from '../data/filter.js';
import { serviceLink } from '../data/links.js';
import { store } from '../data/store.js';

import styles from './finder.module.css';

export function Finder(): ReactNode {
  const field = useRef<HTMLInputElement>(null);
  const [location, go] = useLocation();
  const [search, setSearch] = useSearchParams();
  const isList = location === '/' || location === '/members';
  const query = isList ? (search.get('q') ?? '') : '';
  // The field follows the address, which links, Esc and "Show all" change too.
  useEffect(() => {
    if (field.current !== null && field.current.value.trim() !== query) field.current.value = query;
  }, [location, query]);
  const find = (text: string): void => setSearch((before) => withParam(before, 'q', text), { replace: true });
  return (
    <form
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        const text = field.current?.value.trim() ?? '';
        const name = text.toLowerCase();
        if (store.members.some(({ service }) => service === name)) go(serviceLink(name));
        else if (!isList && text !== '') go(`/members?q=${encodeURIComponent(text)}`);
      }}
    >
      <input
        ref={field}
        id="finder"
        className={styles.finder}
        type="search"
        aria-label="Find a member or service"
        placeholder="Find"
        onChange={isList ? ({ target }) => find(target.value.trim()) : undefined}
      />
    </form>
  );
}
