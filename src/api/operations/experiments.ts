import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { line } from '../../answer/schemas/index.ts'
import { Background, Experiment } from '../../capture/proofs/index.ts'
import type { CommandPlace } from '../../capture/runs/index.ts'
import { badInput } from '../../common/index.ts'
import { placeOf } from '../http/index.ts'
import { limitsOf, originOf, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'

/* The records around `mcp-swarm why`. That command runs the experiment itself. */

function ownersPlace(request: FastifyRequest, command: string): CommandPlace {
  const place = placeOf(request, command)
  if (!place) throw badInput('only the owner of the node reports experiments', 'Use `mcp-swarm why`.')
  return place
}

export const experimentsOperations = [
  operation('POST /v1/experiments/start', {
    summary: "Get what the log knows about a command of the owner, and the checkout's last failed one.",
    scope: 'admin',
    body: z.strictObject({ command: line(4_000).optional() }),
    reads: true,
    answer: {
      background: Background.optional(),
      last_failed: z.object({ command: z.string(), folder: z.string() }).optional(),
    },
    handle: async ({ body: { command }, request }, { proofs, recorder }) => {
      const place = ownersPlace(request, command ?? '')
      await recorder.settled(place.cwd)
      if (command !== undefined) return { background: await proofs.background(place) }
      const { command: failed, folder = '' } = proofs.lastFailed(place.cwd) ?? {}
      return { last_failed: failed === undefined ? undefined : { command: failed, folder } }
    },
  }),
  operation('POST /v1/experiments', {
    summary: 'Record the runs of an experiment, and what it has proven.',
    scope: 'admin',
    body: Experiment.extend({ command: line(4_000) }),
    reads: true,
    answer: { recorded: z.boolean().describe('False if capture is off.') },
    handle: async ({ body: { command, ...experiment }, request }, parts) => {
      const place = ownersPlace(request, command)
      if (limitsOf(request).mode === 'off' || (await parts.whyCaptureOff(place.cwd))) return { recorded: false }
      await parts.proofs.record({ ...place, origin: await originOf(parts, request, placeIn(request)) }, experiment)
      return { recorded: true }
    },
  }),
]
