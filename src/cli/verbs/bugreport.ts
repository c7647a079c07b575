import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { homedir, release, userInfo } from 'node:os'
import { resolve } from 'node:path'
import { codeOf, orUndefined, SwarmError } from '../../common/index.ts'
import { outputError, tryRemove } from '../../common/files/index.ts'
import { redact } from '../../privacy/safety/index.ts'
import { type Common, nameArgs, pickNode } from '../client.ts'
import { ownCommand } from '../launcher.ts'
import { show } from '../print.ts'

/** Commands whose output helps to find a fault. Only `status` shows knowledge: a title, which is left out. */
const PARTS = ['version', 'doctor', 'status', 'nodes', 'leader', 'config list', 'logs --level info -n 500'] as const
/** Time limit per command, so that a hanging node can be reported too. Milliseconds. */
const PART_MS_MAX = 20_000

/** Never matches. */
const NOTHING = /(?!)/g

/** Returns `root`, which is not masked, for a user without an entry in /etc/passwd. */
const userName = (): string => orUndefined(() => userInfo().username) ?? 'root'

/** The line of `status` with the title of an item. */
const THANKS = /^ +thanks .*\n/gm
/** The folder of a project's settings file, and the setting that lists projects: both name projects. */
const PROJECT_FOLDER = /(?<!\S)(?:~|[A-Z]:)?[\\/][^\n,]*?(?=[\\/]\.mcp-swarm\.yaml)/g
const PROJECT_LIST = /(?<=^memory\.projects +\[).+(?=\])/gm

/** A host name in a URL, in a multiaddr or before a port, but not a file in a stack trace. */
const HOST =
  /(?<=(?:\w:\/\/(?:[^\s/]*@)?|\/dns(?:4|6|addr)?\/))[\w-]+(?:\.[\w-]+)+|(?<=[\s"])[\w-]+(?:\.[\w-]+)+(?=:\d+(?!:?\d))/g
/** The values of the settings that list host names. */
const HOST_LIST = /(?<=^(?:api\.hosts|swarm\.hosts|discovery\.bootstrap) +\[).+(?=\])/gm

/** Matches each host name that the text has in an address or a setting, also where it stands alone. */
function hostsIn(text: string): RegExp {
  const listed = text
    .match(HOST_LIST)
    ?.join()
    .match(/[\w-]+(?:\.[\w-]+)+/g)
  const names = [...new Set([...(text.match(HOST) ?? []), ...(listed ?? [])])].sort((a, b) => b.length - a.length)
  return names.length === 0 ? NOTHING : new RegExp(`\\b(?:${names.map(RegExp.escape).join('|')})\\b`, 'g')
}

/**
 * Removes secrets, the user name, the home folder and what names a project or an item. Replaces IP addresses and host
 * names with numbered placeholders.
 */
export function anonymous(text: string, home: string = homedir(), user: string = userName()): string {
  const hosts = new Map<string, string>()
  const numbered = (address: string): string => {
    if (/^(?:127\.|0\.0\.0\.0$|::1?$)/.test(address)) return address
    if (!hosts.has(address)) hosts.set(address, `address-${hosts.size + 1}`)
    return hosts.get(address) ?? address
  }
  return redact(text)
    .text.replaceAll(THANKS, '')
    .replaceAll(PROJECT_FOLDER, '…')
    .replaceAll(PROJECT_LIST, '…')
    .replaceAll(hostsIn(text), numbered)
    .replaceAll(home.length > 1 ? home : NOTHING, '~')
    .replaceAll(user === 'root' ? NOTHING : new RegExp(`\\b${RegExp.escape(user)}\\b`, 'g'), 'user')
    .replaceAll(/\b(?:\d{1,3}\.){3}\d{1,3}\b/g, numbered)
    .replaceAll(/(?<!\w)[\da-f]*:[\da-f:]*[\da-f]\b/gi, (found) => (isIPv6(found) ? numbered(found) : found))
}

export function bugreport(file: string | undefined, flags: Common): number {
  try {
    pickNode(flags)
  } catch (error) {
    // With several nodes and no --name, each part would have only this error. Other errors belong in the report.
    if (error instanceof SwarmError && error.code === 'SWARM_USAGE') throw error
  }
  const [program, ...before] = ownCommand()
  const place = [...nameArgs(flags), ...(flags.stateDir === undefined ? [] : ['--state-dir', flags.stateDir])]
  const parts = PARTS.map((part) => {
    const args = [...before, ...part.split(' '), ...(part === 'version' ? [] : place)]
    const { status, stderr, stdout } = spawnSync(program, args, { encoding: 'utf8', timeout: PART_MS_MAX })
    return `## mcp-swarm ${part}  (exit code ${status ?? 'none: it did not end'})\n\n${stdout}${stderr}`
  })
  const target = resolve(file ?? `mcp-swarm-report-${new Date().toISOString().slice(0, 10)}.txt`)
  try {
    writeFileSync(target, anonymous([`${process.platform} ${release()}`, ...parts].join('\n\n')), {
      mode: 0o600,
      flag: 'wx',
    })
  } catch (error) {
    // An incomplete file would make the next attempt fail.
    if (codeOf(error) === 'ENOSPC') tryRemove(target)
    if (codeOf(error) !== 'EEXIST') throw outputError(target, error)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `${target} exists already`,
      'Choose another file: mcp-swarm bugreport FILE',
    )
  }
  const content =
    '  without secrets, addresses and your name. It has names of nodes and folders: read it before you send it'
  return show(flags, { schema: 1, file: target }, () => `wrote ${target}\n${content}`)
}
