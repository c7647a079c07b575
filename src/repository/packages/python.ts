import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { namesIn } from '../../common/files/index.ts'

/* Python's virtual environments. */

const ENVIRONMENTS = ['.venv', 'venv', 'env', '.env']

/** Returns the name under which PyPI knows a package: `Flask_Login` is `flask-login` (PEP 503). */
export const pythonName = (name: string): string => name.toLowerCase().replaceAll(/[-_.]+/g, '-')

/** Returns the `site-packages` of the virtual environment in `folder`, if there is one. */
export function sitePackagesIn(folder: string): string | undefined {
  const root = ENVIRONMENTS.map((name) => join(folder, name)).find((one) => existsSync(join(one, 'pyvenv.cfg')))
  if (root === undefined) return undefined
  const libraries = [join(root, 'Lib'), ...namesIn(join(root, 'lib')).map((python) => join(root, 'lib', python))]
  return libraries.map((one) => join(one, 'site-packages')).find((one) => existsSync(one))
}

/** Returns the installed packages. Each has a folder `name-version.dist-info`, so no file is opened. */
export const distributionsIn = (sitePackages: string) =>
  namesIn(sitePackages).flatMap((folder) => {
    const [, name, version] = /^(.+)-(\d[^-]*)\.dist-info$/.exec(folder) ?? []
    return name && version ? [{ name: pythonName(name), version, folder }] : []
  })
