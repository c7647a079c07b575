import assert from 'node:assert/strict'
import { test } from 'node:test'
import { distinctTerms } from '../../../src/common/index.ts'
import { simulate } from '../../../src/swarm/simulation/index.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

const ERRORS = {
  database: '错误：无法连接到数据库服务器，请检查网络设置和防火墙配置',
  port: '启动失败：端口已被其他进程占用，请更换端口后重试',
  token: '请求被拒绝：访问令牌已过期，请重新登录',
  settings: 'エラー: 設定ファイルを読み込めませんでした。権限を確認してください',
  certificate: 'エラー: サーバー証明書を検証できませんでした。有効期限を確認してください',
  disk: 'エラー: ディスクの空き容量が不足しているため保存できませんでした',
  reading: 'エラー: 氏名のふりがなに使えない文字が含まれています',
}
const ask = knowing(
  Object.fromEntries(Object.entries(ERRORS).map(([name, error]) => [name, fix(error, 'restart', { title: error })])),
)

test('Chinese and Japanese text is split into pairs of characters, and the words within it are kept', () => {
  assert.deepEqual(distinctTerms('无法连接redis服务'), ['无法', '法连', '连接', 'redis', '服务'])
  assert.deepEqual(distinctTerms('ﾃﾞｰﾀ'), distinctTerms('データ'))
})

test('a part of a Chinese or Japanese sentence finds its fix', () => {
  for (const [text, item] of [
    ['无法连接到数据库', 'database'],
    ['数据库', 'database'],
    ['令牌已过期', 'token'],
    ['端口已被其他进程占用', 'port'],
    ['設定ファイルを読み込めません', 'settings'],
    ['証明書', 'certificate'],
    ['ディスクの空き容量が不足しています', 'disk'],
    ['ふりがな', 'reading'],
  ] as const)
    assert.equal(ask({ text })[0]?.item, item, text)
})

test('sentences that share only their grammar do not match', () => {
  for (const text of [
    'エラー: メールを送信できませんでした。宛先を確認してください',
    '错误：无法解析模板，请检查语法',
    'エラー: nginx をリロードできませんでした',
    'エラー: make できませんでした',
  ])
    assert.deepEqual(ask({ text }), [], text)
})

test('the opposite of a Japanese sentence is no known fix', () => {
  const matches = ask({ text: 'エラー: 設定ファイルを書き込めませんでした。権限を確認してください' })
  assert.notEqual(matches[0]?.band, 'known')
})

test('items and guides are found by a word within a sentence', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const { id } = world.wait('a', 'share', { source: 'cli', error: ERRORS.database, action: '重启代理服务' })
  const steps = [{ do: '运行迁移脚本' }, { do: '重启服务' }]
  const guide = world.wait('a', 'share', {
    source: 'cli',
    kind: 'guide',
    title: '如何升级生产环境的消息队列',
    guide: { steps },
  })
  const reading = world.wait('a', 'share', { source: 'cli', error: ERRORS.reading, action: '全角で入力する' })
  const listed = (q: string) =>
    world
      .run(20)
      .wait('a', 'list', { q, limit: 5 })
      .items.map((item) => item.id)
  assert.deepEqual([listed('数据库'), listed('ふりがな')], [[id], [reading.id]])
  assert.match(JSON.stringify(world.wait('a', 'guide', { goal: '升级消息队列' })), new RegExp(guide.id))
})

test('a long sentence with one other word or ending is only a possible match', () => {
  for (const [known, asked] of [
    [
      '库存不足，操作未能完成，请稍后再试或者联系系统管理员处理',
      '权限不足，操作未能完成，请稍后再试或者联系系统管理员处理',
    ],
    ['指定的用户账号在数据库中不存在，请检查输入参数', '指定的用户账号在数据库中已存在，请检查输入参数'],
    [
      '指定されたユーザーアカウントはデータベースに存在しません',
      '指定されたユーザーアカウントはデータベースに存在します',
    ],
    ['Redis连接池已耗尽，当前连接数超过上限', 'MySQL连接池已耗尽，当前连接数超过上限'],
  ]) {
    const find = knowing({ one: fix(`RuntimeError: ${known}`, 'restart', { title: `${known}` }) })
    const bands = [known, asked].map((text) => find({ text: `RuntimeError: ${text}` })[0]?.band)
    assert.deepEqual(bands, ['known', 'similar'], asked)
  }
})

test('a guide for another action or place is only a similar goal', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  for (const [title, part, other] of [
    ['如何升级生产环境的消息队列', '升级生产环境的消息队列', '如何回滚生产环境的消息队列'],
    ['本番環境にデプロイする方法', '本番環境にデプロイ', 'テスト環境にデプロイする方法'],
  ] as const) {
    world.wait('a', 'share', { source: 'cli', kind: 'guide', title, guide: { steps: [{ do: 'make' }] } })
    const bands = [part, other].map((goal) => world.run(20).wait('a', 'guide', { goal }).guide?.band)
    assert.deepEqual(bands, ['known', 'similar'], other)
  }
  const { differs, why } = world.wait('a', 'guide', { goal: 'テスト環境にデプロイする方法' }).guide ?? {}
  assert.deepEqual([why, differs], [['about 環境にデプロイす, る方法'], ['it says nothing about テスト環']])
})
