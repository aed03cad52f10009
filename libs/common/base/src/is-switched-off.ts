/** True for each way in which people write `false` in an environment variable. */
export const isSwitchedOff = (value: string | null | undefined): boolean => /^(?:false|0|no|off)$/i.test(value ?? '');
