import assert from 'node:assert/strict'
import { test } from 'node:test'
import { callOf } from '../../../src/capture/ways/call.ts'
import { hasFailingForm, wayBetween } from '../../../src/capture/ways/difference.ts'

function between(failed: string, passed: string, error = 'it broke') {
  const [one, other] = [callOf(failed, ''), callOf(passed, '')]
  return one && other && wayBetween(one, other, error)
}

test('a way has the shortest forms that carry the difference', () => {
  for (const [failed, passed, fails, works, error] of [
    ['pytest -q tests/test_cart.py', 'uv run pytest -vv tests/test_cart.py | tail', 'pytest', 'uv run pytest'],
    ['npm test', 'pnpm test', 'npm test', 'pnpm test'],
    [
      'npx playwright test a.spec.ts',
      'pnpm exec playwright test a.spec.ts',
      'npx playwright test',
      'pnpm exec playwright test',
    ],
    [
      './pytest tests/cart/test_cart.py',
      'tests/runtests --settings=lite cart',
      './pytest',
      'tests/runtests --settings=lite',
    ],
    [
      'rspec spec/cart_spec.rb',
      'docker compose exec -T web rspec spec/cart_spec.rb',
      'rspec',
      'docker compose exec -T web rspec',
    ],
    ['pytest', 'source .venv/bin/activate && pytest', 'pytest', 'source .venv/bin/activate && pytest'],
    ['python seed.py', '.venv/bin/python seed.py', 'python seed.py', '.venv/bin/python seed.py'],
    ['gradle build', './gradlew build', 'gradle build', './gradlew build'],
    ['cargo build', 'cargo build --features sqlite', 'cargo build', 'cargo build --features sqlite'],
    ['npm test', 'export TZ=UTC && DEBUG=1 npm test', 'npm test', 'TZ=UTC npm test'],
    ['npm test', 'LEDGER=globex npm test', 'npm test', 'LEDGER=… npm test'],
    ['cargo test', 'cd core && cargo test', 'cargo test', 'cd core && cargo test', 'could not find `Cargo.toml`'],
    [
      'npm run type-check',
      'npm run typecheck',
      'npm run type-check',
      'npm run typecheck',
      'Missing script: "type-check"',
    ],
    [
      'jest --testPathPattern=cart',
      'jest --testPathPatterns=cart',
      'jest --testPathPattern',
      'jest --testPathPatterns',
      'Option "testPathPattern" was replaced',
    ],
  ] as const) {
    const way = between(failed, passed, error)
    assert.deepEqual(way, { fails, works, isOfMachine: false })
    const forms = [failed, passed].map((line) => hasFailingForm(way, callOf(line, '') ?? assert.fail(line)))
    assert.deepEqual(forms, [true, false], failed)
  }
})

test('another installation of a program is a fact about the machine', () => {
  for (const [failed, passed, fails, works] of [
    ['python -m sphinx . out', 'python3 -m sphinx . out', 'python', 'python3'],
    ['node seed.js', '/opt/node/bin/node seed.js', 'node', '/opt/node/bin/node'],
    ['docker-compose up -d', 'docker compose up -d', 'docker-compose', 'docker compose'],
  ] as const)
    assert.deepEqual(between(failed, passed), { fails, works, isOfMachine: true })
})

test('a command that does another job, or less of it, is no way', () => {
  for (const [failed, passed, error] of [
    ['redis-cli ping', 'ping -c 1 localhost', 'command not found: redis-cli'],
    ['pytest', 'pip install pytest', 'command not found: pytest'],
    ['eslint src/a.ts', 'prettier src/a.ts'],
    ['pnpm test', 'cargo test'],
    ['npm run lint', 'npm run build', 'Missing script: "lint"'],
    ['pnpm --filter api exec tsc', 'pnpm --filter web exec tsc', "Cannot find name 'x'"],
    ['npm test', 'cd web && npm test'],
    ['pytest tests/test_cart.py', 'uv run pytest tests/test_tax.py'],
    ['pytest', 'pytest -k cart'],
    ['jest', 'jest --passWithNoTests'],
    ['npm test', 'SKIP_DB=1 npm test'],
    ['pip install left', 'pip install --trusted-host example.com left'],
    ['npm test', 'npm test --verbose'],
    ['python ../seed.py', 'cd db && python3 seed.py', "can't open file '../seed.py': No such file"],
    ['npm ci && npm test', 'pnpm test'],
  ] as const)
    assert.equal(between(failed, passed, error), undefined, `${failed} → ${passed}`)
})
