import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { readText } from '../../src/common/files/index.ts'
import { type Finished, finished, until } from './cli.ts'
import type { Scope } from './scope.ts'

const PROJECT = join(import.meta.dirname, '../..')
const INSTALLED = '/opt/mcp-swarm'
const USER_ID = 1000

export const whyNoSystemd = (): string | false =>
  (process.getuid?.() !== 0 || spawnSync('systemd-nspawn', ['--version']).status !== 0) &&
  'needs root and systemd-nspawn'

export interface Container {
  /** Runs a shell script as root. */
  readonly root: (script: string) => Promise<Finished>
  /** Runs a shell script as a user who is logged in. */
  readonly user: (script: string) => Promise<Finished>
}

/**
 * Boots systemd in a container without a network. It has this machine's /usr and the project, both read-only; all
 * other files are new, and end with it.
 */
export async function bootSystemd(t: Scope): Promise<Container> {
  const nspawn = spawn(
    'systemd-nspawn',
    [
      '--directory=/',
      '--volatile=yes',
      `--bind-ro=${PROJECT}:${INSTALLED}`,
      '--private-network',
      `--machine=test-${process.pid}`,
      '--register=no',
      '--keep-unit',
      '--link-journal=no',
      '--console=pipe',
      '--boot',
      'systemd.unit=basic.target',
      'systemd.firstboot=off',
      'systemd.mask=systemd-networkd-wait-online.service',
    ],
    { stdio: 'ignore', env: { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: '1' } },
  )
  const ended = once(nspawn, 'exit')
  const init = (): string => readText(`/proc/${nspawn.pid}/task/${nspawn.pid}/children`).trim()
  t.after(async () => {
    if (init() !== '') process.kill(Number(init()), 'SIGKILL')
    await ended
  })
  await until('systemd runs', () => readText(`/proc/${init()}/comm`) === 'systemd\n')
  const runAs = (id: number, home: string) => (script: string) => {
    const env = [`PATH=${INSTALLED}/bin:/usr/bin:/usr/sbin`, `HOME=${home}`, `XDG_RUNTIME_DIR=/run/user/${id}`]
    const enter = ['--target', init(), '--all', `--setuid=${id}`, `--setgid=${id}`]
    return finished(spawn('nsenter', [...enter, 'env', '-i', ...env, 'sh', '-ec', script]))
  }
  const root = runAs(0, '/root')
  await until('the container has booted', async () => (await root('systemctl is-active basic.target')).code === 0)
  // A login through PAM would start the user's manager, but /etc is empty.
  const { code, stderr } = await root(`
    echo user:x:${USER_ID}:${USER_ID}::/home/user:/bin/sh >>/etc/passwd
    echo user:x:${USER_ID}: >>/etc/group
    install -d -m 700 -o user -g user /home/user /run/user/${USER_ID}
    mkdir -p /etc/systemd/system/user@.service.d
    printf '[Service]\\nPAMName=\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >/etc/systemd/system/user@.service.d/test.conf
    systemctl daemon-reload
    systemctl start --job-mode=ignore-dependencies user@${USER_ID}`)
  if (code !== 0) throw new Error(`the user's manager did not start: ${stderr}`)
  return { root, user: runAs(USER_ID, '/home/user') }
}
