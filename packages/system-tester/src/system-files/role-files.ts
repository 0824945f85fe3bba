import { existsSync } from 'node:fs'
import { basename, resolve } from 'node:path'

/**
 * Maps each name in a host's working directory to the project's file that it links to.
 * @param folder the folder of the system's file
 * @throws Error for a file that cannot be put there
 */
export function linkedFilesOf(files: readonly string[], folder: string): Map<string, string> {
  const links = new Map<string, string>()
  for (const file of files) {
    const path = resolve(folder, file)
    if (!existsSync(path)) throw new Error(`there is no '${file}' in ${folder}`)
    const [name = '', ...deeper] = file.split(/[\\/]/).filter((part) => !/^\.{0,2}$/.test(part))
    if (name !== basename(path) || deeper.length > 0)
      throw new Error(
        `'${file}' is not at the top of your project: name a folder such as 'config' as a whole`,
      )
    if (links.has(name)) throw new Error(`it has '${name}' twice`)
    links.set(name, path)
  }
  return links
}
