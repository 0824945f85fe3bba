import { basename, dirname, isAbsolute, join } from 'node:path'
import { namesIn } from '@quorate/operating-system/similar-file'
import { isFile } from './complete-specifier.ts'
import { isSourceCode } from './file-kinds.ts'

const sourceExtensions = ['.ts', '.mts', '.cts', '.js', '.mjs', '.cjs']

/** A sentence that says what to write instead of a name, if the name stands for one of the user's files. */
export function fileHint(name: string, wanted: 'protocol' | 'system'): string | undefined {
  const sources = sourceExtensions.map((extension) => name + extension)
  const systems = [name, `${name}/${basename(name)}`].flatMap((stem) =>
    sourceExtensions.map((extension) => `${stem}.system${extension}`),
  )
  const scenarios = ['', '.yaml', '.yml', '.json'].map((extension) => name + extension)
  const candidates =
    wanted === 'system'
      ? [...systems, ...sources]
      : [...sources, `${name}/stages.ts`, ...systems, ...scenarios]
  const found = candidates.map(fileInAnyCase).find((path) => path !== undefined)
  if (found === undefined) return undefined
  const path = isAbsolute(found) || /^\.\.[\\/]/.test(found) ? found : `./${found}`
  if (!isSourceCode(path)) return `To simulate your scenario, write quorate run ${path}`
  if (/\.system\.\w+$/.test(path)) return `To test your system, write quorate test ${path}`
  return `To use your file, write ${path}`
}

/** Case is ignored, because the commands turn a protocol's name into lower case before they look it up. */
function fileInAnyCase(path: string): string | undefined {
  if (isFile(path)) return join(path)
  const wanted = basename(path).toLowerCase()
  return namesIn(dirname(path))
    .filter((name) => name.toLowerCase() === wanted)
    .map((name) => join(dirname(path), name))
    .find(isFile)
}
