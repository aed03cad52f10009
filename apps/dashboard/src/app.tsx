/** Which address shows which page. */
import type { ReactNode } from 'react';
import { Route, Router, Switch } from 'wouter';
import { Frame } from './frame/frame.js';
import { LostPage } from './frame/lost.js';
import { onDemand } from './frame/on-demand.js';
import { ConsumersPage } from './pages/consumers/page.js';
import { CoordinatorsPage } from './pages/coordinators/page.js';
import { DependencyPage } from './pages/dependency/page.js';
import { EventsPage } from './pages/events/page.js';
import { GroupPage } from './pages/group/page.js';
import { HealthPage } from './pages/health/page.js';
import { MemberPage } from './pages/member/page.js';
import { MembersPage } from './pages/members/page.js';
import { OverviewPage } from './pages/overview/page.js';
import { ProblemPage } from './pages/problem/page.js';
import { ProblemsPage } from './pages/problems/page.js';
import { ServicePage } from './pages/service/page.js';
import { WithStorage } from './parts/storage.js';
import { PAGE } from './paths.js';

// These pages are opened less often, and show nothing without the gateway.
const TopologyPage = onDemand('Topology', async () => (await import('./pages/topology/page.js')).TopologyPage);
const LeasesPage = onDemand('Leases', async () => (await import('./pages/leases/page.js')).LeasesPage);
const LogsPage = onDemand('Logs', async () => (await import('./pages/logs/page.js')).LogsPage);
const HistoryPage = onDemand('History', async () => (await import('./pages/history/page.js')).HistoryPage);

export const App = (): ReactNode => (
  <Router base={PAGE}>
    <Frame>
      <Switch>
        <Route path="/" component={OverviewPage} />
        <Route path="/problems" component={ProblemsPage} />
        <Route path="/problem" component={ProblemPage} />
        <Route path="/services/:name">{({ name }) => <ServicePage key={name} name={name} />}</Route>
        <Route path="/dependency" component={DependencyPage} />
        <Route path="/topology" component={TopologyPage} />
        <Route path="/members" component={MembersPage} />
        <Route path="/members/:nodeId">{({ nodeId }) => <MemberPage key={nodeId} nodeId={nodeId} />}</Route>
        <Route path="/groups" component={ConsumersPage} />
        <Route path="/group" component={GroupPage} />
        <Route path="/leases" component={LeasesPage} />
        <Route path="/logs">
          <WithStorage title="Logs">
            <LogsPage />
          </WithStorage>
        </Route>
        <Route path="/events" component={EventsPage} />
        <Route path="/history">
          <WithStorage title="History">
            <HistoryPage />
          </WithStorage>
        </Route>
        <Route path="/coordinators" component={CoordinatorsPage} />
        <Route path="/gateways" component={HealthPage} />
        <Route component={LostPage} />
      </Switch>
    </Frame>
  </Router>
);
