import { expect, test } from 'vitest'
import { allPages, shellBlocksOf, textOf, unrunCommandsOf } from '../testing/page-shell.ts'

function commentsIn(script: string): string[] {
  const commands = script.replaceAll(/(<< ?'?(\w+)'?[^\n]*\n).*?^\2$/gms, '$1')
  const quotesAndComments = commands.match(/'[^']*'|"[^"]*"|(?<!\S)#.*/g) ?? []
  return quotesAndComments.filter((text) => text.startsWith('#'))
}

test('a # begins a comment unless it is in a word, in quotes or in a here-document', () => {
  const script = `# first\necho a#b ' #' " #" # it's second\ncat <<'END' # third\n# text\nEND\n`
  expect(commentsIn(script)).toEqual(['# first', "# it's second", '# third'])
})

// Interactive zsh, the default shell of macOS, takes # for an ordinary word.
test('no shell block of any page has a comment', () => {
  const comments = allPages().flatMap((page) =>
    [...shellBlocksOf(page), ...unrunCommandsOf(page)]
      .flatMap(commentsIn)
      .map((comment) => `${page}: ${comment}`),
  )
  expect(comments).toEqual([])
})

test('no command of the README or the manual begins with a prompt', () => {
  const pages = allPages().filter((page) => page === 'README.md' || page.startsWith('docs/'))
  expect(pages.filter((page) => /^\$ /m.test(textOf(page)))).toEqual([])
})
