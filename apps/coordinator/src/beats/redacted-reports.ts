/** Agents of release 1.1.0 let private values through in errors, so a coordinator redacts what it receives. */
import { redactStored } from '@muster/base';
import type { Beat, Ending, Failures } from '@muster/contracts';

/** The limit in `failuresSchema`. */
const ERROR_LENGTH_MAX = 256;

const hasError = ({ failures }: { readonly failures?: Failures | undefined }): boolean => failures?.error !== undefined;

function redactedReport<T extends { readonly failures?: Failures | undefined }>(report: T): T {
  const { failures } = report;
  if (failures?.error === undefined) return report;
  return { ...report, failures: { ...failures, error: redactStored(failures.error).slice(0, ERROR_LENGTH_MAX) } };
}

/** Returns a beat without errors as it is. */
export function redactedBeat(beat: Beat): Beat {
  if (beat.results === undefined) return beat;
  const { routes, calls } = beat.results;
  if (routes?.some(hasError) !== true && calls?.some(hasError) !== true) return beat;
  return {
    ...beat,
    results: {
      ...beat.results,
      ...(routes && { routes: routes.map(redactedReport) }),
      ...(calls && { calls: calls.map(redactedReport) }),
    },
  };
}

export const redactedExit = <T extends Ending>(report: T): T => ({
  ...report,
  ...(report.error !== undefined && { error: redactStored(report.error) }),
  ...(report.stderr !== undefined && { stderr: redactStored(report.stderr) }),
});
