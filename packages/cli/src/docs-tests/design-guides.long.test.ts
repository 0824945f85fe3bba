import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { runInShell } from '../testing/page-shell.ts'

/** A block with one command, directly followed by a block with its output. */
const example = /^```sh\n(npx quorate [^\n]*)\n```\n\n```text\n(.*?)^```$/gms

const examples = ['check', 'simulate'].flatMap((name) => {
  const page = readFileSync(new URL(`../../../../docs/design/${name}.md`, import.meta.url), 'utf8')
  return Array.from(page.matchAll(example), ([, command = '', output = '']) => ({
    command,
    output,
  }))
})

/** The pages wrap long lines. */
const unwrapped = (text: string) => text.replaceAll(/\s+/g, ' ').trim()

test('the guides still have their four examples in this form', () => {
  expect(examples).toHaveLength(4)
})

test.for(examples)('$command prints what the guide shows', async ({ command, output }) => {
  // A violation makes the command exit with 1.
  const printed = unwrapped((await runInShell(`${command} || true`)).join('\n'))
  // The pages leave out some output, and mark the gaps with `...`.
  for (const part of output.split('...\n')) expect(printed).toContain(unwrapped(part))
})
