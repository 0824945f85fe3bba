import { readFileSync } from 'node:fs'

/**
 * Returns the shell blocks below a second-level heading of a page, as one script.
 * @param page its path from `docs`
 * @param heading leave it out for the text above the first such heading
 * @throws if the section has no shell block
 */
export function scriptOfSection(page: string, heading?: string): string {
  const text = readFileSync(new URL(`../../../../../docs/${page}`, import.meta.url), 'utf8')
  const [top = '', ...sections] = text.split(/^## /m)
  const section = heading ? sections.find((each) => each.startsWith(`${heading}\n`)) : top
  const blocks = Array.from((section ?? '').matchAll(/^```sh\n(.*?)^```$/gms), ([, code]) => code)
  if (blocks.length === 0) throw new Error(`${page} has no shell block in ${heading ?? 'its top'}`)
  return blocks.join('')
}
