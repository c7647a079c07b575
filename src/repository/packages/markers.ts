import { byVersion } from './versions.ts'

/* Evaluates the environment markers of Python's requirements (PEP 508): `python_version < "3.10" and os_name == "nt"`. */

const SYSTEMS: Readonly<Record<string, string>> = { linux: 'Linux', darwin: 'Darwin', win32: 'Windows' }
const MACHINES: Readonly<Record<string, string>> = {
  'linux x64': 'x86_64',
  'linux arm64': 'aarch64',
  'darwin x64': 'x86_64',
  'darwin arm64': 'arm64',
  'win32 x64': 'AMD64',
}

const variablesFor = (python: string | undefined): Readonly<Record<string, string | undefined>> => ({
  python_version: python?.split('.', 2).join('.'),
  python_full_version: python,
  sys_platform: process.platform,
  os_name: process.platform === 'win32' ? 'nt' : 'posix',
  platform_system: SYSTEMS[process.platform],
  platform_machine: MACHINES[`${process.platform} ${process.arch}`],
})

/** Truth in three values, so that `and` is the minimum and `or` the maximum. */
const [NO, UNKNOWN, YES] = [0, 1, 2]

const COMPARISON = /(\w+|"[^"]*"|'[^']*')\s*(===?|[!<>~]=|[<>]|(?:not +)?in\b)\s*(\w+|"[^"]*"|'[^']*')/g

function compare(left: string, operator: string, right: string): boolean {
  if (operator.endsWith('in')) return right.includes(left) === (operator === 'in')
  const hasPrefix = (prefix: string): boolean => `${left}.`.startsWith(prefix)
  const order = byVersion(left.replace(/(?:\.0)+$/, ''), right.replace(/(?:\.0)+$/, ''))
  if (operator === '~=') return order >= 0 && hasPrefix(right.replace(/\d+$/, ''))
  const isEqual = right.endsWith('.*') ? hasPrefix(right.slice(0, -1)) : order === 0
  if (operator === '!=') return !isEqual
  return (
    (operator.includes('=') && isEqual) || (operator[0] === '<' && order < 0) || (operator[0] === '>' && order > 0)
  )
}

/** Returns whether a marker holds on this system with a version of Python; undefined if that depends on something unknown. */
export function markerHolds(marker: string, python: string | undefined): boolean | undefined {
  const variables = variablesFor(python)
  const valueOf = (word: string): string | undefined => (/^['"]/.test(word) ? word.slice(1, -1) : variables[word])
  const reduce = (flat: string): string =>
    String(Math.max(...flat.split('or').map((all) => Math.min(...all.split('and').map(Number)))))
  let text = marker.replaceAll(COMPARISON, (_, one: string, operator: string, other: string) => {
    const [left, right] = [valueOf(one), valueOf(other)]
    return String(left === undefined || right === undefined ? UNKNOWN : compare(left, operator, right) ? YES : NO)
  })
  while (/\([^()]*\)/.test(text)) text = text.replace(/\(([^()]*)\)/, (_, inner: string) => reduce(inner))
  return { [NO]: false, [YES]: true }[Number(reduce(text))]
}
