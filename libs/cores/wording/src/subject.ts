/** The subject of a sentence: one member, or several of which the same is said. */
export interface Subject {
  readonly it: string;
  readonly its: string;
  /** Chooses between the singular and the plural of a phrase. */
  readonly form: (singular: string, plural: string) => string;
}

export const IT: Subject = { it: 'it', its: 'its', form: (singular) => singular };
export const THEY: Subject = { it: 'they', its: 'their', form: (_singular, plural) => plural };
