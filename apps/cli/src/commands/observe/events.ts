/** `muster events`: prints recent events, and can follow new ones. */
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '@muster/base';
import type { ClusterEvent } from '@muster/contracts';
import { upgradeEvent } from '@muster/upgrade/answers';
import { askFirst } from '../../cluster-client/cluster-client.js';
import { getJson } from '../../cluster-client/http-json.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { requirePossible } from '../../options/possible-names.js';
import { changeOf, type EventFilter, isMeant, serviceChangesOf } from '../../terminal/event-change.js';
import { Timeline } from '../../terminal/timeline.js';

export interface EventsOptions extends ClusterOptions {
  readonly filter: EventFilter;
  /** Number of recent events to print. */
  readonly last: number;
  readonly follow: boolean;
}

interface Page {
  readonly events: readonly ClusterEvent[];
  readonly nextSince: number;
}

const ANSWER_MS_MAX = 5_000;
const PAGE_LENGTH = 1000;
const FOLLOW_EVERY_MS = 500;
/** As wide as the names of most members. */
const NODE_WIDTH = 14;

export async function runEvents(context: CliContext, options: EventsOptions): Promise<ExitCode> {
  requirePossible('member', options.filter.nodes);
  requirePossible('service', options.filter.services);
  requirePossible('zone', options.filter.zones);
  const { terminal } = context;
  const timeline = new Timeline(terminal, NODE_WIDTH);
  const show = (events: readonly ClusterEvent[]): void => {
    for (const event of events) {
      if (options.json) terminal.print(JSON.stringify(event));
      else {
        timeline.change(changeOf(event));
        for (const service of serviceChangesOf(event)) timeline.service(Date.parse(event.time), service);
      }
    }
  };
  const { events, since } = await eventsAfter(context, options, 0);
  const last = events.slice(Math.max(0, events.length - options.last));
  show(last);
  if (options.follow) await follow(context, options, since, show);
  else if (last.length === 0 && !options.json) terminal.print(terminal.colours.dim('no recent events match'));
  return EXIT.ok;
}

/** All matching events after `from`, and the index to continue from. */
async function eventsAfter(
  context: CliContext,
  options: EventsOptions,
  from: number,
): Promise<{ readonly events: readonly ClusterEvent[]; readonly since: number }> {
  const events: ClusterEvent[] = [];
  for (let since = from; ;) {
    const page = await pageAfter(context, options, since);
    events.push(...page.events.filter((event) => isMeant(event, options.filter)));
    if (page.nextSince <= since) return { events, since };
    since = page.nextSince;
  }
}

async function pageAfter(context: CliContext, options: EventsOptions, since: number): Promise<Page> {
  const path = `/cluster/events?format=json&limit=${PAGE_LENGTH}&since=${since}`;
  const page = await askFirst(
    urlsFor(context, options).toReversed(),
    (url, token) => getJson(`${url}${path}`, ANSWER_MS_MAX, { token }),
    { token: tokenFor(context, options) },
  );
  if (typeof page === 'object' && page !== null && 'events' in page && 'nextSince' in page)
    return { ...(page as Page), events: (page as Page).events.map(upgradeEvent) };
  throw new CliError(EXIT.failed, 'the answer is not a page of events: is this a Muster gateway or coordinator?');
}

/** Polls until Ctrl-C. Log indexes are the same on all coordinators, so any of them can serve the next page. */
async function follow(
  context: CliContext,
  options: EventsOptions,
  from: number,
  show: (events: readonly ClusterEvent[]) => void,
): Promise<void> {
  const { stopRequested: signal, terminal } = context;
  let isLost = false;
  for (let since = from; !signal.aborted;) {
    try {
      const more = await eventsAfter(context, options, since);
      isLost = false;
      since = more.since;
      show(more.events);
    } catch (error) {
      if (!isLost) terminal.complain(`muster: lost the connection to the cluster: ${messageOf(error)}; trying again …`);
      isLost = true;
    }
    await pause(FOLLOW_EVERY_MS, undefined, { signal }).catch(() => undefined);
  }
}
