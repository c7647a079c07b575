import { z } from 'zod'
import { type Contracts, count, list, replyShape, returns, time } from './contract.ts'

const LEADER_ERRORS = [
  'SWARM_NO_LEADER',
  'SWARM_UNCONFIRMED',
  'SWARM_TIMEOUT',
  'SWARM_CONFLICT',
  'SWARM_TOO_LARGE',
] as const

const head = {
  name: z.string(),
  version: count,
  /** Value for `If-Match`. */
  etag: z.string(),
  shipped: z.boolean(),
  /** True when written by a member of this swarm. */
  changed: z.boolean(),
  at: time.nullable(),
  by: z.string().nullable(),
}
const Fields = z.looseObject({ name: z.string(), description: z.string() })
const Whole = replyShape({ ...head, personality: Fields, prompt: z.string(), boundaries: z.array(z.string()) })
const choices = {
  swarm: z.string().nullable(),
  projects: z.record(z.string(), z.string()),
  agents: z.record(z.string(), z.string()),
}
const PARAMS = { name: 'The name of a personality.' } as const

/** Routes for the style of answers. */
export const personalityContracts = {
  'GET /get_personality': returns(
    'Get a personality with its prompt: by name, or the one used for the caller.',
    {
      name: z.string(),
      version: count,
      description: z.string(),
      tone: z.record(z.string(), z.number()),
      language: z.string(),
      voice: z.object({ person: z.string(), emoji: z.boolean() }),
      rules: z.array(z.string()),
      phrases: z.record(z.string(), z.string()),
      on_error: z.string(),
      boundaries: z.array(z.string()),
      prompt: z.string(),
      chosen_by: z.enum(['name', 'client', 'project', 'swarm', 'node', 'default']),
    },
    {
      content: { type: 'text/plain', what: 'The personality; with `format=prompt` only its prompt, as text.' },
      takes: ['If-None-Match'],
      gives: ['ETag'],
      errors: ['SWARM_NOT_FOUND'],
    },
  ),
  'GET /v1/personalities': returns('List all personalities.', {
    personalities: list({ ...head, description: z.string(), language: z.string(), languages: z.array(z.string()) }),
  }),
  'POST /v1/personalities': returns('Create a personality.', Whole, {
    statuses: [201],
    gives: ['ETag', 'Location'],
    errors: LEADER_ERRORS,
  }),
  'GET /v1/personalities/:name': returns('Get a personality with all its languages.', Whole, {
    params: PARAMS,
    takes: ['If-None-Match'],
    gives: ['ETag'],
    errors: ['SWARM_NOT_FOUND'],
  }),
  'PUT /v1/personalities/:name': returns('Change a personality; built-in ones too.', Whole, {
    params: PARAMS,
    takes: ['If-Match'],
    gives: ['ETag'],
    errors: [...LEADER_ERRORS, 'SWARM_NOT_FOUND'],
  }),
  'DELETE /v1/personalities/:name': returns(
    'Delete a personality; a built-in one returns to its original text.',
    { name: z.string(), deleted: z.boolean(), shipped: z.boolean() },
    { params: PARAMS, takes: ['If-Match'], errors: [...LEADER_ERRORS, 'SWARM_NOT_FOUND', 'SWARM_FORBIDDEN'] },
  ),
  'GET /v1/personalities/:name/versions': returns(
    'List its stored versions, newest first.',
    {
      name: z.string(),
      versions: list({ version: count, at: time.nullable(), by: z.string().nullable(), personality: Fields }),
    },
    { params: PARAMS, errors: ['SWARM_NOT_FOUND'] },
  ),
  'GET /v1/voices': returns('Show which personality was chosen for whom, and which one is used.', {
    speaks: z.boolean(),
    ...choices,
    node: z.string().nullable(),
    counts: z.object({ name: z.string(), by: z.string() }),
    project: z.string().nullable(),
  }),
  'PUT /v1/voices': returns('Choose a personality for an agent, a project or the swarm.', choices, {
    errors: [...LEADER_ERRORS, 'SWARM_NOT_FOUND'],
  }),
} as const satisfies Contracts
