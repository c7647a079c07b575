let collator: Intl.Collator | undefined
export const byVersion = (a: string, b: string): number =>
  (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b)
