import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../../../../', import.meta.url))

/** A `quorate` command of a page. */
export interface PrintedCommand {
  /** From the root of the repository: `docs/design/check.md`. */
  readonly page: string
  /** The arguments after `npx quorate`. */
  readonly words: readonly string[]
  /** The working directory, with the files that the page tells the reader to write. */
  readonly folder: string
}

/** Collects all the commands in the README and the guide. */
export function printedCommands(folder: string): PrintedCommand[] {
  const guide = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
  const pages = guide.filter((path) => path.endsWith('.md')).sort()
  return ['README.md', ...pages.map((path) => `docs/${path.replaceAll('\\', '/')}`)].flatMap(
    (page) => {
      const own = join(folder, page.replaceAll('/', '-'))
      mkdirSync(own)
      const script = scriptOf(readFileSync(join(root, page), 'utf8'))
      return wordsIn(script, own).map((words) => ({ page, words, folder: own }))
    },
  )
}

/** Extracts the code that contains such commands: code blocks, and inline code in sentences and tables. */
function scriptOf(text: string): string {
  const block = /^```([^\n]*)\n(.*?)^```$/gms
  const blocks = Array.from(text.matchAll(block), ([, language = '', code = '']) =>
    language === '' || language === 'sh' ? code : '',
  )
  const spans = Array.from(text.replaceAll(block, '').matchAll(/`([^`\n]+)`/g), ([, code = '']) =>
    // Undo the escaping that Markdown tables need.
    code.replaceAll(String.raw`\|`, '|'),
  )
  const codes = [...blocks, ...spans]
  // Blocks that start a cluster depend on its responses. `page-shell.ts` runs them.
  return codes
    .filter((code) => /^npx quorate \w/m.test(code) && !/^npx quorate up /m.test(code))
    .join('\n')
    .replaceAll(/ &$/gm, '')
}

/**
 * A shell writes the page's files, as a reader would, and prints the arguments of each command instead of
 * running it. No other programs are on its path, so their failures are ignored.
 */
function wordsIn(script: string, folder: string): string[][] {
  const told = `cat() { /bin/cat "$@"; }
npx() { printf '%s\\0' "$@" >&3; printf '\\n\\0' >&3; }
${script}
:`
  const output = execFileSync('/bin/sh', ['-c', `{ ${told}\n} 3>&1 >/dev/null`], {
    cwd: folder,
    env: { PATH: '' },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  return output
    .split('\0\n\0')
    .map((words) => words.split('\0'))
    .filter(([program]) => program === 'quorate')
    .map(([, ...words]) => words)
}
