/** A `null` is an unmeasured pair. */
type Row = readonly (number | null)[]

/**
 * A YAML text whose rows of numbers were extracted: they are most of a large file, and slow to parse as
 * YAML.
 */
export interface WithoutRows {
  /** The text with a mark in place of each row. */
  readonly text: string
  readonly rows: ReadonlyMap<string, Row>
}

const inBrackets = /^([ \t]*(?:-[ \t]+)+)(\[[-+.\deEnul, \t]*\])[ \t]*(?:#.*)?$/
const oneNumber = /^(?:-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|null)$/
const onLines = /^( *(?:- +)+)- +([-+.\deE]+|null)$/

/**
 * Part of every mark. A text that contains these words is left as it is, since they could be mistaken for a
 * mark.
 */
const markWords = 'of numbers'

/**
 * Takes the rows of a matrix out of a text in YAML: `- [1, 2.5]`, or a number on each line after `- - 1`.
 * The numbers themselves are JSON, and are read as such.
 */
export function withoutRows(text: string): WithoutRows {
  const rows = new Map<string, Row>()
  if (text.includes(markWords)) return { text, rows }
  const kept: string[] = []
  const keep = (before: string, row: Row) => {
    const mark = `row ${rows.size} ${markWords}`
    rows.set(mark, row)
    kept.push(before + mark)
  }
  const lines = text.split(/\r?\n/)
  for (let i = 0; i < lines.length; i += 1) {
    const line = lines[i] as string
    const [, before = '', list = ''] = inBrackets.exec(line) ?? []
    const row = list === '' ? undefined : numbersIn(list)
    const [, indent = '', first = ''] = row ? [] : (onLines.exec(line) ?? [])
    if (row) keep(before, row)
    else if (!oneNumber.test(first)) kept.push(line)
    else {
      const numbers = [cellIn(first)]
      const next = `${' '.repeat(indent.length)}- `
      for (; lines[i + 1]?.startsWith(next); i += 1) {
        const number = (lines[i + 1] as string).slice(next.length)
        if (!oneNumber.test(number)) break
        numbers.push(cellIn(number))
      }
      keep(indent, numbers)
    }
  }
  return { text: kept.join('\n'), rows }
}

function cellIn(text: string): number | null {
  return text === 'null' ? null : Number(text)
}

function numbersIn(list: string): Row | undefined {
  try {
    return JSON.parse(list)
  } catch {
    return undefined
  }
}

/**
 * Puts the rows back into the parsed data. Undefined if a mark is missing there, because it stood within
 * a longer text.
 */
export function withRows(data: unknown, { rows }: WithoutRows): unknown {
  let found = 0
  const put = (value: unknown): unknown => {
    if (typeof value === 'string') {
      const row = rows.get(value)
      if (row) found += 1
      return row ?? value
    }
    if (Array.isArray(value)) return value.map(put)
    if (typeof value !== 'object' || value === null) return value
    return Object.fromEntries(Object.entries(value).map(([key, content]) => [key, put(content)]))
  }
  const whole = put(data)
  return found === rows.size ? whole : undefined
}
