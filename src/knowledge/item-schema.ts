import { z } from 'zod'
import { isObject } from '../common/index.ts'

/* Walks the schemas of `item.ts`: derives the schemas of inputs and answers, and visits the fields of a value. */

/** `shell`: a command line. `literal`: a text that is never rewritten. */
type TextKind = 'literal' | 'prose' | 'shell'

/** Notes on a field: its description for those who share an item, and its kind of text, `prose` by default. */
export const notes = z.registry<{ readonly help?: string; readonly text?: TextKind }>()

/** A stored value without the fields that this release does not know. */
type Known<Value> = Value extends readonly (infer One)[]
  ? Known<One>[]
  : Value extends object
    ? { [Key in keyof Value as string extends Key ? never : Key]: Known<Value[Key]> }
    : Value

type KnownSchema<Schema> = z.ZodType<Known<z.output<Schema>>, Known<z.output<Schema>>>
type Derived<Shape> = {
  -readonly [Key in keyof Shape]: Shape[Key] extends z.ZodOptional<infer Inner>
    ? z.ZodOptional<KnownSchema<Inner>>
    : KnownSchema<Shape[Key]>
}

const derived = <Shape extends z.ZodRawShape>(shape: Shape, derive: (schema: z.ZodType) => z.ZodType) =>
  Object.fromEntries(Object.entries(shape).map(([name, one]) => [name, derive(one as z.ZodType)])) as Derived<Shape>

/** Returns fields as a caller gives them: with the same limits, but unknown fields are refused, as they may be typos. */
export const inputFields = <Shape extends z.ZodRawShape>(shape: Shape): Derived<Shape> =>
  derived(shape, (schema) => {
    const help = notes.get(schema)?.help
    return help === undefined ? asInput(schema) : asInput(schema).describe(help)
  })

function asInput(schema: z.core.$ZodType): z.ZodType {
  if (schema instanceof z.ZodOptional) return asInput(schema.unwrap()).optional()
  if (schema instanceof z.ZodObject) return z.strictObject(inputFields(schema.shape))
  if (schema instanceof z.ZodArray) return schema.clone({ ...schema.def, element: asInput(schema.element) })
  // A copy has no description; that of a stored field is for readers.
  return z.clone(schema, schema._zod.def) as z.ZodType
}

/** Returns fields as an answer has them: without limits, because filled slots and redaction change a text's length. */
export const answerFields = <Shape extends z.ZodRawShape>(shape: Shape): Derived<Shape> => derived(shape, asAnswer)

function asAnswer(schema: z.core.$ZodType): z.ZodType {
  if (schema instanceof z.ZodOptional) return asAnswer(schema.unwrap()).optional()
  if (schema instanceof z.ZodObject) return z.object(answerFields(schema.shape))
  if (schema instanceof z.ZodArray) return z.array(asAnswer(schema.element))
  return schema instanceof z.ZodString ? z.string() : (schema as z.ZodType)
}

/** Returns the paths of the fields of a value that its schema does not have. */
export function fieldsOutside(schema: unknown, value: unknown, path: readonly string[] = []): readonly string[] {
  if (schema === undefined) return [path.join('.')]
  if (schema instanceof z.ZodOptional) return fieldsOutside(schema.unwrap(), value, path)
  if (schema instanceof z.ZodArray && Array.isArray(value))
    return value.flatMap((one) => fieldsOutside(schema.element, one, path))
  if (!(schema instanceof z.ZodObject) || !isObject(value)) return []
  return Object.entries(value).flatMap(([name, inner]) => fieldsOutside(schema.shape[name], inner, [...path, name]))
}

export type Rewrite = Readonly<Record<Exclude<TextKind, 'literal'>, (text: string) => string>>

/** Returns a value with its prose and its command lines rewritten. Unknown fields stay as they are. */
export function withTexts(schema: unknown, value: unknown, rewrite: Rewrite): unknown {
  const kind = (schema instanceof z.ZodType && notes.get(schema)?.text) || 'prose'
  if (kind === 'literal') return value
  if (schema instanceof z.ZodOptional) return withTexts(schema.unwrap(), value, { ...rewrite, prose: rewrite[kind] })
  if (schema instanceof z.ZodString && typeof value === 'string') return rewrite[kind](value)
  if (schema instanceof z.ZodArray && Array.isArray(value))
    return value.map((one) => withTexts(schema.element, one, rewrite))
  if (!(schema instanceof z.ZodObject) || !isObject(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, withTexts(schema.shape[name], inner, rewrite)]),
  )
}
