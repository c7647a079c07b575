import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from '../../../src/resolve/parse.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

const templateOf = (text: string): string | undefined => parse(text).occurrences[0]?.template

/** A message in English, and in other languages. */
const CASES: readonly (readonly [english: string, ...others: string[]])[] = [
  [
    "'tea' is not recognized as an internal or external command,\noperable program or batch file.",
    'Der Befehl "tea" ist entweder falsch geschrieben oder\nkonnte nicht gefunden werden.',
    "'tea' n’est pas reconnu en tant que commande interne\nou externe, un programme exécutable ou un fichier de commandes.",
    "'tea' 不是内部或外部命令，也不是可运行的程序\n或批处理文件。",
  ],
  [
    'OSError: [WinError 10061] No connection could be made because the target machine actively refused it',
    'OSError: [WinError 10061] 由于目标计算机积极拒绝，无法连接。',
  ],
  [
    'OSError: [WinError 2] The system cannot find the file specified',
    'OSError: [WinError 2] Das System kann die angegebene Datei nicht finden',
  ],
  [
    'a.sh: line 1: tea: command not found',
    'a.sh: ligne 1: tea\u00a0: commande introuvable',
    'a.sh: 第 1 行：tea: 未找到命令',
    "'tea' は、内部コマンドまたは外部コマンド、",
    'tea : 无法将“tea”项识别为 cmdlet、函数、脚本文件或可运行程序的名称。',
    "tea : Le terme «tea» n'est pas reconnu comme nom d'applet de commande",
  ],
  [
    'a.c:1:10: fatal error: tea.h: No such file or directory',
    'a.c:1:10: schwerwiegender Fehler: tea.h: Datei oder Verzeichnis nicht gefunden',
    'a.c:1:10: 致命错误：tea.h：没有那个文件或目录',
  ],
  [
    "a.c:(.text+0xa): undefined reference to `brew'",
    'ld: a.o: в функции «main»:\na.c:(.text+0xa): неопределённая ссылка на «brew»',
    "ld: a.o: en la función `main':\na.c:(.text+0xa): referencia a `brew' sin definir",
  ],
  ['A.java:1: error: package tea does not exist', 'A.java:1: 错误: 程序包tea不存在'],
  ["fatal: Unable to create 'a.lock': File exists.", "fatal: Unable to create 'a.lock': Arquivo existe."],
  ["error: no 'tea'", ...['»tea«', '« tea »', '„tea“', '「tea」'].map((name) => `error: no ${name}`)],
]

for (const [english, ...others] of CASES)
  test(`translations have the template of ${english.split('\n')[0]}`, () => {
    for (const other of others) assert.equal(templateOf(other), templateOf(english))
  })

test('a translated cause ranks above warnings and wrappers', () => {
  for (const cause of [
    'KONFLIKT (Inhalt): Merge-Konflikt in tee.txt',
    '/usr/bin/ld : ne peut pas trouver -ltea\ncollect2: erreur: ld a retourné le statut de sortie 1',
    'ls: Unbekannte Option »--tee«',
    'Fehler: Src-Refspec tee entspricht keiner Referenz.\nFehler: Fehler beim Versenden einiger Referenzen nach /a',
  ]) {
    const log = `a.c:1:16: Warnung: Variable »x« wird nicht verwendet\n${cause}\nmake: *** [Makefile:2: all] Fehler 2`
    assert.equal(parse(log).occurrences[0]?.start, 1, cause)
  }
})

test('counts and ordinary phrases are not translated', () => {
  for (const line of ['Fehler:     0, erfolgreich: 5', 'ok: Le fichier existe déjà', 'attention: tea'])
    assert.deepEqual(parse(line).cleaned.lines, [line])
})

/** A message, two values for its `%`, and whether the fix for one is known for the other. */
const PAIRS = [
  ["a.ts(1,2): error TS2307: モジュール '%' またはそれに対応する型宣言が見つかりません。", 'tea', 'milk', false],
  ["ERREUR:  la relation « % » n'existe pas", 'tea', 'milk', false],
  ['make: *** 没有规则可制作目标“%”，由“all” 需求。 停止。', 'tea.h', 'milk.h', false],
  ["cp: no se puede efectuar `stat' sobre '/a/%': No existe el fichero o el directorio", 'a.yml', 'b.jar', false],
  ["ln: シンボリックリンク 'a.txt' の作成に失敗しました: %", 'File exists', 'No such file or directory', false],
  ['date: неверный ключ — «%»', 'v', 'j', false],
  ['A.java:1: 错误: 找不到符号\nx\n^\n  符号:   类 %\n  位置: 类 A', 'List', 'Logger', false],
  ['FATAL:  la autentificación password falló para el usuario «%»', 'ana', 'luis', true],
] as const

for (const [message, stored, asked, isKnown] of PAIRS)
  test(`another value is ${isKnown ? 'the same' : 'another'} problem in ${message}`, () => {
    const error = message.replace('%', stored)
    const ask = knowing({ one: fix(error, 'Ask the baker', { title: parse(error).occurrences[0]?.message }) })
    assert.equal(ask({ text: error })[0]?.band, 'known')
    assert.equal(ask({ text: message.replace('%', asked) })[0]?.band === 'known', isKnown)
  })

test('a full disk is read in Polish and Portuguese', () => {
  for (const reason of ['Brak miejsca na urządzeniu', 'Sem espaço livre no dispositivo'])
    assert.deepEqual(parse(`cp: a: ${reason}`).cleaned.lines, ['cp: a: No space left on device'])
})

test("the user's own names and characters are not translated", () => {
  for (const text of [
    "if x：\nSyntaxError: invalid character '：' (U+FF1A)",
    "Error: ENOENT: no such file or directory, open '/a/第一章：x.md'",
    'ValueError: nota: must be between 0 and 10',
  ])
    assert.equal(parse(text).cleaned.lines.join('\n'), text)
})

for (const line of [
  'Tests: Fehler: 0 Warnungen: 0',
  '错误：0 警告：0',
  'エラー: 0 件',
  'Ergebnis: Fehler: keine',
  "mkdir: created directory '未命名'",
  'grep: docs/未来.pdf: binary file matches',
])
  test(`the cause ranks above ${line}`, () => {
    assert.equal(parse(`${line}\nupload failed: the bucket is locked\n${line}`).occurrences[0]?.start, 1)
  })

test('a status after a label is not a count', () => {
  assert.deepEqual(parse('Fehler: 404, Seite fehlt').cleaned.lines, ['error: 404, Seite fehlt'])
})
