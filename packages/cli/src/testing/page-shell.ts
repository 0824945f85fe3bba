import { execFile, execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { launcher } from './command.ts'
import { firstOfFreePorts } from './consecutive-ports.ts'

const root = new URL('../../../../', import.meta.url)

/** Returns the code blocks of one language in a Markdown text. */
export function blocksOf(language: string, text: string): string[] {
  const block = new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms')
  return Array.from(text.matchAll(block), ([, code = '']) => code)
}

/**
 * Returns the shell blocks of a page, given its path from the repository root.
 * @param heading takes only the blocks below this second-level heading, or above the first one if it is empty
 * @throws if that section has no shell block
 */
export function shellBlocksOf(page: string, heading?: string): string[] {
  if (heading === undefined) return blocksOf('sh', textOf(page))
  const [top, ...sections] = textOf(page).split(/^## /m)
  const section = heading ? sections.find((each) => each.startsWith(`${heading}\n`)) : top
  const blocks = blocksOf('sh', section ?? '')
  if (blocks.length === 0) throw new Error(`${page} has no shell block in ${heading || 'its top'}`)
  return blocks
}

/**
 * Runs a script in an empty folder, with clusters on free ports, and stops the clusters that it leaves.
 * @returns the lines that it printed
 * @throws if a command fails
 */
export async function runInShell(script: string): Promise<string[]> {
  // Between two runs of `up`, nothing reserves the peer ports that it chose itself, and another test could take them.
  const prelude = `set -e
npx() {
  shift
  if test "$1" = up; then set -- "$@" --peer-port ${await firstOfFreePorts(5)}; fi
  "$NODE" "$LAUNCHER" "$@"
}
trap 'for file in */up.pid; do test ! -f $file || npx quorate down --data $(dirname $file) >&2; done' EXIT
`
  const env = {
    PATH: process.env.PATH,
    NODE: process.execPath,
    LAUNCHER: launcher,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    QUORATE_PORT: String(await firstOfFreePorts(5)),
    QUORATE_TIMEOUT: '60s',
  }
  const { stdout } = await promisify(execFile)('sh', ['-c', prelude + script], {
    cwd: temporaryFolder(),
    env,
  })
  return stdout.trimEnd().split('\n')
}

/** Returns the commands of a page that its tests do not run: those in a `bash` block, or after a `$` prompt. */
export function unrunCommandsOf(page: string): string[] {
  return textOf(page).match(/(?<=^```bash\n)[^`]*|(?<=^\$ )(.*\\\n)*.*\n/gm) ?? []
}

export function textOf(page: string): string {
  return readFileSync(new URL(page, root), 'utf8')
}

/** Returns the paths of all Markdown files of the repository. */
export function allPages(): string[] {
  const paths = execFileSync('git', ['ls-files', '*.md'], { cwd: root, encoding: 'utf8' })
  return paths.trimEnd().split('\n')
}
