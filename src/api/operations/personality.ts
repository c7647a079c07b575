import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { count, line, list, project } from '../../answer/schemas/index.ts'
import { badInput, firstChars, iso, isObject, shortHash, SwarmError } from '../../common/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import {
  BOUNDARIES,
  CHOICES_KEY,
  chosen,
  type Existing,
  existing,
  isCrowded,
  isShipped,
  keyOf,
  LANGUAGE,
  localise,
  messageFor,
  Personality,
  PERSONALITY_NAME,
  PREFIX,
  projectTag,
  promptShown,
  readChoices,
  SHIPPED,
  storedChoices,
  storedIn,
  type StoredPersonality,
  written,
} from '../../node/personality/index.ts'
import { redactDeep, withoutKeys } from '../../privacy/safety/index.ts'
import { readBody, tagged, versionsIn, WrongFields } from '../http/index.ts'
import { replyShape, time } from '../schemas/index.ts'
import { type Call, operation } from './operation.ts'
import type { Parts } from './parts.ts'

const personalityName = z
  .string()
  .regex(PERSONALITY_NAME, 'is not a valid name: up to 32 characters of a-z, 0-9 and -, starting with a letter')
const askingAgent = line(60).optional().describe('Agent that asks; it can have a personality of its own.')

/** Arguments of the prompt `speak_as`. */
export const SpeakAs = z.object({
  name: personalityName.optional().describe('Name of the personality. Default: the one used for you.'),
  agent: askingAgent,
})

const WRITE_ERRORS = [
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

const TAG_CHARS = 16
/** Retries when another choice was written meanwhile. */
const TRIES_MAX = 4

export const personalityOperations = [
  operation('GET /get_personality', {
    summary: 'Get a personality with its prompt: by name, or the one used for the caller.',
    scope: 'read',
    query: z.strictObject({
      name: personalityName.optional().describe('Name of the personality. Default: the one used for the caller.'),
      format: z.enum(['json', 'prompt']).default('json').describe('`prompt`: return only the prompt, as text.'),
      lang: z
        .string()
        .regex(LANGUAGE, 'is not a language: en, de, pt-BR')
        .optional()
        .describe('Language, if the personality has it; `language` in the answer names the one used.'),
      project,
      agent: askingAgent,
    }),
    answer: {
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
    content: { type: 'text/plain', what: 'The personality; with `format=prompt` only its prompt, as text.' },
    takes: ['If-None-Match'],
    gives: ['ETag'],
    errors: ['SWARM_NOT_FOUND'],
    handle: async (call, { personalities }) => {
      const { agent, format, lang, name, project } = call.query
      const { by, record } =
        name === undefined
          ? await personalities.of({ agent, project })
          : { ...(await personalities.named(name)), by: 'name' }
      const speaker = localise(record.now.personality, lang)
      const prompt = promptShown(speaker)
      const body = { ...speaker, version: record.now.version, boundaries: BOUNDARIES, prompt, chosen_by: by }
      void call.reply.header('cache-control', 'no-cache')
      if (format === 'json') return tagged(call, tagOf(JSON.stringify(body)), body)
      const text = tagged(call, tagOf(prompt), `${prompt}\n`)
      return typeof text === 'string' ? call.reply.type('text/plain; charset=utf-8').send(text) : text
    },
  }),
  operation('GET /v1/personalities', {
    summary: 'List all personalities.',
    scope: 'read',
    answer: {
      personalities: list({
        ...head,
        description: z.string(),
        language: z.string(),
        languages: z.array(z.string()),
        sample: z.string().describe('Its sentence when a fix is known.'),
      }),
    },
    handle: async (_call, { ask, personalities }) => {
      const { settings } = await ask('documents', null)
      const own = settings.flatMap(({ key }) => (key === CHOICES_KEY ? [] : [nameOf(key)]))
      const names = [...new Set([...SHIPPED.map(({ name }) => name), ...own])].sort()
      const all = await Promise.all(names.map(async (name) => ({ name, ...(await personalities.stored(name)) })))
      return {
        personalities: all.flatMap(({ name, record, version }) => {
          if (!record) return []
          const { description, language, translations } = record.now.personality
          const languages = [language, ...Object.keys(translations ?? {})]
          const sample = messageFor(localise(record.now.personality), 'hit')
          return [{ ...headView(name, { record, version }), description, language, languages, sample }]
        }),
      }
    },
  }),
  operation('POST /v1/personalities', {
    summary: 'Create a personality.',
    // Affects all agents of the swarm: the owner decides.
    scope: 'admin',
    body: Personality,
    answer: Whole,
    statuses: [201],
    gives: ['ETag', 'Location'],
    errors: WRITE_ERRORS,
    handle: async (call, parts) => {
      const given = readPersonality(call.request.body)
      const { name } = given
      const stored = await current(parts.ask, name)
      if (stored.record)
        throw new SwarmError(
          'SWARM_CONFLICT',
          `the personality ${name} exists already`,
          `Choose another name, or change it: mcp-swarm personality edit ${name}`,
        )
      const view = await write(call, parts, given, stored)
      void call.reply.code(201).header('location', `/v1/personalities/${name}`)
      return view
    },
  }),
  operation('GET /v1/personalities/:name', {
    summary: 'Get a personality with all its languages.',
    scope: 'read',
    answer: Whole,
    params: PARAMS,
    takes: ['If-None-Match'],
    gives: ['ETag'],
    errors: ['SWARM_NOT_FOUND'],
    handle: async (call, { personalities }) => {
      const name = nameIn(call.params.name)
      const stored = await personalities.named(name)
      return tagged(call, `"${stored.version}"`, wholeView(name, stored))
    },
  }),
  operation('PUT /v1/personalities/:name', {
    summary: 'Change a personality; built-in ones too.',
    scope: 'admin',
    body: Personality,
    answer: Whole,
    params: PARAMS,
    takes: ['If-Match'],
    gives: ['ETag'],
    errors: [...WRITE_ERRORS, 'SWARM_NOT_FOUND'],
    handle: async (call, parts) => {
      const name = nameIn(call.params.name)
      const sent = call.request.body
      const given = readPersonality(isObject(sent) ? { name, ...sent } : sent)
      if (given.name !== name)
        throw badInput(
          `the body names ${given.name}, but the address names ${name}`,
          'A personality cannot be renamed; create another one with POST /v1/personalities.',
        )
      return write(call, parts, given, asExpected(call.request, name, await current(parts.ask, name)))
    },
  }),
  operation('DELETE /v1/personalities/:name', {
    summary: 'Delete a personality; a built-in one returns to its original text.',
    scope: 'admin',
    answer: { name: z.string(), deleted: z.boolean(), shipped: z.boolean() },
    params: PARAMS,
    takes: ['If-Match'],
    errors: [...WRITE_ERRORS, 'SWARM_NOT_FOUND', 'SWARM_FORBIDDEN'],
    handle: async ({ audited, params, request }, { ask }) => {
      const name = nameIn(params.name)
      const { version: expect } = asExpected(request, name, await current(ask, name))
      if (expect === '0')
        throw new SwarmError(
          'SWARM_FORBIDDEN',
          `${name} is a built-in personality`,
          `It can only be changed: mcp-swarm personality edit ${name}`,
        )
      await audited({ action: 'personality-changed', subject: name, detail: 'deleted' }, () =>
        ask('write-setting', { key: keyOf(name), value: undefined, expect, idempotencyKey: null }),
      )
      return { name, deleted: true, shipped: isShipped(name) }
    },
  }),
  operation('GET /v1/personalities/:name/versions', {
    summary: 'List its stored versions, newest first.',
    scope: 'read',
    answer: {
      name: z.string(),
      versions: list({ version: count, at: time.nullable(), by: z.string().nullable(), personality: Fields }),
    },
    params: PARAMS,
    errors: ['SWARM_NOT_FOUND'],
    handle: async ({ params }, { personalities }) => {
      const name = nameIn(params.name)
      const { record } = await personalities.named(name)
      return { name, versions: [record.now, ...record.past].map((one) => ({ ...one, at: iso(one.at) })) }
    },
  }),
  operation('GET /v1/voices', {
    summary: 'Show which personality was chosen for whom, and which one is used.',
    scope: 'read',
    query: z.strictObject({ project, agent: askingAgent }),
    answer: {
      speaks: z.boolean(),
      ...choices,
      node: z.string().nullable(),
      counts: z.object({ name: z.string(), by: z.string() }),
      project: z.string().nullable(),
    },
    handle: async ({ query: from }, { personalities, personality }) => {
      const [{ clients, projects, swarm }, { by, record }] = await Promise.all([
        personalities.choices(),
        personalities.of(from),
      ])
      return {
        speaks: personalities.isOn,
        swarm,
        node: personality?.voice || null,
        projects,
        agents: clients,
        counts: { name: record.now.personality.name, by },
        project: projectTag(from.project) ?? null,
      }
    },
  }),
  operation('PUT /v1/voices', {
    summary: 'Choose a personality for an agent, a project or the swarm.',
    scope: 'admin',
    body: z
      .strictObject({
        name: personalityName.nullable().describe('Name of the personality; null removes the choice.'),
        project,
        agent: line(60).optional().describe('For the agent with this name.'),
      })
      .refine((body) => body.project === undefined || body.agent === undefined, {
        message: 'give `project` or `agent`, or neither for the whole swarm',
        path: ['agent'],
      }),
    answer: choices,
    errors: [...WRITE_ERRORS, 'SWARM_NOT_FOUND'],
    handle: async ({ audited, body: { agent, name, project } }, { ask }) => {
      const tag = projectTag(project)
      if (project !== undefined && tag === undefined)
        throw badInput('the project has no address that other clones share', 'Give the URL of its git remote.')
      if (name !== null) existing(await current(ask, name), name)
      const detail = name === null ? 'no personality of its own any more' : `uses ${name}`
      return audited({ action: 'personality-changed', subject: agent ?? tag ?? 'the swarm', detail }, async () => {
        for (let tries = 1; ; tries++) {
          const setting = await ask('setting', { key: CHOICES_KEY, local: false })
          const next = chosen(readChoices(setting.value), { client: agent, project: tag }, name)
          if (isCrowded(next))
            throw new SwarmError(
              'SWARM_TOO_LARGE',
              'too many agents and projects have their own personality',
              'Remove one: name null.',
            )
          const write = {
            key: CHOICES_KEY,
            value: storedChoices(next),
            expect: setting.version,
            idempotencyKey: null,
          }
          try {
            await ask('write-setting', write)
            return { swarm: next.swarm, projects: next.projects, agents: next.clients }
          } catch (error) {
            // Another choice was written meanwhile: merges both.
            if (!(error instanceof SwarmError) || error.code !== 'SWARM_CONFLICT' || tries === TRIES_MAX) throw error
          }
        }
      })
    },
  }),
]

const nameOf = (key: string): string => key.slice(PREFIX.length)

function asExpected({ headers }: FastifyRequest, name: string, found: StoredPersonality): Existing {
  const stored = existing(found, name)
  const allowed = versionsIn(headers)
  // Users see the number of the version, programs its `etag`.
  const { version } = stored.record.now
  if (allowed.length === 0 || allowed.includes(stored.version) || allowed.includes(String(version))) return stored
  throw new SwarmError(
    'SWARM_CONFLICT',
    `${name} has version ${version} (${stored.version}), not ${firstChars(allowed.join(', '), 80)}`,
    'Read the current version, and try again.',
  )
}

/** Removes credentials, which would stay in the Raft log. Throws SWARM_BAD_INPUT with the names of the fields. */
function readPersonality(body: unknown): Personality {
  try {
    return readBody(Personality, redactDeep(body, (text) => ({ text: withoutKeys(text), found: [] })).value)
  } catch (error) {
    if (!(error instanceof WrongFields)) throw error
    throw new WrongFields(error.why, error.fields, 'See docs/api.md#personalities for the fields.')
  }
}

function nameIn(name: string): string {
  if (PERSONALITY_NAME.test(name)) return name
  throw badInput(
    `"${firstChars(name, 80)}" is not a valid name`,
    'Use up to 32 characters of a-z, 0-9 and -, starting with a letter.',
  )
}

const tagOf = (text: string): string => `"${shortHash(text, TAG_CHARS)}"`

/** `etag` is for `If-Match`. */
const headView = (name: string, { record: { now }, version }: Existing) => ({
  name,
  version: now.version,
  etag: version,
  shipped: isShipped(name),
  changed: version !== '0',
  at: iso(now.at),
  by: now.by,
})

/** Returns a personality as it was written, with all its languages. */
const wholeView = (name: string, stored: Existing) => {
  const { personality } = stored.record.now
  return {
    ...headView(name, stored),
    personality,
    prompt: promptShown(localise(personality)),
    boundaries: BOUNDARIES,
  }
}

/** Reads from the leader, because a write depends on it. */
const current = async (ask: Ask, name: string): Promise<StoredPersonality> =>
  storedIn(name, await ask('setting', { key: keyOf(name), local: false }))
const write = async (
  { audited, reply, request }: Call,
  { ask, clock }: Parts,
  given: Personality,
  stored: StoredPersonality,
): Promise<object> => {
  const { name } = given
  const value = written(stored.record, { at: clock.now(), by: request.caller.actor, personality: given })
  const setting = await audited({ action: 'personality-changed', subject: name, detail: 'written' }, () =>
    ask('write-setting', { key: keyOf(name), value, expect: stored.version, idempotencyKey: null }),
  )
  const { record, version } = storedIn(name, setting)
  if (!record) throw new SwarmError('SWARM_INTERNAL', `the stored ${name} cannot be read`)
  void reply.header('etag', `"${version}"`)
  return wholeView(name, { record, version })
}
