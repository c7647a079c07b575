export { Admission, MAY_NOT_ADMIT, OTHER_SWARM, SAME_SWARM } from './admission.ts'
export {
  type AdmissionEffect,
  type AdmissionMessage,
  admissionMessages,
  type GuestDecision,
  type Redeem,
  type StoredAdmission,
} from './messages.ts'
export { Authority, type TrustLists } from './authority.ts'
export {
  Appointment,
  Certificate,
  IssuerDelegation,
  mayAdmit,
  proveTicket,
  Revocation,
  type Signer,
  Succession,
  Ticket,
  ticketId,
} from './certificate.ts'
export {
  JOIN_REQUEST_VERSION,
  JoinReply,
  JoinRequest,
  Membership,
  type Pending,
  PENDING_ITSELF,
  rolesFor,
  words,
} from './join-requests.ts'
export { CERTIFICATE_MS, certificateEnd, issue, type Issuer, issuerOf } from './renewal.ts'
export { type SearchSituation, SwarmSearch, targetsOfRound, type UnknownSwarm } from './swarm-search.ts'
