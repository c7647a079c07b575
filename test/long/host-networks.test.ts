import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test, type TestContext } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'

const skip = whyNoNetwork({ nft: true })

function machines(t: TestContext, multicastRoute = false): [Home, Home, Home] {
  const network = openNetwork(t, { hosts: 3, multicastRoute })
  return [0, 1, 2].map((host) => new Home(t, network.on(host))) as [Home, Home, Home]
}

function sh(home: Home, script: string): void {
  const [command = '', ...args] = home.on('sh', '-ec', script)
  const { status, stderr } = spawnSync(command, args, { encoding: 'utf8' })
  assert.equal(status, 0, stderr)
}

const tokenOf = async (home: Home): Promise<Record<string, string>> => ({
  MCP_SWARM_TOKEN: (await home.json<{ token: string }>(['token', 'new', '--uses', '2'])).token,
})

/** Waits until `home` is connected to the named node. Returns the relay, or null for a direct connection. */
async function connection(home: Home, name: string): Promise<string | null | undefined> {
  type Nodes = { nodes: { name: string; health: string; through: string | null }[] }
  let through: string | null | undefined
  await until(`${name} is connected`, async () => {
    // A node restarts when it is admitted.
    const { nodes } = await home.ask<Nodes>('/v1/nodes').catch((): Nodes => ({ nodes: [] }))
    through = nodes.find((one) => one.name === name && one.health === 'healthy')?.through
    return through !== undefined
  })
  return through
}

test('nodes that start before their network find each other', { skip }, async (t) => {
  const [ana, ben] = machines(t)
  for (const home of [ana, ben]) sh(home, 'ip addr flush dev eth0')
  await ana.start('ana', '--open')
  await ben.start('ben', '--open')
  sh(ana, 'ip addr add 10.77.0.1/24 brd + dev eth0')
  sh(ben, 'ip addr add 10.77.0.2/24 brd + dev eth0')
  await connection(ana, 'ben')
})

test('a node with a public address listens on it, and puts it in tokens', { skip }, async (t) => {
  const [server, laptop] = machines(t)
  sh(server, 'ip addr flush dev eth0; ip addr add 11.0.0.1/24 dev eth0')
  sh(laptop, 'ip addr flush dev eth0; ip addr add 11.0.0.2/24 dev eth0')
  await server.startWith({ MCP_SWARM_SWARM_HOSTS: '11.0.0.1' }, 'server', '--no-beacon')
  await laptop.startWith(await tokenOf(server), 'laptop', '--no-beacon')
  await connection(server, 'laptop')
})

test("Docker's bridges and addresses on lo keep no interface from tokens and beacons", { skip }, async (t) => {
  const [ana, ben] = machines(t)
  sh(
    ana,
    `for n in $(seq 10 29); do
      ip link add br-0123456789$n up type veth peer name veth$n; ip link set veth$n up
      ip addr add 172.20.$n.1/24 dev br-0123456789$n
      ip addr add 10.255.255.$n/32 dev lo
    done
    ip addr flush dev eth0; ip link add dock0 up type bridge; ip link set eth0 master dock0
    ip addr add 10.77.0.1/24 brd + dev dock0`,
  )
  await ana.start('ana')
  const { discovery } = await ana.status<{ discovery: { source: string; detail: string }[] }>()
  assert.match(discovery.find(({ source }) => source === 'beacon')?.detail ?? '', /sent on lo, dock0/)
  await ben.startWith(await tokenOf(ana), 'ben', '--no-beacon')
  await connection(ana, 'ben')
})

test('two machines that accept only mDNS are connected through a third', { skip }, async (t) => {
  const [ana, ben, cem] = machines(t, true)
  for (const home of [ben, cem])
    sh(
      home,
      `nft 'add table inet t
      add chain inet t in { type filter hook input priority 0; policy drop; }
      add rule inet t in iifname lo accept
      add rule inet t in ct state established,related accept
      add rule inet t in udp dport 5353 accept'`,
    )
  await ana.start('ana')
  const token = await tokenOf(ana)
  await ben.startWith(token, 'ben')
  await cem.startWith(token, 'cem')
  assert.equal(await connection(ben, 'cem'), 'ana')
})

test('a new machine says that it cannot reach the member that it hears', { skip }, async (t) => {
  const [ana, ben] = machines(t)
  sh(
    ana,
    `nft 'add table inet t
    add chain inet t in { type filter hook input priority 0; }
    add rule inet t in tcp dport 7801 reject with icmpx admin-prohibited'`,
  )
  await ana.start('ana')
  await ben.start('ben')
  await until('status names the cause', async () =>
    /none from 10\.77\.0\.1:7801 .*firewall/.test((await ben.cli(['status'])).stdout),
  )
})

test('the beacon is heard on a new interface after others have come and gone', { skip }, async (t) => {
  const [ana] = machines(t)
  // Enough for lo, eth0 and one more.
  sh(ana, 'sysctl -qw net.ipv4.igmp_max_memberships=3')
  await ana.start('ana')
  for (const n of [1, 2]) {
    sh(ana, `ip link add vpn${n} type bridge; ip addr add 10.88.${n}.1/24 dev vpn${n}; ip link set vpn${n} up`)
    const [command = '', ...args] = ana.on('ip', 'maddr', 'show', 'dev', `vpn${n}`)
    await until(`vpn${n} is in the group`, () => String(spawnSync(command, args).stdout).includes('239.77.77.77'))
    sh(ana, `ip link del vpn${n}`)
  }
})
