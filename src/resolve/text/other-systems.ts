/* glibc, musl, macOS and Windows give one fault different numbers and words, and a team seldom uses only one. */

/** A reason as one system prints it: Python's label with the number, and the words. */
type Wording = readonly [label: 'Errno' | 'WinError', number: number, words: string]

const REASONS: readonly (readonly Wording[])[] = [
  [
    ['Errno', 111, 'Connection refused'],
    ['Errno', 61, 'Connection refused'],
    ['WinError', 10061, 'No connection could be made because the target machine actively refused it'],
  ],
  [
    ['Errno', 104, 'Connection reset by peer'],
    ['Errno', 54, 'Connection reset by peer'],
    ['WinError', 10054, 'An existing connection was forcibly closed by the remote host'],
  ],
  [
    ['Errno', 110, 'Connection timed out'],
    ['Errno', 60, 'Operation timed out'],
    ['Errno', 110, 'Operation timed out'],
    [
      'WinError',
      10060,
      'A connection attempt failed because the connected party did not properly respond after a period of time, or established connection failed because connected host has failed to respond',
    ],
  ],
  [
    ['Errno', 98, 'Address already in use'],
    ['Errno', 98, 'Address in use'],
    ['Errno', 48, 'Address already in use'],
    [
      'WinError',
      10048,
      'Only one usage of each socket address (protocol/network address/port) is normally permitted',
    ],
  ],
  [
    ['Errno', -2, 'Name or service not known'],
    ['Errno', -2, 'Name does not resolve'],
    ['Errno', 8, 'nodename nor servname provided, or not known'],
    ['Errno', 11001, 'getaddrinfo failed'],
    ['Errno', 11001, 'No such host is known'],
  ],
  [
    ['Errno', 39, 'Directory not empty'],
    ['Errno', 66, 'Directory not empty'],
    ['WinError', 145, 'The directory is not empty'],
  ],
]

const PATTERNS = REASONS.map((wordings) => {
  const words = wordings.map((one) => RegExp.escape(one[2])).join('|')
  const numbers = wordings.map((one) => one[1]).join('|')
  return {
    wordings,
    // PHP prints "getaddrinfo failed: " before the reason on every system.
    words: new RegExp(`(?!getaddrinfo failed: )(?:${words})`, 'gi'),
    labelled: new RegExp(String.raw`\[(?:Errno|WinError) (?:${numbers})\]`, 'g'),
    numbered: new RegExp(String.raw`(?<=\berror |Error\()(?:${numbers})\b`, 'gi'),
  }
})

/** Returns functions that rewrite a text as other systems would print it, if a message has one of these reasons. */
export function otherSystemsOf(message: string): readonly ((text: string) => string)[] {
  // Python's asyncio prints only the number of a refused connection.
  const stated = message.replace(/(?<=\[Errno (?:111|61)\] )Connect call failed/, 'Connection refused')
  const reason = PATTERNS.find(({ words }) => stated.search(words) >= 0)
  // Programs also say "Operation timed out" of their own deadlines.
  const isDeadline =
    /timed out/i.test(message) && !/connect(?!ion timed)|tcp|socket|\berr(?:no|or) -?\d/i.test(message)
  if (!reason || isDeadline) return []
  return reason.wordings
    .map(
      ([label, number, words]) =>
        (text: string): string =>
          text
            .replaceAll(reason.words, words)
            .replaceAll(reason.labelled, `[${label} ${number}]`)
            .replaceAll(reason.numbered, String(number))
            // Python on Windows repeats the number among the arguments of an exception.
            .replaceAll(
              /(Error\(\d{1,5}, '[^']{1,200}')(?:, None, \d{1,5}, None)?\)/g,
              label === 'WinError' ? `$1, None, ${number}, None)` : '$1)',
            )
            // Go names the system call, and Rust keeps the full stop of Windows.
            .replaceAll(/: connect(?:ex)?: /g, label === 'WinError' ? ': connectex: ' : ': connect: ')
            .replaceAll(/\.? \(os error/g, label === 'WinError' ? '. (os error' : ' (os error'),
    )
    .filter((rewrite) => rewrite(message).toLowerCase() !== message.toLowerCase())
}
