import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { API_NOTICE_MS, type Clock, SwarmError } from '../../../common/index.ts'
import { readReason, readSecret, replaceSecret } from '../../../common/files/index.ts'
import type { Names } from './self-signed.ts'

/** A chain of a few certificates, or an RSA key. */
const PEM_BYTES_MAX = 256 * 1024
const WHAT = 'the TLS key'

export interface TlsCertificate {
  readonly cert: string
  readonly key: string
  /** SHA-256 of the certificate, as browsers show it: `AB:CD:…`. */
  readonly fingerprint: string
  /** A notice for the user, if any. */
  readonly remark: string | null
}

interface CertificateOptions extends Names {
  /** The user's files; both or neither. */
  readonly certFile?: string | undefined
  readonly keyFile?: string | undefined
  /** Where the node's own certificate is stored. */
  readonly ownCert: string
  readonly ownKey: string
  /**
   * The machine's other current names and addresses. A new certificate includes them, but a change does not renew it.
   */
  readonly alsoHosts: readonly string[]
  readonly clock: Clock
}

/**
 * Returns the user's certificate, or the node's own, created when first needed. Throws SWARM_BAD_CONFIG,
 * SWARM_STATE_DIR.
 */
export async function loadCertificate(options: CertificateOptions): Promise<TlsCertificate> {
  return userCertificate(options.certFile, options.keyFile) ?? own(options)
}

/** Reads the user's certificate; undefined if none is set. Throws like `loadCertificate`. */
export function userCertificate(
  certFile: string | undefined,
  keyFile: string | undefined,
): TlsCertificate | undefined {
  if (certFile === undefined && keyFile === undefined) return undefined
  if (certFile === undefined || keyFile === undefined)
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      'only one of api.tlsCert and api.tlsKey is set',
      'Set both, or neither to use a certificate made by the node.',
    )
  const cert = readPem(certFile, 'api.tlsCert')
  const key = readSecret(keyFile, WHAT, PEM_BYTES_MAX)?.toString()
  if (!key) throw notUsable(keyFile, 'api.tlsKey', 'there is no such file')
  const x509 = parse(() => new X509Certificate(cert), certFile, 'api.tlsCert')
  const privateKey = parse(() => createPrivateKey(key), keyFile, 'api.tlsKey')
  if (!x509.checkPrivateKey(privateKey)) throw notUsable(keyFile, 'api.tlsKey', `it is not the key of ${certFile}`)
  return { cert, key, fingerprint: x509.fingerprint256, remark: null }
}

function readPem(file: string, setting: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    throw notUsable(file, setting, readReason(error))
  }
}

function parse<Value>(read: () => Value, file: string, setting: string): Value {
  try {
    return read()
  } catch {
    throw notUsable(
      file,
      setting,
      `it is not in PEM format${setting === 'api.tlsKey' ? ', or has a passphrase' : ''}`,
    )
  }
}

const notUsable = (file: string, setting: string, why: string): SwarmError =>
  new SwarmError(
    'SWARM_BAD_CONFIG',
    `${setting} names ${file}: ${why}`,
    `Correct ${setting}, or unset it to use a certificate made by the node.`,
  )

async function own(options: CertificateOptions): Promise<TlsCertificate> {
  const { alsoHosts, clock, hosts, ownCert, ownKey, subject } = options
  const kept = readOwn(ownCert, ownKey)
  const why = kept === undefined ? null : staleness(kept.x509, hosts, clock)
  if (kept && why === null)
    return { ...kept.pair, fingerprint: kept.x509.fingerprint256, remark: movedRemark(kept.x509, alsoHosts) }
  // Most starts need no new certificate, and its library takes memory.
  const { selfSigned } = await import('./self-signed.ts')
  const made = selfSigned({ subject, hosts: [...new Set([...hosts, ...alsoHosts])] }, clock.now())
  // The key is written first: a certificate without its key is replaced at the next start.
  replaceSecret(ownKey, made.key, WHAT)
  replaceSecret(ownCert, made.cert, 'the certificate')
  const { fingerprint256 } = new X509Certificate(made.cert)
  const remark =
    why === null
      ? 'created a certificate for the API'
      : `created a new certificate for the API: ${why}; give ${ownCert} to its clients`
  return { ...made, fingerprint: fingerprint256, remark }
}

/** Returns a warning if the machine has none of the IPv4 addresses in its certificate. Those of IPv6 change daily. */
function movedRemark(x509: X509Certificate, alsoHosts: readonly string[]): string | null {
  const addresses = alsoHosts.filter((host) => isIP(host) === 4)
  return addresses.length === 0 || addresses.some((address) => x509.checkIP(address))
    ? null
    : `the certificate of the API does not cover ${addresses.join(', ')}; if clients use that address, add it to api.hosts and restart`
}

function readOwn(certFile: string, keyFile: string) {
  const [cert, key] = [certFile, keyFile].map((file) => readSecret(file, WHAT, PEM_BYTES_MAX))
  if (!cert || !key) return undefined
  const pair = { cert: cert.toString(), key: key.toString() }
  try {
    const x509 = new X509Certificate(pair.cert)
    return x509.checkPrivateKey(createPrivateKey(pair.key)) ? { pair, x509 } : undefined
  } catch {
    return undefined
  }
}

function staleness(x509: X509Certificate, hosts: readonly string[], clock: Clock): string | null {
  if (Date.parse(x509.validTo) - clock.now() < API_NOTICE_MS) return 'the old one expires soon'
  const missing = hosts.find((host) => (isIP(host) ? x509.checkIP(host) : x509.checkHost(host)) === undefined)
  return missing === undefined ? null : `the old one did not cover ${missing}`
}
