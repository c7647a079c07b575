import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Finished, until } from '../support/cli.ts'
import { bootSystemd, whyNoSystemd } from '../support/systemd.ts'

const skip = whyNoSystemd()
const SYSTEM = '--state-dir /var/lib/mcp-swarm'
const SHARE = 'share --title "Widget cache" --error "Error: the widget cache is corrupt" --action "Remove .widget"'

/** Returns the output of a script that succeeded. */
async function output(running: Promise<Finished>): Promise<string> {
  const { code, stderr, stdout } = await running
  assert.equal(code, 0, stderr)
  return stdout
}

test('a system service', { skip }, async (t) => {
  const { root, user } = await bootSystemd(t)

  await t.test('starts where its dynamic user has no entry in the user database', async () => {
    await output(root(`mcp-swarm service install --system; mcp-swarm ${SHARE} ${SYSTEM}`))
  })

  await t.test("writes a backup to root's /tmp, and restores it from root's home", async () => {
    await output(root(`mcp-swarm backup ${SYSTEM} /tmp/a.backup; mv /tmp/a.backup /root`))
    await output(root(`mcp-swarm backup ${SYSTEM} --force /root/a.backup`))
    assert.equal((await root(`mcp-swarm backup ${SYSTEM} /root/a.backup`)).code, 6)
    assert.match(
      await output(root(`mcp-swarm restore ${SYSTEM} /root/a.backup`)),
      /0 new revisions, [1-9] known already/,
    )
    assert.equal(await output(root('find /var/lib/mcp-swarm/ -name "*.backup"')), '')
  })

  await t.test("names root's file if it is no backup", async () => {
    const { stderr } = await root(`echo text >/root/notes; mcp-swarm restore ${SYSTEM} /root/notes`)
    assert.match(stderr, / \/root\/notes is not a backup/)
  })

  await t.test('tells an ordinary user to use sudo', async () => {
    assert.match((await user(`mcp-swarm restart ${SYSTEM}`)).stderr, /no access to \/var\/lib\/mcp-swarm\n.*sudo/)
    assert.match((await user('mcp-swarm restart')).stderr, new RegExp(`use sudo and ${SYSTEM}`))
  })

  await t.test('can use the files that root left while it was stopped', async () => {
    const script = `mcp-swarm stop ${SYSTEM}; rm /var/lib/mcp-swarm/nodes/*/*.db*; mcp-swarm restore ${SYSTEM} /root/a.backup`
    assert.match(await output(root(script)), /next start: systemctl start mcp-swarm$/m)
    await output(root('systemctl start mcp-swarm'))
    const asked = `mcp-swarm resolve ${SYSTEM} "Error: the widget cache is corrupt"`
    await until('the backup is restored', async () => (await root(asked)).stdout.includes('Remove .widget'))
  })

  await t.test("is not configured in root's settings file", async () => {
    const { code, stderr } = await root(`mcp-swarm config set ${SYSTEM} log.level debug`)
    assert.equal(code, 2)
    assert.match(stderr, /\/etc\/mcp-swarm\/config\.yaml/)
  })

  await t.test('starts again after its token file was deleted', async () => {
    await output(
      root(`
        mcp-swarm token new ${SYSTEM} >/root/token
        mcp-swarm service install --system --name two --token-file /root/token
        rm /root/token
        mcp-swarm restart --name two ${SYSTEM}-two`),
    )
  })

  await t.test('is named in the command that changes its flags', async () => {
    const { stderr } = await root(`mcp-swarm restart --with memory ${SYSTEM}-two`)
    assert.match(stderr, /mcp-swarm service install --system --name two$/m)
  })

  await t.test('that only has a node among its processes is not restarted', async () => {
    const { code, stderr } = await root(`
      systemd-run --unit=runner-mcp-swarm -p Type=forking -E HOME -E PATH mcp-swarm start --detach
      mcp-swarm restart`)
    assert.equal(code, 6)
    assert.match(stderr, /systemctl restart runner-mcp-swarm/)
  })

  await t.test('that cannot start shows the reason', async () => {
    const { stderr } = await root('mcp-swarm service install --system --name three --listen 0.0.0.0:7799')
    assert.match(stderr, /next: .*keys new/)
  })

  await t.test('is named by `uninstall`, which leaves it', async () => {
    const { stderr, stdout } = await user('mcp-swarm uninstall --yes')
    assert.doesNotMatch(stdout, /its service/)
    assert.match(stderr, /a service is left.*sudo mcp-swarm service uninstall --system$/m)
  })
})

test('a user service', { skip }, async (t) => {
  const container = await bootSystemd(t)
  const user = (script: string): Promise<Finished> => container.user(`export XDG_CONFIG_HOME=~/other; ${script}`)
  const servicePid = (): Promise<string> => output(user('systemctl --user show mcp-swarm -p MainPID --value'))

  await t.test("reads the shell's settings file, and warns of its variables", async () => {
    await output(user('mcp-swarm config set share.visibility private'))
    const { stderr } = await user('MCP_SWARM_LOG_LEVEL=debug mcp-swarm service install --no-mdns')
    assert.match(stderr, /does not read MCP_SWARM_LOG_LEVEL/)
    assert.match(await output(user('mcp-swarm config get share.visibility')), /^"private"/)
    assert.match(await output(user('mcp-swarm config get discovery.mdns')), /^false/)
  })

  const dropIn = (text: string): Promise<string> =>
    output(
      user(`
        mkdir -p $XDG_RUNTIME_DIR/systemd/user/mcp-swarm.service.d
        printf '${text}\\n' >$XDG_RUNTIME_DIR/systemd/user/mcp-swarm.service.d/test.conf
        systemctl --user daemon-reload`),
    )

  await t.test('is restarted by `restart`, also beyond its limit of starts', async () => {
    await dropIn('[Unit]\\nStartLimitBurst=1')
    await output(user('mcp-swarm restart'))
    const before = await servicePid()
    await output(user('mcp-swarm restart'))
    assert.ok(![before, '0\n'].includes(await servicePid()))
  })

  await t.test('keeps running if `restart` finds that its program was moved', async () => {
    const before = await servicePid()
    const unit = '$XDG_CONFIG_HOME/systemd/user/mcp-swarm.service'
    const { stderr } = await user(
      `sed -i.old 's|^ExecStart=|&/gone|' ${unit}; mcp-swarm restart || mv ${unit}.old ${unit}`,
    )
    assert.match(stderr, /does not exist\n.*mcp-swarm service install --user/)
    assert.equal(await servicePid(), before)
  })

  await t.test("is not taken for root's own", async () => {
    const { code, stderr } = await container.root(
      'XDG_CONFIG_HOME=/home/user/other mcp-swarm restart --state-dir /home/user/.local/state/mcp-swarm',
    )
    assert.equal(code, 6, stderr)
  })

  await t.test('owns the backup that root asks for', async () => {
    const script = 'mcp-swarm backup --state-dir /home/user/.local/state/mcp-swarm /home/user/a.backup >&2'
    assert.equal(await output(container.root(`${script}; stat -c %U /home/user/a.backup`)), 'user\n')
  })

  await t.test('is started for an agent, instead of a node without its flags', async () => {
    // For a moment after `stop`, systemd still takes the service for active.
    await dropIn('[Service]\\nRemainAfterExit=yes')
    const request = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name: 'swarm_status' } })
    await output(user(`mcp-swarm stop; echo '${request}' | env -u XDG_RUNTIME_DIR mcp-swarm mcp`))
    assert.notEqual(await servicePid(), '0\n')
  })

  await t.test('is removed without a trace while it is stopped', async () => {
    await output(user('systemctl --user stop mcp-swarm; mcp-swarm service uninstall'))
    assert.equal(await output(user('find ~ -name "*.service"')), '')
  })

  await t.test('is installed where ~/.config is a link to XDG_CONFIG_HOME', async () => {
    await output(user('rm -r ~/.config; ln -s other ~/.config; mcp-swarm service install'))
  })

  await t.test('is not looked for by a user without a home folder', async () => {
    const { code, stderr } = await container.root(
      'setpriv --reuid 4711 env -u HOME mcp-swarm status --state-dir /tmp/none',
    )
    assert.equal(code, 3, stderr)
  })

  await t.test('can be started right after `stop`', async () => {
    await output(user('rm -r $XDG_RUNTIME_DIR/systemd/user/mcp-swarm.service.d; systemctl --user daemon-reload'))
    const before = await servicePid()
    await output(user('mcp-swarm stop; systemctl --user start mcp-swarm'))
    assert.ok(![before, '0\n'].includes(await servicePid()))
  })

  await t.test('keeps its node after the machine was renamed', async () => {
    await output(container.root('hostname cafe'))
    assert.match(await output(user('mcp-swarm restart')), /test-\S+ runs as a service/)
  })

  await t.test('says how to keep its node on another machine', async () => {
    const advice = /service uninstall --user && mcp-swarm service install --user --name test-/
    await output(container.root('hostname second'))
    await output(user('rm ~/.local/state/mcp-swarm/nodes/*/machine'))
    assert.match((await user('mcp-swarm restart')).stderr, advice)
    await output(user('mcp-swarm service uninstall; rm -r ~/.local/state/mcp-swarm/nodes/second'))
    assert.match((await user('mcp-swarm service install')).stderr, advice)
  })

  await t.test('leaves its swarm with `uninstall`', async () => {
    const members = async (): Promise<string> => (await container.root('mcp-swarm leader')).stdout
    const token = (await output(user('mcp-swarm token'))).trim()
    await output(container.root(`MCP_SWARM_TOKEN=${token} mcp-swarm start --detach --name other`))
    await until('both are members', async () => /members +2/.test(await members()))
    assert.equal((await user('mcp-swarm uninstall --yes --force')).stderr, '')
    assert.match(await members(), /members +1/)
  })
})
