import { writeFileSync } from 'node:fs'
import { codeOf, connectionHint, firstChars, messageOf, readJson, shortHash, SwarmError } from '../common/index.ts'
import { outputError } from '../common/files/index.ts'
import {
  fromProblem,
  httpCall,
  isSuspended,
  pickNode,
  placeHeaders,
  type ProblemReply,
  type Reply,
  textOf,
  unreachable,
} from './client.ts'
import type { Flags } from './commands.ts'
import { inert, plain, wrongUsage } from './print.ts'

/* Shared by `ci` and `forecast`: requests to a local or remote node, and annotations for GitHub and GitLab. */

const ASK_MS_MAX = 5_000
const ANNOTATION_CHARS = 500

export interface Post {
  <Path extends string>(
    path: Path,
    body: object,
    headers?: Readonly<Record<string, string>>,
  ): Promise<Reply<`POST ${Path}`>>
  item(id: string): Promise<Reply<'GET /v1/items/:id'>>
  runs(project: string): Promise<Reply<'GET /v1/tests/runs'>>
}

/** Returns a client for the given node, else for the local one; undefined if none runs. */
export function postTo(flags: Flags<'ci' | 'forecast'>): Post | undefined {
  const { node: address } = flags
  // Messages go to the log of a build, so they leave out the user and password of the address.
  const name = address?.replace(/(?<=^|\/\/)[^/]*@/, '') ?? 'the node of this machine'
  if (address !== undefined && !(/^https?:\/\//i.test(address) && URL.canParse(address)))
    throw wrongUsage(`"${name}" is not a valid address`, 'Use one such as https://192.0.2.10:7743.')
  const here = address === undefined ? pickNode(flags) : undefined
  if (here && !here.holder) return undefined
  const key = process.env['SWARM_API_KEY']?.trim()
  if (key && /[^\t -~]/.test(key))
    throw wrongUsage(
      'SWARM_API_KEY has a line break or another character that no key has',
      'Set it to the key alone: one word that starts with mcps_.',
    )
  const send = async <Of>(path: string, body?: object, headers = {}): Promise<Of> => {
    const reply = await httpCall({
      socketPath: address === undefined ? (here?.paths.socket ?? '') : new URL(address),
      method: body ? 'POST' : 'GET',
      path,
      headers: {
        ...(here && placeHeaders()),
        ...headers,
        ...(body && { 'content-type': 'application/json' }),
        ...(key ? { authorization: `Bearer ${key}` } : {}),
      },
      body: JSON.stringify(body),
      silenceMsMax: ASK_MS_MAX,
      hangs: here && (() => isSuspended(here)),
    }).catch((error: unknown) => {
      const local = here && unreachable(error, here)
      if (local instanceof SwarmError) throw new SwarmError('SWARM_NO_NODE', local.why, local.next)
      const why = messageOf(error)
      if (codeOf(error) === 'DEPTH_ZERO_SELF_SIGNED_CERT')
        throw new SwarmError(
          'SWARM_NO_NODE',
          `${name} has a certificate that this machine does not trust`,
          "Copy tls.crt from the node's folder, and set NODE_EXTRA_CA_CERTS to its path.",
        )
      throw new SwarmError(
        'SWARM_NO_NODE',
        `${name} does not answer: ${why}`,
        address && connectionHint(codeOf(error)),
      )
    })
    const answer = readJson(await textOf(reply))
    if (answer === undefined)
      throw new SwarmError(
        'SWARM_NO_NODE',
        `${name} answered with status ${reply.statusCode}, but not like a node`,
        reply.statusCode === 413
          ? 'Let the reverse proxy accept bodies of 20 MiB (nginx: client_max_body_size 20m).'
          : 'Check the address, whose path is not used, and the reverse proxy: see docs/proxies.md.',
      )
    if (reply.statusCode === 401)
      throw new SwarmError(
        'SWARM_UNAUTHORIZED',
        `${name} does not accept ${key ? 'the key in SWARM_API_KEY' : 'requests without a key'}`,
        'Make a key there with `mcp-swarm keys new --label ci --scope contribute`, and set SWARM_API_KEY to it.',
      )
    if ((reply.statusCode ?? 500) >= 400) throw fromProblem(answer as ProblemReply)
    return answer as Of
  }
  return Object.assign(send, {
    item: (id: string) => send<never>(`/v1/items/${encodeURIComponent(id)}`),
    runs: (project: string) => send<never>(`/v1/tests/runs?project=${project}`),
  })
}

/** Shortens a text by whole lines, or else before a command in backticks: a part of a command would do something else. */
function shortened(text: string): string {
  if (text.length <= ANNOTATION_CHARS) return text
  const end = text.lastIndexOf('\n', ANNOTATION_CHARS)
  const start =
    end < 0 ? (/^(?:[^`]|`[^`]*`)*/.exec(firstChars(text, ANNOTATION_CHARS))?.[0] ?? '') : text.slice(0, end)
  return `${start}\n… (the rest is in the log)`
}

interface Annotation {
  readonly level: 'error' | 'warning'
  readonly title: string
  readonly text: string
  readonly file?: string
  readonly line?: number
}

/** Prints a line that GitHub shows beside the change. */
export function annotate(
  { file, level, line, text, title }: Annotation,
  stream: NodeJS.WriteStream = process.stdout,
): void {
  if (!process.env['GITHUB_ACTIONS']) return
  const escaped = (value: string): string =>
    inert(plain(value)).replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A')
  const property = (value: string): string => escaped(value).replaceAll(':', '%3A').replaceAll(',', '%2C')
  const place = file === undefined ? '' : `file=${property(file)},line=${line ?? 1},`
  const name = property(firstChars(title, 100))
  stream.write(`::${level} ${place}title=${name}::${escaped(shortened(text))}\n`)
}

/** An entry of GitLab's Code Quality report, which a merge request shows beside the change. */
export interface Issue {
  readonly text: string
  /** Identifies the same issue across reports. */
  readonly key: string
  readonly file: string
  readonly line: number
}

export function reportIssues(
  { codeQuality }: Flags<'ci' | 'forecast'>,
  name: string,
  issues: readonly Issue[],
): void {
  if (codeQuality === undefined) return
  const entries = issues.map(({ file, key, line, text }) => ({
    description: shortened(plain(text)),
    check_name: name,
    fingerprint: shortHash(key, 32),
    severity: 'major',
    location: { path: file, lines: { begin: line } },
  }))
  try {
    writeFileSync(codeQuality, `${JSON.stringify(entries, null, 2)}\n`)
  } catch (error) {
    throw outputError(codeQuality, error)
  }
}
