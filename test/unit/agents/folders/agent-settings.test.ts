import assert from 'node:assert/strict'
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { CLIENTS } from '../../../../src/agents/clients/index.ts'
import { entryTarget, hookTargets } from '../../../../src/agents/connect/clients.ts'
import { readAgentSettings } from '../../../../src/agents/folders/agent-settings.ts'
import { AGENT_HOMES } from '../../../support/cli.ts'
import { scratch } from '../../../support/storage.ts'

test('every file with a server or a hook of a supported agent is a setting, and no instructions are', (t) => {
  const home = realpathSync(scratch(t))
  const variables = [...AGENT_HOMES, 'CLINE_DATA_DIR', 'OPENCODE_CONFIG_DIR', 'XDG_CONFIG_HOME']
  const moved = Object.fromEntries(variables.map((name, at) => [name, join(home, `moved-${at}`)]))
  for (const env of [{}, moved])
    for (const platform of ['darwin', 'linux', 'win32'] as const)
      for (const scope of ['project', 'user'] as const)
        for (const client of CLIENTS) {
          const isSetting = readAgentSettings(home, env)
          const place = { home, project: join(home, 'shop'), env, platform }
          for (const target of [entryTarget(client, scope, place), ...hookTargets(client, scope, place)])
            if (target) assert.ok(isSetting(target.file), target.file)
          const instructions = client.instructions(scope, place)
          if (instructions) assert.ok(!isSetting(instructions), instructions)
        }
})

test('credentials and permissions are settings, also behind links; notes and files of other programs are not', (t) => {
  const home = realpathSync(scratch(t))
  mkdirSync(join(home, 'dotfiles/codex'), { recursive: true })
  mkdirSync(join(home, '.claude'))
  writeFileSync(join(home, 'dotfiles/claude.json'), '{}')
  symlinkSync(join(home, 'dotfiles/codex'), join(home, '.codex'))
  symlinkSync(join(home, 'dotfiles/claude.json'), join(home, '.claude/settings.json'))
  const isSetting = readAgentSettings(home, {})
  const settings = `.claude/.credentials.json .claude-work/settings.json .Claude/Settings.json .claude.json.backup
    .gemini/oauth_creds.json .gemini/.env .local/share/opencode/auth.json .cline/data/secrets.json
    .claude/skills/a/.claude/settings.json dotfiles/claude.json dotfiles/codex/auth.json dotfiles/codex/rules/default.rules`
  const others = `.claude/agents/review.md .claude/skills/pdf/fill.py shop/.cursor/rules/style.mdc .gemini/commands/plan.toml
    dotfiles/codex/AGENTS.md dotfiles/codex.json notes/settings.json notes/hooks/use-cart.ts`
  for (const path of settings.split(/\s+/)) assert.ok(isSetting(join(home, path)), path)
  for (const path of others.split(/\s+/)) assert.ok(!isSetting(join(home, path)), path)
})
