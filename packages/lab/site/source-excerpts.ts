import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Plugin } from 'vite'

/** A longer excerpt would push the figure off a laptop's screen. */
const maxLines = 14

const call = /\bexcerpt\(\s*'([^']+)',\s*'(\w+)'(?:,\s*'([^']+)')?,?\s*\)/g

/** Fills in the book's calls of `excerpt` from the protocols' sources. `root` is the repository. */
export function sourceExcerpts(root: string): Plugin {
  const read = (file: string) => readFileSync(join(root, 'packages/protocols/src', file), 'utf8')
  return {
    name: 'source-excerpts',
    // The calls are matched as they are written, before TypeScript is compiled.
    enforce: 'pre',
    transform: {
      filter: {
        id: { include: /lab.src.book.*\.tsx?$/, exclude: /kit.excerpt\.ts$/ },
        code: 'excerpt(',
      },
      handler: (code) => ({ code: withExcerpts(code, read), map: null }),
    },
  }
}

/** Replaces each call of `excerpt` in a module with its result. */
export function withExcerpts(code: string, read: (file: string) => string): string {
  if (code.replace(call, '').includes('excerpt('))
    throw new Error('the arguments of excerpt() must be string literals in single quotes')
  return code.replace(call, (_, file: string, name: string, fragment: string | undefined) =>
    JSON.stringify({ file, lines: quote(read(file).split(/\r?\n/), file, name, fragment) }),
  )
}

function quote(source: readonly string[], file: string, name: string, fragment?: string): string[] {
  const declaration = new RegExp(
    `^(  (private |override |get )*|(export )?function )${name}\\(.*[({]$`,
  )
  const start = onlyLine(source, (line) => declaration.test(line), `${file} declares ${name}`)
  const whole = statementAt(source, start)
  let lines = [...commentAbove(source, start), ...whole]
  if (fragment !== undefined) {
    const subject = `${name} in ${file} contains '${fragment}'`
    const at = onlyLine(whole, (line) => line.includes(fragment), subject)
    const comment = commentAbove(whole, at)
    const statement = isComment(whole[at]) ? paragraphAt(whole, at) : statementAt(whole, at)
    const gap = (lineCount: number) => (lineCount > 0 ? [`${indentOf(whole[1])}…`] : [])
    lines = [
      ...whole.slice(0, 1),
      ...gap(at - comment.length - 1),
      ...comment,
      ...statement,
      ...gap(whole.length - at - statement.length - 1),
      ...whole.slice(-1),
    ]
  }
  if (lines.length > maxLines)
    throw new Error(
      `the book quotes ${lines.length} lines of ${name} in ${file}: name a fragment, to get at most ${maxLines}`,
    )
  return lines.map((line) => line.slice(indentOf(whole[0]).length))
}

function onlyLine(
  lines: readonly string[],
  matches: (line: string) => boolean,
  claim: string,
): number {
  const found = lines.filter(matches).length
  if (found !== 1)
    throw new Error(
      `the book expects that ${claim} once, but found it ${found} times: update the call of excerpt()`,
    )
  return lines.findIndex(matches)
}

const isComment = (line = '') => /^\s*(\/[/*]|\*)/.test(line)
const indentOf = (line = '') => /^ */.exec(line)?.[0] ?? ''

/** The sources are formatted, so a statement goes on while its lines are indented further or close a bracket. */
function statementAt(lines: readonly string[], start: number): string[] {
  const continues = new RegExp(`^${indentOf(lines[start])}[ )}\\]]`)
  const end = lines.findIndex(
    (line, index) => index > start && line !== '' && !continues.test(line),
  )
  const statement = lines.slice(start, end < 0 ? undefined : end)
  return statement.slice(0, statement.findLastIndex((line) => line !== '') + 1)
}

function paragraphAt(whole: readonly string[], start: number): string[] {
  const rest = whole.slice(start, -1)
  return rest.includes('') ? rest.slice(0, rest.indexOf('')) : rest
}

function commentAbove(lines: readonly string[], start: number): string[] {
  const before = lines.slice(0, start)
  return before.slice(before.findLastIndex((line) => !isComment(line)) + 1)
}
