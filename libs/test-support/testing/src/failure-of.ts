/** Returns the error of `work`, for tests that check more than its message. Throws if `work` succeeds. */
export async function failureOf(work: Promise<unknown>): Promise<Error & { code?: string; retriable?: boolean }> {
  try {
    await work;
  } catch (error) {
    return error as Error;
  }
  throw new Error('it was expected to fail, and did not');
}
