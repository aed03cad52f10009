/** The reads that several views share. */
import type {
  ClusterDependencies,
  ClusterProblems,
  CoordinatorsView,
  ServicesPerformance,
  Topology,
} from '@muster/contracts';
import { useRead } from './reads.js';

/** A cluster without coordinators lacks some routes. */
export const NO_SUCH_ROUTE = [404, 409];

export const useProblems = (): ClusterProblems | undefined =>
  useRead<ClusterProblems>('/cluster/problems', { subject: 'the problems', everyMs: 2000 }).value;

export const useCoordinators = (): CoordinatorsView | undefined =>
  useRead<CoordinatorsView>('/cluster/coordinators', { subject: 'the coordinators', everyMs: 2000 }).value;

export const useTopology = (): Topology | undefined =>
  useRead<Topology>('/cluster/topology', { subject: 'the topology', everyMs: 10_000 }).value;

export const useDependencies = (): ClusterDependencies | undefined =>
  useRead<ClusterDependencies>('/cluster/dependencies', {
    subject: 'the dependencies',
    everyMs: 3000,
    absentAt: NO_SUCH_ROUTE,
  }).value;

/** Absent in a cluster without coordinators. */
export const useServiceFigures = (): ServicesPerformance | undefined =>
  useRead<ServicesPerformance>('/cluster/performance/services', {
    subject: 'the figures',
    everyMs: 10_000,
    absentAt: NO_SUCH_ROUTE,
  }).value;
