import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stepsIn } from '../../../../src/agents/capture/steps.ts'

const isStep = (command: string): boolean =>
  stepsIn(
    { ran: { command: 'make', cwd: '/shop' }, root: '/shop' },
    { command, cwd: '/shop' },
    { from: 0, to: 1 },
  ).some(({ isRepeatable }) => isRepeatable)

test('read-only probes are not steps of a fix, but their writing relatives are', () => {
  const probes = [
    'pkg-config --modversion openssl',
    'ldconfig -p | grep ssl',
    'go mod graph',
    'go mod why x',
    'pg_isready -h db',
    'python -m pip list',
    'python3 -m pip show six',
  ]
  assert.deepEqual(probes.filter(isStep), [])
  const steps = ['sudo ldconfig', 'go mod tidy', 'python -m pip install six', 'docker compose up -d && pg_isready']
  assert.deepEqual(steps.filter(isStep), steps)
})
