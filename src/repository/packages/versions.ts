let collator: Intl.Collator | undefined
export const byVersion = (a: string, b: string): number =>
  (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b)

/** The major version is a part of a Go module's name: `github.com/golang-jwt/jwt/v5`, `gopkg.in/yaml.v3`. */
export const withoutMajor = (name: string): string =>
  name.replace(/^(?:([\w-]+\..+)\/|(gopkg\.in\/.+)\.)v\d+$/, '$1$2')
