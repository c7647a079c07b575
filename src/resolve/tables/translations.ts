import { anyOf } from '../../common/index.ts'
import type { TextRewrite } from '../rewrite.ts'

/** A count after a label: zero, or a number that ends the line or comes before another count. */
const COUNT = / {0,9}(?:0(?![\w.:])|(?:\d{1,9}[,，、]?|keine)$|\d{1,9}[,，、; ][^:\n]{1,30}: {1,9}\d)/

const SPACED_COLON = '(?: (: ))?'
const BEFORE_REASON = String.raw` ?([:\]] )`
const AFTER_REASON = String.raw`(?=$|[.:。]| \()`
const BEFORE_LABEL = String.raw`(^|[:|\]] ?)(?<!Error: |Exception: )`
const AFTER_LABEL = ` ?(?=:(?: |$)(?!${COUNT.source}))`

/** Labels and common messages in other languages, each with its English original. A row keeps the number of lines. */
export const TRANSLATIONS: readonly TextRewrite[] = [
  // A full-width colon. In quotes it is a part of a name, or the character that a compiler rejects.
  { pattern: /：(?<! ['"`‘][^\s'"`’：]{0,200}：) ?/g, to: ': ', example: '错误：找不到符号' },
  // French has a space before a colon.
  {
    pattern: /(?<=\/ld) : | : (?=option (?:non|invalide) )/g,
    to: ': ',
    example: '/usr/bin/ld : ne peut pas trouver -ltea',
  },
  // Reasons of the system and of shells
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:Adresář nebo soubor neexistuje|Datei oder Verzeichnis nicht gefunden|No existe el (?:fichero|archivo) o el directorio|Aucun fichier ou (?:dossier|répertoire) de ce type|File o directory non esistente|そのようなファイルやディレクトリはありません|그런 파일이나 디렉터리가 없습니다|Bestand of map bestaat niet|Nie ma takiego pliku ani katalogu|Ficheiro ou (?:pasta|directoria) inexistente|Arquivo ou diretório inexistente|Нет такого файла или каталога|Filen eller katalogen finns inte|Böyle bir dosya ya da dizin yok|Немає такого файла або каталогу|没有那个文件或目录|沒有此一檔案或目錄)`,
      'gm',
    ),
    to: '$1No such file or directory',
    example: 'cart: Adresář nebo soubor neexistuje',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:Operace zamítnuta|Keine Berechtigung|Permiso denegado|Permission non accordée|Permesso negato|許可がありません|허가 거부|Toegang geweigerd|Brak dostępu|Permissão (?:recusada|negada)|Отказано в доступе|Åtkomst nekas|Erişim engellendi|Відмовлено у доступі|权限不够|拒絕不符權限的操作)`,
      'gm',
    ),
    to: '$1Permission denied',
    example: 'cart: Operace zamítnuta',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:Spojení odmítnuto|Verbindungsaufbau abgelehnt|Conexión rehusada|Connexion refusée|Connessione rifiutata|接続を拒否されました|연결이 거부됨|Verbinding is geweigerd|Połączenie odrzucone|Ligação recusada|Conexão recusada|В соединении отказано|Förbindelsen förvägrad|Bağlantı reddedildi|У з'єднанні відмовлено|拒绝连接|連線被拒絕)`,
      'gm',
    ),
    to: '$1Connection refused',
    example: 'cart: Spojení odmítnuto',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:Na zařízení není volné místo|Auf dem Gerät ist kein Speicherplatz mehr verfügbar|No queda espacio en el dispositivo|Aucun espace disponible sur le périphérique|Spazio esaurito sul device|デバイスに空き領域がありません|장치에 남은 공간이 없음|Geen ruimte meer over op apparaat|Brak miejsca na urządzeniu|Sem espaço livre no dispositivo|Não há espaço disponível no dispositivo|На устройстве не осталось свободного места|Enheten är full|Aygıt üzerinde boş yer yok|Недостатньо місця на пристрої|设备上没有空间|裝置上已無多餘空間)`,
      'gm',
    ),
    to: '$1No space left on device',
    example: 'cart: Na zařízení není volné místo',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:Adresa je užívána|Die Adresse wird bereits verwendet|La dirección ya se está usando|Adresse déjà utilisée|Indirizzo già in uso|アドレスは既に使用中です|주소가 이미 사용 중입니다|Adres is al in gebruik|Adres jest już w użyciu|Endereço já em uso|Адрес уже используется|Adressen redan upptagen|Adres zaten kullanımda|Адресу вже використано|地址已在使用|位址已經有在使用)`,
      'gm',
    ),
    to: '$1Address already in use',
    example: 'cart: Adresa je užívána',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:n['’]est pas reconnu en tant que commande interne|no se reconoce como un comando interno o externo|não é reconhecido como um comando interno|non è riconosciuto come comando interno o esterno|не является внутренней или внешней|不是内部或外部命令|不是內部或外部命令|は、内部コマンドまたは外部コマンド)`,
      'gm',
    ),
    to: '$1is not recognized as an internal or external command',
    example: 'cart: no se reconoce como un comando interno o externo',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:由于目标计算机积极拒绝，无法连接。?|Es konnte keine Verbindung hergestellt werden, da der Zielcomputer die Verbindung verweigerte|Подключение не установлено, т\.к\. конечный компьютер отверг запрос на подключение|対象のコンピューターによって拒否されたため、接続できませんでした。?)`,
      'gm',
    ),
    to: '$1No connection could be made because the target machine actively refused it',
    example: 'cart: Es konnte keine Verbindung hergestellt werden, da der Zielcomputer die Verbindung verweigerte',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:Das System kann die angegebene Datei nicht finden|Le fichier spécifié est introuvable|El sistema no puede encontrar el archivo especificado|O sistema não pode encontrar o arquivo especificado|Не удается найти указанный файл|指定されたファイルが見つかりません。?|系统找不到指定的文件。?)`,
      'gm',
    ),
    to: '$1The system cannot find the file specified',
    example: 'cart: Das System kann die angegebene Datei nicht finden',
  },
  {
    pattern: new RegExp(
      String.raw`${SPACED_COLON}(?:příkaz nenalezen|(?:Kommando|Befehl) nicht gefunden\.?|orden no encontrada|commande introuvable|comando non trovato|コマンドが見つかりません|명령어를 찾을 수 없음|opdracht niet gevonden|nie znaleziono polecenia|comando não encontrado|команда не найдена|kommandot finns inte|komut yok|команду не знайдено|未找到命令|指令找不到)`,
      'gm',
    ),
    to: '$1command not found',
    example: 'cart: příkaz nenalezen',
  },
  // Reasons that are also ordinary phrases
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Die Operation ist nicht erlaubt|Opération non permise|Operación no permitida|Operação não permitida|Операция не позволена|不允许的操作|許可されていない操作です)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1Operation not permitted',
    example: 'cart: Die Operation ist nicht erlaubt',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Die Datei existiert bereits|Le fichier existe|El fichero ya existe|Arquivo existe|Файл существует|文件已存在|ファイルが存在します)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1File exists',
    example: 'cart: Die Datei existiert bereits',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Ist ein Verzeichnis|est un dossier|Es un directorio|É um diretório|Это каталог|是一个目录|ディレクトリです)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1Is a directory',
    example: 'cart: Ist ein Verzeichnis',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Ist kein Verzeichnis|N'est pas un dossier|No es un directorio|Não é um diretório|Это не каталог|不是目录|ディレクトリではありません)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1Not a directory',
    example: 'cart: Ist kein Verzeichnis',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Das Verzeichnis ist nicht leer|Le dossier n'est pas vide|El directorio no está vacío|Diretório não vazio|Каталог не пуст|目录非空|ディレクトリは空ではありません)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1Directory not empty',
    example: 'cart: Das Verzeichnis ist nicht leer',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Das Dateisystem ist nur lesbar|Système de fichiers accessible en lecture seulement|Sistema de ficheros de sólo lectura|Sistema de arquivos somente para leitura|Файловая система доступна только для чтения|只读文件系统|読み込み専用ファイルシステムです)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1Read-only file system',
    example: 'cart: Das Dateisystem ist nur lesbar',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Zu viele offene Dateien|Trop de fichiers ouverts|Demasiados ficheros abiertos|Muitos arquivos abertos|Слишком много открытых файлов|打开的文件过多|ファイルを開きすぎです)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1Too many open files',
    example: 'cart: Zu viele offene Dateien',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_REASON}(?:Die Wartezeit für die Verbindung ist abgelaufen|Connexion terminée par expiration du délai d'attente|Expiró el tiempo de conexión|Tempo esgotado para conexão|Время ожидания соединения истекло|连接超时|接続がタイムアウトしました)${AFTER_REASON}`,
      'gm',
    ),
    to: '$1Connection timed out',
    example: 'cart: Die Wartezeit für die Verbindung ist abgelaufen',
  },
  // PostgreSQL
  { pattern: /(?:ВАЖНО|致命错误): {2}/g, to: 'FATAL:  ', example: 'ВАЖНО:  роль "ana" не существует' },
  {
    pattern: /(?:FEHLER|ERREUR|ERRORE|ОШИБКА|ПОМИЛКА|오류|错误): {2}/g,
    to: 'ERROR:  ',
    example: "ERREUR:  la relation « tea » n'existe pas",
  },
  // Labels of compilers, git and dpkg
  {
    pattern: new RegExp(
      String.raw`${BEFORE_LABEL}(?:schwerwiegender Fehler|erreur fatale|error fatal|фатальная ошибка|致命的エラー|(?<=: )致命错误)${AFTER_LABEL}`,
      'gm',
    ),
    to: '$1fatal error',
    example: 'cart.c:1:1: schwerwiegender Fehler: x',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_LABEL}(?:Schwerwiegend|ödesdigert|onulmaz|фатална грешка|致命錯誤|致命错误|^fatal(?= ))${AFTER_LABEL}`,
      'gm',
    ),
    to: '$1fatal',
    example: 'cart.c:1:1: Schwerwiegend: x',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_LABEL}(?:Fehler|erreur|erro|fel|hata|kesalahan|грешка|ошибка|錯誤|错误|エラー)${AFTER_LABEL}`,
      'gm',
    ),
    to: '$1error',
    example: 'cart.c:1:1: Fehler: x',
  },
  {
    pattern: new RegExp(
      String.raw`${BEFORE_LABEL}(?:Warnung|avertissement|(?<=\d: )attention|aviso|advertencia|предупреждение|警告)${AFTER_LABEL}`,
      'gm',
    ),
    to: '$1warning',
    example: 'cart.c:1:1: Warnung: x',
  },
  {
    pattern: new RegExp(String.raw`${BEFORE_LABEL}(?:Anmerkung|nota|замечание|附注|備考)${AFTER_LABEL}`, 'gm'),
    to: '$1note',
    example: 'cart.c:1:1: Anmerkung: x',
  },
  // bash
  {
    pattern:
      /sh ?: (?:řádek |Zeile |línea |ligne |riga |regel |linia |linha |строка |рядок |satır |[行第] |(?=\d+ 行))(\d+)(?: 行| )?:/g,
    to: 'sh: line $1:',
    example: 'a.sh: ligne 1: tea : commande introuvable',
  },
  // getopt
  {
    pattern:
      /(?:Ungültige Option|option invalide|opción inválida|opção inválida|неверный ключ|不适用的选项|無効なオプション) (?:--|—) \W?(\w)\S?$/gm,
    to: "invalid option -- '$1'",
    example: 'date: неверный ключ — «v»',
  },
  // make
  {
    pattern: /\] (?:Fehler|Erreur|Erro|Ошибка|错误|エラー)(?= \d+$)/gm,
    to: '] Error',
    example: 'make: *** [Makefile:2: all] Fehler 2',
  },
  {
    pattern: /[.。] {1,2}(?:Schluss|Arrêt|Alto|Pare|Останов|停止|中止)[.。]$/gm,
    to: '.  Stop.',
    example: 'make: *** 没有规则可制作目标“tea.h”，由“all” 需求。 停止。',
  },
  // git
  {
    pattern: /^(?:KONFLIKT|CONFLIT|CONFLICTO|КОНФЛИКТ|冲突) ?[(（]/gm,
    to: 'CONFLICT (',
    example: 'KONFLIKT (Inhalt): Merge-Konflikt in tee.txt',
  },
  {
    pattern:
      /Fehler beim Versenden einiger Referenzen nach|impossible de pousser des références vers|falló el empuje de algunas referencias a|не удалось отправить некоторые ссылки в|无法推送一些引用到/g,
    to: 'failed to push some refs to',
    example: 'Fehler: Fehler beim Versenden einiger Referenzen nach /a',
  },
  // javac
  {
    pattern: /: (?:找不到符号|シンボルを見つけられません)$/gm,
    to: ': cannot find symbol',
    example: 'A.java:1: 错误: 找不到符号',
  },
  { pattern: / (?:符号|シンボル): {1,3}(?:类|クラス) /g, to: ' symbol: class ', example: '  符号:   类 List' },
  { pattern: / (?:符号|シンボル): {1,3}(?:变量|変数) /g, to: ' symbol: variable ', example: '  符号:   变量 total' },
  {
    pattern: / (?:符号|シンボル): {1,3}(?:方法|メソッド) /g,
    to: ' symbol: method ',
    example: '  符号:   方法 total()',
  },
  {
    pattern: /: (?:程序包|パッケージ)([\w.]{1,200})(?:不存在|は存在しません)/g,
    to: ': package $1 does not exist',
    example: 'A.java:1: 错误: 程序包tea不存在',
  },
  // ld
  {
    pattern: /: (?:dans la fonction|en la función|na função|в функции) /g,
    to: ': in function ',
    example: 'ld: a.o: в функции «main»:',
  },
  {
    pattern:
      /: (?:référence indéfinie vers|referência não definida para|неопределённая ссылка на|referencia a(?= `.{1,300}' sin definir))(.{1,300}?)(?: sin definir)?$/gm,
    to: ': undefined reference to$1',
    example: 'a.c:(.text+0xa): неопределённая ссылка на «brew»',
  },
  // PowerShell
  {
    pattern:
      /(?:Die Benennung|Le terme|El término|O termo|Имя|用語|无法将) ?["'«“] ?([^\s"'»”]{1,200}) ?["'»”] ?(?:wurde nicht als Name|n['’]est pas reconnu comme nom|no se reconoce como nombre|não é reconhecido como nome|не распознано как имя|は、コマンドレット|项识别为)[^\n.。]*/g,
    to: "The term '$1' is not recognized as the name of a cmdlet",
    example: 'tea : 无法将“tea”项识别为 cmdlet、函数、脚本文件或可运行程序的名称。',
  },
]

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
