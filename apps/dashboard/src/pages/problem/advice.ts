/** Advice is plain text in every message. The page sets its SQL apart, so that one click selects it. */
export const splitAdvice = (advice: string): string[] => advice.split(/(?<=:) ((?:SELECT|SHOW) .*;)$/, 2);
