import { existsSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { listNames } from '../../common/files/index.ts'
import { isFile } from '../files.ts'

/* Python's virtual environments. */

const ENVIRONMENTS = ['.venv', 'venv', 'env', '.env']

/** Returns the name under which PyPI knows a package: `Flask_Login` is `flask-login` (PEP 503). */
export const pythonName = (name: string): string => name.toLowerCase().replaceAll(/[-_.]+/g, '-')

/** Returns the `site-packages` of a virtual or conda environment. */
function findSiteIn(root: string): string | undefined {
  const libraries = [join(root, 'Lib'), ...listNames(join(root, 'lib')).map((python) => join(root, 'lib', python))]
  return libraries.map((one) => join(one, 'site-packages')).find((one) => existsSync(one))
}

/** Returns the `site-packages` of the virtual environment in `folder`, if there is one. */
export function findSitePackages(folder: string): string | undefined {
  const root = ENVIRONMENTS.map((name) => join(folder, name)).find((one) => existsSync(join(one, 'pyvenv.cfg')))
  return root && findSiteIn(root)
}

/** Commands that choose the project's own environment, whichever is active. */
const OWN_ENVIRONMENT = /\b(?:uv|pdm|poetry|pipenv|hatch) run\b|venv[/\\](?:bin|Scripts)\b/

/** Returns the `site-packages` of the environment that a command's PATH has activated; undefined without one. */
export function findActiveSitePackages(command: string, path: string): string | undefined {
  if (OWN_ENVIRONMENT.test(command)) return undefined
  const programs = path
    .split(delimiter)
    .find((one) => ['python3', 'python.exe'].some((name) => isFile(join(one, name))))
  const root = [programs && dirname(programs), programs].find(
    (one) => one && ['pyvenv.cfg', 'conda-meta'].some((sign) => existsSync(join(one, sign))),
  )
  return root && findSiteIn(root)
}

/** Poetry and conda keep environments outside the project; a traceback shows where. Network shares are left out. */
export const sitePackagesNamed = (output: string): string | undefined =>
  /File "((?:\/(?![/\\])|[A-Z]:\\)[^"\n]*?site-packages)[/\\]/.exec(output)?.[1]

/** Returns the installed packages. Each has a folder `name-version.dist-info`, so no file is opened. */
export const listDistributions = (sitePackages: string) =>
  listNames(sitePackages).flatMap((folder) => {
    const [, name, version] = /^(.+)-(\d[^-]*)\.dist-info$/.exec(folder) ?? []
    return name && version ? [{ name: pythonName(name), version, folder }] : []
  })
