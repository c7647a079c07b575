import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bareCommand, endByOutput } from '../../../src/capture/index.ts'
import { isLooking } from '../../../src/capture/shell-line.ts'

test('a command is found inside what agents write around it', () => {
  const cases: readonly (readonly [line: string, command: string, cwd: string])[] = [
    ['cd /srv/shop && npm test 2>&1 | tail -30', 'npm test', '/srv/shop'],
    ['cd api && make gen && make 2>&1', 'make gen && make', '/srv/web/api'],
    ['cd web && npm test | tee log | head', 'npm test', '/srv/web'],
    ['gen-config | tee app.yaml', 'gen-config | tee app.yaml', '/srv/web'],
    ['git tag | tail -1 > VERSION', 'git tag | tail -1 > VERSION', '/srv/web'],
    ['jest -t "body|head"', 'jest -t "body|head"', '/srv/web'],
    ['timeout -k 5 60s npm test 2>&1; echo "exit: $?"', 'npm test', '/srv/web'],
    ['time make | tail || true', 'make', '/srv/web'],
    ['make; echo done > stamp', 'make; echo done > stamp', '/srv/web'],
    ['sh -c "make; echo ok"', 'sh -c "make; echo ok"', '/srv/web'],
    ['cd $APP && make', 'cd $APP && make', '/srv/web'],
    ['# Build it\nrtk proxy make \\\n  all 2>&1', 'make all', '/srv/web'],
    ['make || cat build.log', 'make || cat build.log', '/srv/web'],
  ]
  for (const [line, ...expected] of cases) {
    const { command, cwd } = bareCommand({ command: line, cwd: '/srv/web' })
    assert.deepEqual([command, cwd], expected, line)
  }
})

test('where the line hides the exit code the output decides, and a part of it proves no success', () => {
  const crash = "Error: Cannot find module 'left-pad'\n    at run (/srv/a.js:1:1)"
  const cases: readonly (readonly [line: string, output: string, end: string])[] = [
    ['npm test | tail -20', crash, 'failed'],
    ['cat app.log | tail -20', crash, 'unclear'],
    ['npm test | tail -20', `${crash}\nTests:       6 passed, 6 total`, 'unclear'],
    ['tsc | tail', 'Found 3 errors in 2 files.', 'unclear'],
    ['npm test | tail -2', 'Node.js v24.1.0', 'unclear'],
    ['npm test | grep ok', 'ok 1', 'unclear'],
    ['npm test || true', crash, 'failed'],
    ['./sync.sh; echo "Exit code: $?"', 'Another sync runs\nExit code: 3', 'failed'],
    ['./sync.sh | tail -1; echo ${PIPESTATUS[0]}', 'Another sync runs\n3', 'failed'],
    ['./sync.sh | tail -1; echo $?', 'Another sync runs\n0', 'unclear'],
    ['timeout 5 npm start; echo $?', 'listening\n124', 'unclear'],
    ['npm test; echo EXIT=$?', `${crash}\nEXIT=0`, 'passed'],
    ['grep -rn "run\\|start" /srv | head', '/srv/a.py:3: def run(self):', 'unclear'],
    ['gh pr view 3 | head', crash, 'unclear'],
    ['gh run view --log | tail', crash, 'failed'],
    ['next build | tail', '●  (SSG)      prerendered as static HTML\nƒ  (Dynamic)  rendered on demand', 'passed'],
    ['tsc | tail', 'Found 0 errors.', 'passed'],
    ['pytest -q | tail -2', '....  [100%]\n4 passed in 0.40s', 'passed'],
    ['./sync.sh | tail', 'missing file: prices.csv', 'unclear'],
    ["npm test | sed -n '1,200p'", crash, 'failed'],
    ['npm test | rg Tests', 'Tests:       6 passed, 6 total', 'unclear'],
    ['make | tee log', 'cc -c a.c\n'.repeat(50), 'passed'],
    ['npm test | tail -n 1', 'Tests:       6 passed, 6 total', 'passed'],
  ]
  for (const [command, output, end] of cases)
    assert.equal(endByOutput(bareCommand({ command, cwd: '/srv' }), output), end, `${command}: ${output}`)
})

test('reading a file with sed or PowerShell only looks at it', () => {
  const looking = [
    "nl -ba cart.py | sed -n '1,200p'",
    "$file='src\\cart.cs'; Get-Content -LiteralPath $file | Select-Object -First 20",
    '$text = Get-Content cart.cs',
  ]
  const others = ['sed -n -i 1p cart.py', 'Get-Content a | Set-Content b', '$out = dotnet build', 'Get-ADUser ann']
  assert.deepEqual([...looking, ...others].filter(isLooking), looking)
})
