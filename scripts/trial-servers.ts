/** Servers that trials of built-in fixes use. Each keeps its files in `base`, the home folder of the trials. */
import { type ChildProcess, spawn } from 'node:child_process'
import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export interface TrialHost {
  readonly base: string
  readonly env: NodeJS.ProcessEnv
  /** Runs a shell command, and returns whether it succeeded. */
  readonly succeeds: (command: string) => boolean
}

/** Starts a server. Returns a function that stops it; undefined where it is not installed. */
type Start = (host: TrialHost) => (() => void) | undefined

/** Returns a function that stops the processes, if the command succeeds. Otherwise it stops them at once. */
function ifReady({ succeeds }: TrialHost, command: string, processes: readonly ChildProcess[]): ReturnType<Start> {
  const stop = (): void => processes.forEach((one) => one.kill('SIGKILL'))
  if (succeeds(command)) return stop
  stop()
  return undefined
}

/** PostgreSQL, without a port. */
export const startPostgres: Start = ({ base, succeeds }) => {
  const [bin] = globSync('/usr/lib/postgresql/*/bin')
  if (bin === undefined) return undefined
  const data = join(base, 'pg')
  mkdirSync(data)
  // PostgreSQL refuses to run as root.
  const isRoot = process.getuid?.() === 0
  const own = (command: string): boolean => succeeds(isRoot ? `runuser -u postgres -- ${command}` : command)
  if (isRoot) succeeds(`chown postgres ${data}`)
  own(`${bin}/initdb -D ${data} -U postgres -A trust`)
  if (!own(`${bin}/pg_ctl -D ${data} -w -l ${data}/log -o "-k ${data} -c listen_addresses='' -F" start`))
    return undefined
  return () => void own(`${bin}/pg_ctl -D ${data} -m immediate stop`)
}

/** MySQL, without a port. */
export const startMysql: Start = (host) => {
  const { base, env, succeeds } = host
  const socket = join(base, 'mysql.sock')
  // This file overrides the settings of the machine, which may name another server.
  writeFileSync(join(base, '.my.cnf'), `[client]\nprotocol=socket\nhost=localhost\nsocket=${socket}\nuser=root\n`)
  const options = ['--no-defaults', '--user=root', `--datadir=${join(base, 'mysql')}`, `--socket=${socket}`]
  if (!succeeds(`mysqld ${options.join(' ')} --initialize-insecure`)) return undefined
  const server = spawn('mysqld', [...options, '--skip-networking', '--mysqlx=0'], { env, stdio: 'ignore' })
  return ifReady(host, 'mysqladmin --wait=10 ping', [server])
}

const KUBERNETES_PORT = 26_443

/** The API server of Kubernetes on loopback, without nodes and controllers. `~/.kube/config` exists while it runs. */
export const startKubernetes: Start = (host) => {
  const { base, env, succeeds } = host
  if (!succeeds('command -v etcd && command -v kube-apiserver && command -v kubectl')) return undefined
  const cwd = join(base, '.kube')
  mkdirSync(cwd, { recursive: true })
  const token = randomUUID()
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(cwd, 'accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }))
  writeFileSync(join(cwd, 'tokens.csv'), `${token},admin,admin,system:masters\n`)
  const cluster = {
    server: `https://127.0.0.1:${KUBERNETES_PORT}`,
    'certificate-authority': join(cwd, 'apiserver.crt'),
  }
  const config = {
    clusters: [{ name: 'trial', cluster }],
    users: [{ name: 'admin', user: { token } }],
    contexts: [{ name: 'trial', context: { cluster: 'trial', user: 'admin' } }],
    'current-context': 'trial',
  }
  writeFileSync(join(cwd, 'config'), JSON.stringify(config), { mode: 0o600 })
  const start = (program: string, flags: Readonly<Record<string, string | number>>): ChildProcess =>
    spawn(
      program,
      Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
      { cwd, env, stdio: 'ignore' },
    )
  // etcd requires a port in the name of a unix socket.
  const [clients, peers] = ['unix://etcd:1', 'unix://etcd:2']
  const etcd = start('etcd', {
    'listen-client-urls': clients,
    'advertise-client-urls': clients,
    'listen-peer-urls': peers,
    'initial-advertise-peer-urls': peers,
    'initial-cluster': `default=${peers}`,
  })
  const server = start('kube-apiserver', {
    'etcd-servers': clients,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'secure-port': KUBERNETES_PORT,
    'cert-dir': cwd,
    'token-auth-file': 'tokens.csv',
    'authorization-mode': 'RBAC',
    'service-account-issuer': 'trial',
    'service-account-key-file': 'accounts.key',
    'service-account-signing-key-file': 'accounts.key',
    'disable-admission-plugins': 'ServiceAccount',
    'endpoint-reconciler-type': 'none',
  })
  const ready = 'for try in $(seq 40); do kubectl get service kubernetes && exit; sleep 1; done; exit 1'
  const stop = ifReady(host, ready, [server, etcd])
  if (!stop) rmSync(join(cwd, 'config'))
  return stop
}
