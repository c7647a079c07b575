/** Returns whether `later` is the command `failed` with further words before or after it. */
export const isVariantOf = (failed: string, later: string): boolean =>
  later.startsWith(`${failed} -`) || later.endsWith(` ${failed}`)
