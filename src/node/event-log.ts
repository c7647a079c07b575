import type { Live } from '../api/gateway/index.ts'
import { counted, type LogLevel } from '../common/index.ts'
import { stateError } from '../common/files/index.ts'
import type { NodeEvent } from '../swarm/requests/index.ts'
import { openAuditLog, repeatedIn } from './audit/index.ts'
import type { Cleanup, NodeContext } from './context.ts'
import { type Log, openLog } from './telemetry/index.ts'

/**
 * Names of events in the field `event` of log lines. Alerts and scripts match on them, so a name never changes its meaning.
 * `docs/running.md` has the same table.
 */
export const LOG_EVENTS = {
  started: 'the node answers requests',
  stopping: 'the node is stopping',
  fault: 'the node ends because of an unhandled error',
  joined: 'another node connected',
  left: 'another node stopped or does not answer',
  leader: 'the leader changed, or there is none',
  stage: 'the stage of the node changed',
  learned: 'items arrived from other nodes',
  fixed: 'a fix arrived for an error that this node could not answer',
  conflicts: 'items were edited on two nodes at once',
  job: 'a background job started or ended',
  request: 'a durable request changed its state',
  audit: 'an entry was added to the audit log',
} as const
export type LogEvent = keyof typeof LOG_EVENTS

export type LoggedEvent = NodeEvent | { readonly type: 'remark'; readonly level: LogLevel; readonly text: string }

type LogOwner = Pick<NodeContext, 'clock' | 'config' | 'name' | 'paths'>

/** Opens the log and the audit log. `emit` sends an event to both, to the dashboard, and to `onEvent`. */
export async function openLogs(node: LogOwner & Cleanup, live: Live, onEvent: (event: LoggedEvent) => void) {
  const { clock, onStop, opened, paths } = node
  const log = opened(openOwnLog(node, (level, text) => live.line(level, text)))
  const emit = (event: LoggedEvent): void => {
    if (event.type === 'audit') {
      const { type: _type, ...auditEvent } = event
      if (!isRepeated(auditEvent)) void audit.record(auditEvent)
    }
    writeEvent(log, event)
    if (event.type !== 'remark' && event.type !== 'audit') live.event(event)
    onEvent(event)
  }
  const audit = await openAuditLog({
    file: paths.audit,
    clock,
    heard: (auditEvent) => live.event({ type: 'audit', ...auditEvent }),
    onTrouble: (why) =>
      why === null
        ? remark('info', 'the audit log can be written again')
        : remark('warn', `the audit log cannot be written: ${why}; entries wait`),
  })
  onStop(async () => {
    await audit.close()
    if (audit.end) log.write('info', `audit log: ends with ${audit.end}`)
  })
  const isRepeated = await repeatedIn(audit)
  const remark = (level: LogLevel, text: string): void => emit({ type: 'remark', level, text })
  return { audit, emit, log, remark }
}

export function openOwnLog({ config, name, paths }: LogOwner, heard: (level: LogLevel, text: string) => void): Log {
  try {
    return openLog({ file: paths.log, level: config.log.level, bytesMax: config.log.bytesMax, node: name, heard })
  } catch (error) {
    throw stateError(paths.log, error)
  }
}

/** Writes a line with the name of its event. */
export const writeNamed = (
  log: Log,
  level: LogLevel,
  event: LogEvent,
  text: string,
  fields: Readonly<Record<string, unknown>> = {},
): void => log.write(level, text, { event, ...fields })

export function writeEvent(log: Log, event: LoggedEvent): void {
  if (event.type === 'note' || event.type === 'remark') return log.write(event.level, event.text)
  const write = (level: LogLevel, text: string, fields?: Readonly<Record<string, unknown>>): void =>
    writeNamed(log, level, event.type, text, fields)
  switch (event.type) {
    case 'joined':
      return write('info', `${event.member.name} joined`, { peer: event.member.id, role: event.member.role })
    case 'left':
      return write('info', `${event.member.name} left: ${event.why}`, { peer: event.member.id })
    case 'learned':
      return write('info', `learned ${counted(event.items, 'item')} from ${event.from.join(', ')}`)
    case 'fixed':
      // Without the error: other members read this log, also with `questions: local`.
      return write('info', `a fix by ${event.from} arrived: ${event.item}`, { item: event.item })
    case 'leader': {
      const { leader, own, reason, term } = event
      if (leader === null) return write('warn', `no leader${reason ? `: ${reason}` : ''}`)
      return write('debug', `${leader}${own ? ' (this node)' : ''} leads, term ${term}`)
    }
    case 'stage':
      return write('debug', `stage ${event.stage}`, { stage: event.stage })
    case 'conflicts':
      return write('debug', `items in conflict: ${event.items}`)
    case 'job':
      return write('info', jobText(event), { job: event.job })
    case 'request':
      return write('debug', `request ${event.id}: ${event.state}${event.node ? ` at ${event.node}` : ''}`)
    case 'audit':
      return write('debug', `audit: ${event.action} ${event.subject}`)
  }
}

const jobText = ({ job, state, text }: Extract<NodeEvent, { type: 'job' }>): string =>
  state === 'done'
    ? `${job}: ${text ?? ''}`
    : state === 'begun'
      ? `runs the job ${job} for the swarm`
      : `stopped the job ${job}`
