import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { assertRate, casesOf } from '../../support/cases.ts'

interface Reading {
  readonly text: string
  readonly exitCode?: number
  readonly template: string | null
}

test('most outputs are read as their error', (t) => {
  assertRate(t, casesOf<Reading>('reading'), 0.85, ({ exitCode, template, text }) => {
    return (understand({ text, exitCode }).primary?.template ?? null) === template
  })
})
