import { anyOf, prefilter } from '../../common/index.ts'

type Rule = readonly [pattern: RegExp, english: string]

/**
 * Operating system and shell error messages, as glibc and bash print them in other languages. Fixes are shared under
 * the English wording.
 */
const REASONS: Readonly<Record<string, string>> = {
  'No such file or directory':
    'Adresář nebo soubor neexistuje|Datei oder Verzeichnis nicht gefunden|No existe el (?:fichero|archivo) o el directorio|Aucun fichier ou (?:dossier|répertoire) de ce type|File o directory non esistente|そのようなファイルやディレクトリはありません|그런 파일이나 디렉터리가 없습니다|Bestand of map bestaat niet|Nie ma takiego pliku ani katalogu|Ficheiro ou (?:pasta|directoria) inexistente|Arquivo ou diretório inexistente|Нет такого файла или каталога|Filen eller katalogen finns inte|Böyle bir dosya ya da dizin yok|Немає такого файла або каталогу|没有那个文件或目录|沒有此一檔案或目錄',
  'Permission denied':
    'Operace zamítnuta|Keine Berechtigung|Permiso denegado|Permission non accordée|Permesso negato|許可がありません|허가 거부|Toegang geweigerd|Brak dostępu|Permissão (?:recusada|negada)|Отказано в доступе|Åtkomst nekas|Erişim engellendi|Відмовлено у доступі|权限不够|拒絕不符權限的操作',
  'Connection refused':
    "Spojení odmítnuto|Verbindungsaufbau abgelehnt|Conexión rehusada|Connexion refusée|Connessione rifiutata|接続を拒否されました|연결이 거부됨|Verbinding is geweigerd|Połączenie odrzucone|Ligação recusada|Conexão recusada|В соединении отказано|Förbindelsen förvägrad|Bağlantı reddedildi|У з'єднанні відмовлено|拒绝连接|連線被拒絕",
  'No space left on device':
    'Na zařízení není volné místo|Auf dem Gerät ist kein Speicherplatz mehr verfügbar|No queda espacio en el dispositivo|Aucun espace disponible sur le périphérique|Spazio esaurito sul device|デバイスに空き領域がありません|장치에 남은 공간이 없음|Geen ruimte meer over op apparaat|Brak miejsca na urządzeniu|Sem espaço livre no dispositivo|Não há espaço disponível no dispositivo|На устройстве не осталось свободного места|Enheten är full|Aygıt üzerinde boş yer yok|Недостатньо місця на пристрої|设备上没有空间|裝置上已無多餘空間',
  'Address already in use':
    'Adresa je užívána|Die Adresse wird bereits verwendet|La dirección ya se está usando|Adresse déjà utilisée|Indirizzo già in uso|アドレスは既に使用中です|주소가 이미 사용 중입니다|Adres is al in gebruik|Adres jest już w użyciu|Endereço já em uso|Адрес уже используется|Adressen redan upptagen|Adres zaten kullanımda|Адресу вже використано|地址已在使用|位址已經有在使用',
  // Windows
  'is not recognized as an internal or external command':
    "n['’]est pas reconnu en tant que commande interne|no se reconoce como un comando interno o externo|não é reconhecido como um comando interno|non è riconosciuto come comando interno o esterno|не является внутренней или внешней|不是内部或外部命令|不是內部或外部命令|は、内部コマンドまたは外部コマンド",
  'No connection could be made because the target machine actively refused it':
    '由于目标计算机积极拒绝，无法连接。?|Es konnte keine Verbindung hergestellt werden, da der Zielcomputer die Verbindung verweigerte|Подключение не установлено, т\\.к\\. конечный компьютер отверг запрос на подключение|対象のコンピューターによって拒否されたため、接続できませんでした。?',
  'The system cannot find the file specified':
    'Das System kann die angegebene Datei nicht finden|Le fichier spécifié est introuvable|El sistema no puede encontrar el archivo especificado|O sistema não pode encontrar o arquivo especificado|Не удается найти указанный файл|指定されたファイルが見つかりません。?|系统找不到指定的文件。?',
  // Shells
  'command not found':
    'příkaz nenalezen|(?:Kommando|Befehl) nicht gefunden\\.?|orden no encontrada|commande introuvable|comando non trovato|コマンドが見つかりません|명령어를 찾을 수 없음|opdracht niet gevonden|nie znaleziono polecenia|comando não encontrado|команда не найдена|kommandot finns inte|komut yok|команду не знайдено|未找到命令|指令找不到',
}

/** Reasons that are also ordinary phrases. They are translated only between a colon or an error number and punctuation. */
const SHORT_REASONS = {
  'Operation not permitted':
    'Die Operation ist nicht erlaubt|Opération non permise|Operación no permitida|Operação não permitida|Операция не позволена|不允许的操作|許可されていない操作です',
  'File exists':
    'Die Datei existiert bereits|Le fichier existe|El fichero ya existe|Arquivo existe|Файл существует|文件已存在|ファイルが存在します',
  'Is a directory':
    'Ist ein Verzeichnis|est un dossier|Es un directorio|É um diretório|Это каталог|是一个目录|ディレクトリです',
  'Not a directory':
    "Ist kein Verzeichnis|N'est pas un dossier|No es un directorio|Não é um diretório|Это не каталог|不是目录|ディレクトリではありません",
  'Directory not empty':
    "Das Verzeichnis ist nicht leer|Le dossier n'est pas vide|El directorio no está vacío|Diretório não vazio|Каталог не пуст|目录非空|ディレクトリは空ではありません",
  'Read-only file system':
    'Das Dateisystem ist nur lesbar|Système de fichiers accessible en lecture seulement|Sistema de ficheros de sólo lectura|Sistema de arquivos somente para leitura|Файловая система доступна только для чтения|只读文件系统|読み込み専用ファイルシステムです',
  'Too many open files':
    'Zu viele offene Dateien|Trop de fichiers ouverts|Demasiados ficheros abiertos|Muitos arquivos abertos|Слишком много открытых файлов|打开的文件过多|ファイルを開きすぎです',
  'Connection timed out':
    "Die Wartezeit für die Verbindung ist abgelaufen|Connexion terminée par expiration du délai d'attente|Expiró el tiempo de conexión|Tempo esgotado para conexão|Время ожидания соединения истекло|连接超时|接続がタイムアウトしました",
}

/** Labels of compilers, git and dpkg. */
const LABELS = {
  'fatal error': 'schwerwiegender Fehler|erreur fatale|error fatal|фатальная ошибка|致命的エラー|(?<=: )致命错误',
  fatal: 'Schwerwiegend|ödesdigert|onulmaz|фатална грешка|致命錯誤|致命错误|^fatal(?= )',
  error: 'Fehler|erreur|erro|fel|hata|kesalahan|грешка|ошибка|錯誤|错误|エラー',
  warning: 'Warnung|avertissement|(?<=\\d: )attention|aviso|advertencia|предупреждение|警告',
  note: 'Anmerkung|nota|замечание|附注|備考',
}

/** A count after a label: zero, or a number that ends the line or comes before another count. */
const COUNT = / {0,9}(?:0(?![\w.:])|(?:\d{1,9}[,，、]?|keine)$|\d{1,9}[,，、; ][^:\n]{1,30}: {1,9}\d)/

/** Returns the rules that replace the translations of a table by their key. `before` has one group, which is kept. */
const rulesOf = (table: Readonly<Record<string, string>>, before: string, after = ''): Rule[] =>
  Object.entries(table).map(([english, others]) => [
    new RegExp(`${before}(?:${others})${after}`, 'gm'),
    `$1${english}`,
  ])

/** The tables, and phrases that the rules of tools depend on. */
const RULES: readonly Rule[] = [
  // French has a space before a colon.
  [/(?<=\/ld) : | : (?=option (?:non|invalide) )/g, ': '],
  ...rulesOf(REASONS, '(?: (: ))?'),
  ...rulesOf(SHORT_REASONS, ' ?([:\\]] )', '(?=$|[.:。]| \\()'),
  // PostgreSQL
  [/(?:ВАЖНО|致命错误): {2}/g, 'FATAL:  '],
  [/(?:FEHLER|ERREUR|ERRORE|ОШИБКА|ПОМИЛКА|오류|错误): {2}/g, 'ERROR:  '],
  ...rulesOf(LABELS, '(^|[:|\\]] ?)(?<!Error: |Exception: )', ` ?(?=:(?: |$)(?!${COUNT.source}))`),

  // bash
  [
    /sh ?: (?:řádek |Zeile |línea |ligne |riga |regel |linia |linha |строка |рядок |satır |[行第] |(?=\d+ 行))(\d+)(?: 行| )?:/g,
    'sh: line $1:',
  ],
  // getopt
  [
    /(?:Ungültige Option|option invalide|opción inválida|opção inválida|неверный ключ|不适用的选项|無効なオプション) (?:--|—) \W?(\w)\S?$/gm,
    "invalid option -- '$1'",
  ],
  // make
  [/\] (?:Fehler|Erreur|Erro|Ошибка|错误|エラー)(?= \d+$)/gm, '] Error'],
  [/[.。] {1,2}(?:Schluss|Arrêt|Alto|Pare|Останов|停止|中止)[.。]$/gm, '.  Stop.'],
  // git
  [/^(?:KONFLIKT|CONFLIT|CONFLICTO|КОНФЛИКТ|冲突) ?[(（]/gm, 'CONFLICT ('],
  [
    /Fehler beim Versenden einiger Referenzen nach|impossible de pousser des références vers|falló el empuje de algunas referencias a|не удалось отправить некоторые ссылки в|无法推送一些引用到/g,
    'failed to push some refs to',
  ],
  // javac
  [/: (?:找不到符号|シンボルを見つけられません)$/gm, ': cannot find symbol'],
  [/ (?:符号|シンボル): {1,3}(?:类|クラス) /g, ' symbol: class '],
  [/ (?:符号|シンボル): {1,3}(?:变量|変数) /g, ' symbol: variable '],
  [/ (?:符号|シンボル): {1,3}(?:方法|メソッド) /g, ' symbol: method '],
  [/: (?:程序包|パッケージ)([\w.]{1,200})(?:不存在|は存在しません)/g, ': package $1 does not exist'],
  // ld
  [/: (?:dans la fonction|en la función|na função|в функции) /g, ': in function '],
  [
    /: (?:référence indéfinie vers|referência não definida para|неопределённая ссылка на|referencia a(?= `.{1,300}' sin definir))(.{1,300}?)(?: sin definir)?$/gm,
    ': undefined reference to$1',
  ],
  // PowerShell
  [
    /(?:Die Benennung|Le terme|El término|O termo|Имя|用語|无法将) ?["'«“] ?([^\s"'»”]{1,200}) ?["'»”] ?(?:wurde nicht als Name|n['’]est pas reconnu comme nom|no se reconoce como nombre|não é reconhecido como nome|не распознано как имя|は、コマンドレット|项识别为)[^\n.。]*/g,
    "The term '$1' is not recognized as the name of a cmdlet",
  ],
]
const likelyRules = prefilter(RULES, ([pattern]) => pattern)

/** Longer texts are not translated: they are CI logs, which are in English. UTF-16 units. */
const TRANSLATED_CHARS_MAX = 200_000

/** A full-width colon in a quoted word. It is part of a name, or the character that a compiler rejects. */
const QUOTED_COLON = / ['"`‘][^\s'"`’：]{0,200}：[^\s'"`’]{0,200}['"`’]/

/** Replaces labels and common messages in other languages with their English originals. */
export function translated(text: string): string {
  if (text.length > TRANSLATED_CHARS_MAX) return text
  const plain = QUOTED_COLON.test(text) ? text : text.replaceAll(/： ?/g, ': ')
  return likelyRules(plain).reduce((result, rule) => result.replaceAll(...rule), plain)
}

/* The words below are German, French, Spanish, Portuguese, Russian, Chinese and Japanese. */

/** Words that say that something is missing or unknown. */
export const FOREIGN_MISSING = anyOf(
  [
    /nicht (?:gefunden|vorhanden)|existiert nicht|unbekannt|\b(?:keine?|fehlt|aucune?|ningun[ao]|nenhuma?|sem regra)\b/,
    /introuvable|n'existe pas|inconnu|trouv[eé]|\bnã?o existe\b|encontr[aó]|encuentra|localizar|de localiser|descon[oh]/,
    /не найден|найти|не существует|неизвестн|нет |不存在|找不?到|没有(?!完全)|未知|見つかりま|存在しま|ありません/,
  ],
  { flags: 'i' },
)
/** Words that say that something has failed. */
export const FOREIGN_FAILURE = anyOf(
  [
    FOREIGN_MISSING,
    /\b(?:nicht|fehler|fehlgeschlagen|erreur|non reconnue?|no (?:se|es)|não|falh?l?[ao])\b| pas |impossible d[e']|ungültig|inválid/,
    /(?<![а-я])не|ошибк|无法|无效|失败|未|ません|失敗|無効/,
  ],
  { flags: 'i' },
)
/** Signs of a message that is not in English. */
export const FOREIGN = anyOf(
  [FOREIGN_FAILURE, /[à-öø-ӿぁ-鿿가-힣]| (?:der|das|ist|wird|les?|la|une?|el|del|para) /],
  { flags: 'i' },
)
