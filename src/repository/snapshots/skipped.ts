import { AGENT_FOLDERS } from '../../agents/clients/index.ts'
import { anyOf } from '../../common/index.ts'

/* The files that snapshots leave out. */

/** Generated folders, and those that editors, agents and other version control systems write in the background. */
export const SKIPPED_FOLDERS: ReadonlySet<string> = new Set([
  ...'node_modules target .venv venv __pycache__ .ipynb_checkpoints .idea .git .hg .jj .sl .svn'.split(' '),
  ...AGENT_FOLDERS,
])

/** Files that programs write in the background. */
const BACKGROUND = /\.(?:pyc|log|swp)$|~$|^(?:nohup\.out|\.DS_Store)$/

export function isSkipped(file: string): boolean {
  const names = file.split('/')
  return names.some((name) => SKIPPED_FOLDERS.has(name)) || BACKGROUND.test(names.at(-1) ?? '')
}

/** Files that hold secrets, also if they are tracked. */
export const SECRET_FILE = /(?:^|\/)\.env|\.(?:pem|key)$/

/** Untracked files that hold credentials in a form that redaction may not know. */
export const CREDENTIAL_FILE = anyOf([
  /\.(?:p8|p12|pfx|ppk|jks|keystore|kdbx|keytab|gpg|der|ovpn|tfvars|tfstate|env)$/,
  /(?:^|\/)(?:id_[a-z\d_]+|[._]netrc|\.pgpass|\.htpasswd|\.pypirc|\.git-credentials|\.dev\.vars|\.?kubeconfig)$/,
  /(?:^|\/)\.(?:ssh|aws|kube|gnupg)\//,
  /(?:^|[/._-])(?:credentials?|secrets?|passwords?|tokens?)(?:\.(?:json|ya?ml|toml|ini|txt|csv|xml|properties))?$/,
])
