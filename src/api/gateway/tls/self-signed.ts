import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import * as x509 from '@peculiar/asn1-x509'
import { DAY_MS, firstChars } from '../../../common/index.ts'

export interface Names {
  /** Shown by browsers; identifies the node. */
  readonly subject: string
  /** Host names and IP addresses that it is valid for. */
  readonly hosts: readonly string[]
}

/** The longest validity that all systems accept for a certificate trusted by hand (825 days). */
const VALID_MS = 825 * DAY_MS
/** Valid from a day earlier, because clocks of other machines may be behind. */
const EARLIER_MS = DAY_MS
const ECDSA_SHA256 = '1.2.840.10045.4.3.2'
const COMMON_NAME = '2.5.4.3'

/** Creates a self-signed server certificate, P-256. PEM. */
export function selfSigned({ hosts, subject }: Names, now: number): { readonly cert: string; readonly key: string } {
  const { privateKey: key, publicKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'der' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  })
  const value = new x509.AttributeValue({ utf8String: firstChars(subject, 64) })
  const name = new x509.Name([
    new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: COMMON_NAME, value })]),
  ])
  const signatureAlgorithm = new x509.AlgorithmIdentifier({ algorithm: ECDSA_SHA256 })
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The first byte makes it positive, and of full length.
    serialNumber: Uint8Array.of(1, ...randomBytes(15)).buffer,
    signature: signatureAlgorithm,
    issuer: name,
    subject: name,
    validity: new x509.Validity({ notBefore: new Date(now - EARLIER_MS), notAfter: new Date(now + VALID_MS) }),
    subjectPublicKeyInfo: AsnConvert.parse(publicKey, x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions([
      // Not a certificate authority: trusting it means trusting this node, and nothing that it could sign.
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints(), true),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.digitalSignature), true),
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth])),
      extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(hosts.map(generalName))),
    ]),
  })
  const signatureValue = Uint8Array.from(sign('sha256', der(tbsCertificate), key)).buffer
  const signed = new x509.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue })
  return { cert: new X509Certificate(der(signed)).toString(), key }
}

const der = (value: object): Buffer => Buffer.from(AsnConvert.serialize(value))

const extension = (extnID: string, value: object, critical = false): x509.Extension =>
  new x509.Extension({ extnID, critical, extnValue: new OctetString(der(value)) })

function generalName(host: string): x509.GeneralName {
  if (isIP(host) === 0) return new x509.GeneralName({ dNSName: host })
  // The URL parser gives the canonical form of IPv6: hexadecimal groups, without a dotted end.
  const iPAddress = isIP(host) === 4 ? host : new URL(`http://[${host.split('%')[0]}]`).hostname.slice(1, -1)
  return new x509.GeneralName({ iPAddress })
}
