/**
 * Records docs/demo.svg: runs the mcp-swarm of this clone in a small project, and draws what it prints.
 *
 *   node scripts/demo.ts
 */
import { writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { Shop } from '../test/first-minutes/shop.ts'

const ROOT = join(import.meta.dirname, '..')
/** Sizes in pixels, and times in seconds. */
const [WIDTH, LINE, MARGIN] = [860, 19, 18]
const [COMMAND_S, OUTPUT_S, END_S] = [1.4, 0.25, 8]

/** The part of a line that fits the width. */
const ROW = /.{1,100}(?: |$)/g

interface Line {
  readonly kind: 'command' | 'note' | 'output'
  readonly text: string
}

function record(): readonly Line[] {
  using shop = new Shop({ PATH: join(ROOT, 'bin') + delimiter + process.env['PATH'], NO_COLOR: '1' })
  const shown = (command: string): readonly Line[] => [
    { kind: 'command', text: `$ ${command}` },
    ...shop
      .run(command)
      .output.replaceAll(/\S*\/why\/\S*/g, '…')
      .split('\n')
      .flatMap((text) => text.match(ROW) ?? [])
      .map((text) => ({ kind: 'output', text }) as const),
  ]
  const note = (text: string): readonly Line[] => [
    { kind: 'output', text: '' },
    { kind: 'note', text: `# ${text}` },
  ]
  shop.run('mcp-swarm start --detach')
  const repair = ['npm -s start', 'npm -s run setup', 'npm -s start'].map((one) => `mcp-swarm run -- ${one}`)
  shop.run(repair[0] ?? '')
  shop.run(repair[1] ?? '')
  const saved = [...note('A command failed, and passes after a setup step.'), ...shown(repair[2] ?? '')]
  shop.forgetSetup()
  const known = [...note('Later, the same error returns.'), ...shown(repair[0] ?? '')]
  shop.breakTest()
  return [
    ...saved,
    ...known,
    ...note('Some commits later, a test fails.'),
    ...shown('mcp-swarm why -- node --test'),
  ].slice(1)
}

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')

function draw(lines: readonly Line[]): string {
  let now = 0
  const starts = lines.map(({ kind }) => (now += kind === 'output' ? OUTPUT_S : COMMAND_S))
  const total = now + END_S
  const texts = lines.map(({ kind, text }, at) => {
    const start = ((starts[at] ?? 0) / total).toFixed(3)
    const appear = `<animate attributeName="opacity" calcMode="discrete" values="0;1" keyTimes="0;${start}" dur="${total.toFixed(1)}s" repeatCount="indefinite"/>`
    return `<text class="${kind}" x="${MARGIN}" y="${MARGIN + LINE * (at + 0.7)}">${escaped(text)}${appear}</text>`
  })
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${2 * MARGIN + LINE * lines.length}" xml:space="preserve">
<style>text { font: 13px ui-monospace, Menlo, Consolas, monospace; fill: #c9d1d9; white-space: pre } .command { fill: #7ee787 } .note { fill: #8b949e }</style>
<rect width="100%" height="100%" rx="8" fill="#0d1117"/>
${texts.join('\n')}
</svg>
`
}

writeFileSync(join(ROOT, 'docs/demo.svg'), draw(record()))
