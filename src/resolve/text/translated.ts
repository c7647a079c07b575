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
  line: '(?<=sh: )(?:řádek|Zeile|línea|ligne|riga|regel|linia|linha|строка|рядок|satır)(?= \\d)',
  'command not found':
    'příkaz nenalezen|(?:Kommando|Befehl) nicht gefunden\\.?|orden no encontrada|commande introuvable|comando non trovato|コマンドが見つかりません|명령어를 찾을 수 없음|opdracht niet gevonden|nie znaleziono polecenia|comando não encontrado|команда не найдена|kommandot finns inte|komut yok|команду не знайдено|未找到命令|指令找不到',
}
const ENGLISH = Object.keys(REASONS)
const ALL = new RegExp(
  Object.values(REASONS)
    .map((translations) => `(${translations})`)
    .join('|'),
  'g',
)

/** Longer texts are not translated: they are CI logs, which are in English. UTF-16 units. */
const CHARS_MAX = 200_000

/** Replaces localized system error messages with their English originals. */
export const translated = (text: string): string =>
  text.length > CHARS_MAX
    ? text
    : text.replaceAll(ALL, (match: string, ...groups: unknown[]) => ENGLISH[groups.indexOf(match)] ?? match)
