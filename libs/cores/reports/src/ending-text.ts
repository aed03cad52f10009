/** How a process has ended, as a phrase. */
import type { Ending, NearLimit } from '@muster/contracts';
import { plain, spellNumber, spellShare } from '@muster/explain';

export function formatEnding(ending: Ending): string {
  const { stderr } = ending;
  return plain(`${causeOf(ending)}${stderr ? `, after writing: ${stderr}` : ''}`);
}

function causeOf({ cause, code, signal, error = 'error', frames }: Ending): string {
  const thrown = `${error}${frames ? `, at ${frames}` : ''}`;
  if (cause === 'exception') return `it ended on an uncaught ${thrown}`;
  if (cause === 'rejection') return `it ended on an unhandled ${thrown}`;
  if (cause === 'heap') return "it reached V8's heap limit";
  if (cause === 'oom') return 'the kernel killed it for lack of memory (OOM kill)';
  if (signal !== undefined) return `it was ended by ${signal}`;
  if (code === 0) return 'it exited with code 0, without leaving the cluster';
  return code === undefined ? 'it exited with an unknown code' : `it exited with code ${code}`;
}

/** `92% of its heap limit of 200 MiB`. */
export function formatNearLimit({ resource, used, limit }: NearLimit): string {
  const share = spellShare(Math.min(1, used / limit));
  if (resource === 'heap') return `${share} of its heap limit of ${spellNumber(limit / 2 ** 20)} MiB`;
  return `${share} of its limit of ${spellNumber(limit)} ${resource === 'files' ? 'file descriptors' : plain(resource)}`;
}
