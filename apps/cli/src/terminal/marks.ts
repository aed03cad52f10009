/** The marks of a member as they are listed. */
import type { MemberRecord } from '@muster/contracts';

type Marked = Pick<MemberRecord, 'marks' | 'failing' | 'excluded'>;

/** `failing` and `excluded` have fields of their own in a record. */
export const marksOf = ({ marks, failing, excluded }: Marked): readonly string[] => [
  ...marks,
  ...(failing === undefined ? [] : ['failing']),
  ...(excluded === undefined ? [] : ['excluded']),
];
