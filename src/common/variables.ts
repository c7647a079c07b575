/** The only variables whose values are compared between machines. */
export const VALUED_VARIABLES = ['TZ', 'LANG', 'CI', 'NODE_ENV']

/** Returns what is read of the variables of a command. */
export const shellIn = (environment: Readonly<Record<string, string | undefined>>) => ({
  path: environment['PATH'] ?? '',
  variables: Object.keys(environment),
  values: Object.fromEntries(VALUED_VARIABLES.map((name) => [name, environment[name]])),
})
