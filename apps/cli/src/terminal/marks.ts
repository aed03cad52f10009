/** The marks of a member as they are listed. */
import type { MemberRecord } from '@muster/contracts';

/** `failing` has a field of its own in a record. An older coordinator sends no marks. */
export const marksOf = ({ marks = [], failing }: Partial<Pick<MemberRecord, 'marks' | 'failing'>>): readonly string[] =>
  failing === undefined ? marks : [...marks, 'failing'];
