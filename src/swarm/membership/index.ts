export { isGone, type Member, type MembersEffect } from './context.ts'
export { Members } from './members.ts'
export { type Health, type MembershipMessage, membershipMessages, node, type Role, ROLES } from './messages.ts'
