import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Circuit } from '../../../../../src/node/memory/embeddings/client.ts'

test('after three failures calls stop for a second, then twice as long, up to a minute', () => {
  const circuit = new Circuit()
  circuit.failed(0)
  circuit.failed(0)
  assert.equal(circuit.shutFor(0), 0)
  circuit.failed(0)
  assert.equal(circuit.shutFor(0), 1_000)
  assert.equal(circuit.shutFor(1_000), 0)
  circuit.failed(1_000)
  assert.equal(circuit.shutFor(1_000), 2_000)
  for (let at = 0; at < 50; at++) circuit.failed(1_000)
  assert.equal(circuit.shutFor(1_000), 60_000)
})

test('a success resets it', () => {
  const circuit = new Circuit()
  for (let at = 0; at < 9; at++) circuit.failed(0)
  circuit.worked()
  assert.equal(circuit.shutFor(0), 0)
  circuit.failed(0)
  circuit.failed(0)
  assert.equal(circuit.shutFor(0), 0)
})

test('a failure of a concurrent call does not shorten a Retry-After', () => {
  const circuit = new Circuit()
  circuit.shut(0, 600_000)
  for (let at = 0; at < 3; at++) circuit.failed(0)
  assert.equal(circuit.shutFor(0), 600_000)
})
