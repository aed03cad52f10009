/** This file gives each failure its class. It reads no error text: a new kind of failure is classified in the agent. */
import type { FailureClass, Failures } from '@muster/contracts';

/** The totals of a member that reports no routes have only a status. */
const CLASS_BY_STATUS: ReadonlyMap<string, FailureClass> = new Map([
  ['502', 'remote'],
  ['503', 'remote'],
  ['504', 'timeout'],
]);

/** An unknown class from a newer agent is returned unchanged, and then matches no rule. */
export const classifyFailure = (failure: Pick<Failures, 'class' | 'code'>): FailureClass =>
  (failure.class as FailureClass | undefined) ?? CLASS_BY_STATUS.get(failure.code) ?? 'other';
