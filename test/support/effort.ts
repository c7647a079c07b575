/**
 * Chooses how many seeds or samples a test tries. `./scripts/test long` runs every file that imports this one with the
 * second value, as does THOROUGH=true.
 */
export const effort = <Amount>(quick: Amount, thorough: Amount): Amount =>
  process.env['THOROUGH'] === 'true' ? thorough : quick
