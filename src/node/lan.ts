import { X509Certificate } from 'node:crypto'
import { hostname, networkInterfaces } from 'node:os'
import type { Keyring } from '../api/access/index.ts'
import type { Gateway, LanOptions } from '../api/gateway/index.ts'
import { loadCertificate, type TlsCertificate, userCertificate } from '../api/gateway/tls/index.ts'
import { apiExpiryWarnings, asSwarmError, dayText, SwarmError } from '../common/index.ts'
import { newKeyCommand, nodeFlags, type NodePaths } from '../common/files/index.ts'
import { type Config, listenAddress } from './config/index.ts'
import type { NodeContext } from './context.ts'

export type Lan = LanOptions & ReturnType<typeof served>

/**
 * Returns the options of the listeners for other machines; null if none is configured. Requires a certificate, and
 * that a key was created. Expired keys only cause a warning, so that a service comes back after a reboot. Throws SWARM_BAD_CONFIG, SWARM_STATE_DIR.
 */
export async function prepareLan(
  { clock, config, name, paths, remark }: NodeContext,
  keys: Keyring,
): Promise<Lan | null> {
  const { hosts, listen, tlsCert, tlsKey } = config.api
  const addresses = listen.map(listenAddress).filter((address) => address !== undefined)
  if (addresses.length === 0) return null
  if (!keys.hasMade) throw noLanKey(config, { name, paths })
  const certificate = await loadCertificate({
    certFile: tlsCert,
    keyFile: tlsKey,
    ownCert: paths.tlsCert,
    ownKey: paths.tlsKey,
    subject: `mcp-swarm ${name}`,
    hosts: [...hosts, ...addresses.map(({ host }) => host).filter((host) => !isWildcard(host))],
    alsoHosts: addresses.some(({ host }) => isWildcard(host)) ? ownNames() : [],
    clock,
  })
  if (certificate.remark !== null) remark('warn', certificate.remark)
  return { addresses, ...served(certificate) }
}

/** Returns a certificate with the facts that the status shows. */
function served({ cert, fingerprint, key }: TlsCertificate) {
  const { validFromDate: from, validToDate: to } = new X509Certificate(cert)
  return { cert, key, facts: { fingerprint, valid_from: from.toISOString(), expires: to.toISOString() } }
}

/**
 * Returns a function to call regularly. It serves the user's certificate when its files were renewed, and logs each
 * warning about expiry once a day. The node's own certificate is renewed only by a start, because clients have a copy.
 */
export function expiryCheck(
  context: NodeContext,
  keys: Pick<Keyring, 'list'>,
  lan: Lan | null,
  gateway: Pick<Gateway, 'setCertificate'>,
): () => void {
  const { clock, config, remark } = context
  const commands = { flags: nodeFlags(context), newKey: newKeyCommand(context) }
  const isValid = ({ facts }: Pick<Lan, 'facts'>): boolean =>
    Date.parse(facts.valid_from) <= clock.now() && clock.now() < Date.parse(facts.expires)
  const reload = (): readonly string[] => {
    try {
      const read = lan && userCertificate(config.api.tlsCert, config.api.tlsKey)
      if (!read || read.cert === lan.cert) return []
      const next = served(read)
      if (isValid(lan) && !isValid(next))
        return [
          `the API keeps its present certificate: api.tlsCert is valid only from ${next.facts.valid_from} to ${next.facts.expires}`,
        ]
      gateway.setCertificate(read)
      Object.assign(lan, next)
      remark('info', `the API uses a new certificate with the SHA-256 fingerprint ${read.fingerprint}`)
      return []
    } catch (error) {
      return [`the API keeps its present certificate: ${asSwarmError(error).why}`]
    }
  }
  let logged = { day: '', texts: [] as readonly string[] }
  return () => {
    const day = dayText(clock.now())
    const texts = [
      ...reload(),
      ...apiExpiryWarnings(keys.list(), lan?.facts ?? null, clock.now(), commands).map(
        ({ next, why }) => `${why}: ${next}`,
      ),
    ]
    for (const text of texts) if (day !== logged.day || !logged.texts.includes(text)) remark('warn', text)
    logged = { day, texts }
  }
}

export const noLanKey = ({ api }: Config, node: { readonly name: string; readonly paths: NodePaths }): SwarmError =>
  new SwarmError(
    'SWARM_BAD_CONFIG',
    `api.listen (${api.listen.join(', ')}) opens the API to other machines, but there is no valid API key for them`,
    `Create one first: ${newKeyCommand(node)}`,
  )

const isWildcard = (host: string): boolean => ['0.0.0.0', '::', '0:0:0:0:0:0:0:0'].includes(host)

/** Present names and addresses of this machine. */
function ownNames(): readonly string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? [])
  const outer = addresses.filter(({ internal, scopeid }) => !internal && !scopeid).map(({ address }) => address)
  return [hostname(), ...outer].filter((name) => /^[\w.:-]+$/.test(name))
}
