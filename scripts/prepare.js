// npm's script `prepare`. It is JavaScript, so that an old Node.js gets as far as the message of `scripts/install`.
import { execSync, spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'

if (process.platform !== 'win32')
  process.exit(spawnSync('sh', ['scripts/install', 'prepare'], { stdio: 'inherit' }).status ?? 1)

// Standard output is for the result of `npm pack`, and the flags of the calling npm are not meant for `npm ci`.
const isFlag = (name) => /^npm_config_(?:global|location|dry_run)$/i.test(name)
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !isFlag(name)))
const run = (command) => execSync(command, { env, stdio: ['ignore', 2, 2] })
if (!existsSync('node_modules/esbuild')) run('npm ci --ignore-scripts --include=dev --no-audit --no-fund')
run('node scripts/build.ts')

// npm starts a command with the program in its first line, and Windows has no `sh`. Only npm's temporary clone is changed.
if (/[\\/]_cacache[\\/]tmp[\\/]/.test(process.cwd()))
  writeFileSync('bin/mcp-swarm', "#!/usr/bin/env node\nimport '../dist/main.js'\n")
