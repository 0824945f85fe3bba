export function table(heads: readonly string[], rows: readonly (readonly string[])[]): string[] {
  return [heads, heads.map(() => '---'), ...rows].map((cells) =>
    `| ${cells.join(' | ')} |`.replaceAll('|  |', '| |'),
  )
}

/** Replaces the page's table that has the same heading. */
export function withTable(page: string, [heading = '', ...rows]: readonly string[]): string {
  const start = page.indexOf(heading)
  if (start < 0) throw new Error(`the page has no table that begins with ${heading}`)
  const length = /^(?:\|.*\n)+/.exec(page.slice(start))?.[0].length ?? 0
  return `${page.slice(0, start)}${[heading, ...rows].join('\n')}\n${page.slice(start + length)}`
}
