/** Which address shows which page. */
import type { ReactNode } from 'react';
import { Route, Router, Switch } from 'wouter';
import { Frame } from './frame/frame.js';
import { LostPage } from './frame/lost.js';
import { onDemand } from './frame/on-demand.js';
import { MemberPage } from './pages/member/page.js';
import { MembersPage } from './pages/members/page.js';
import { OverviewPage } from './pages/overview/page.js';
import { WithStorage } from './parts/storage.js';
import { PAGE } from './paths.js';

// These pages show little without the gateway, so their code may come from it later.
const ConsumersPage = onDemand(
  'Consumer groups',
  async () => (await import('./pages/consumers/page.js')).ConsumersPage,
);
const GroupPage = onDemand('Consumer group', async () => (await import('./pages/group/page.js')).GroupPage);
const CoordinatorsPage = onDemand(
  'Coordinators',
  async () => (await import('./pages/coordinators/page.js')).CoordinatorsPage,
);
const HealthPage = onDemand('Gateways', async () => (await import('./pages/health/page.js')).HealthPage);
const EventsPage = onDemand('Events', async () => (await import('./pages/events/page.js')).EventsPage);
const ProblemsPage = onDemand('Problems', async () => (await import('./pages/problems/page.js')).ProblemsPage);
const ProblemPage = onDemand('Problem', async () => (await import('./pages/problem/page.js')).ProblemPage);
const DependencyPage = onDemand('Dependency', async () => (await import('./pages/dependency/page.js')).DependencyPage);
const ServicePage = onDemand<{ name: string }>(
  'Service',
  async () => (await import('./pages/service/page.js')).ServicePage,
);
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
