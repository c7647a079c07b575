/*
 * The main file of the single executable. It unpacks the program into the state directory once, and runs it from there:
 * native modules and threads need files. Only this file has the program's parts as assets.
 */
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { getAsset, getRawAsset } from 'node:sea'
import { asSwarmError } from '../common/index.ts'
import { makeTemporaryFolder } from '../common/files/index.ts'
import { type BuildManifest, makeCopy, programsIn, stateDirOf } from './own-copy.ts'
import { VERSION } from './version.ts'

const args = process.argv.slice(2)

if (args.length === 1 && (args[0] === '--version' || args[0] === '-V')) console.log(VERSION)
else {
  const folder = unpack()
  if (folder === undefined) process.exitCode = 78
  else createRequire(join(folder, 'main.js'))('./main.js')
}

function unpack(): string | undefined {
  const manifest = JSON.parse(getAsset('build.json', 'utf8')) as BuildManifest
  const put = (file: string, to: string): void =>
    writeFileSync(to, new Uint8Array(getRawAsset(file)), { flush: true })
  const usual = (): string => programsIn(stateDirOf(args))
  const temporary = (): string => join(makeTemporaryFolder(), 'program')
  const reasons: string[] = []
  for (const parent of [usual, temporary]) {
    try {
      const folder = makeCopy(parent(), manifest, put)
      for (const reason of reasons) console.error(`! ${reason}; the program runs from ${folder}`)
      return folder
    } catch (error) {
      const { code, message, next = '' } = asSwarmError(error)
      if (code === 'SWARM_RUNTIME') return refuse(message, next)
      reasons.push(reasonOf(error))
    }
  }
  return refuse(
    `mcp-swarm cannot unpack itself: ${reasons.join('; ')}`,
    'set TMPDIR to a folder that is writable and not mounted with noexec',
  )
}

function refuse(why: string, next: string): undefined {
  console.error(`error: ${why}\n  next: ${next}`)
}

function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException
  if (code !== 'ERR_DLOPEN_FAILED') return message
  const [file = message] = message.split(':')
  return message.includes('failed to map') ? `programs cannot run from ${file} (noexec)` : message
}
