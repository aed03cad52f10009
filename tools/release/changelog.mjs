/** Reads and updates CHANGELOG.md, in the format of https://keepachangelog.com. */

const UNRELEASED = '## [Unreleased]';
/** The SemVer step that entries under each heading require. */
const STEP_OF = { Added: 'minor', Deprecated: 'minor', Removed: 'major' };

/** The non-empty headings under Unreleased, and the SemVer step they require. */
export function unreleased(text) {
  const page = pageOf(text, UNRELEASED);
  const headings = page
    .split(/^### /m)
    .slice(1)
    .filter((part) => /^[-*] /m.test(part))
    .map((part) => part.split('\n')[0].trim());
  const steps = headings.map((heading) => STEP_OF[heading] ?? 'patch');
  return { headings, step: ['major', 'minor'].find((step) => steps.includes(step)) ?? 'patch' };
}

/** Moves the unreleased entries under a heading for `version`. */
export const withRelease = (text, version, date) =>
  text.replace(`${UNRELEASED}\n`, `${UNRELEASED}\n\n## [${version}] - ${date}\n`);

/** What a release brought, without its heading. */
export const notesOf = (text, version) => pageOf(text, `## [${version}]`).trim();

function pageOf(text, heading) {
  const start = text.split('\n').findIndex((line) => line.startsWith(heading));
  if (start === -1) return '';
  const after = text.split('\n').slice(start + 1);
  const end = after.findIndex((line) => line.startsWith('## '));
  return after.slice(0, end === -1 ? undefined : end).join('\n');
}
