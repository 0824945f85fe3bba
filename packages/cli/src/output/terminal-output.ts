import { styleText } from 'node:util'
import { visibleLines } from '@quorate/primitives/visible-text'

/**
 * The control sequences that the command itself writes: for its progress line and, if wanted, for
 * styles.
 */
const sequence = String.raw`\x1b\[`
const progress = new RegExp(`(\r${sequence}K)`)
const progressOrStyle = new RegExp(`(\r${sequence}K|${sequence}[\\d;]*m)`)

/**
 * Lets only text and the command's own control sequences pass. Names, titles and values may contain others,
 * which a terminal would obey.
 */
export function stripControlSequences(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean
  stream.write = (chunk: unknown, ...rest: unknown[]) =>
    write(typeof chunk === 'string' ? textAlone(chunk) : chunk, ...rest)
}

function textAlone(output: string): string {
  const styled = styleText('bold', '') !== ''
  // `split` puts the command's own sequences at the odd indexes.
  const parts = output.split(styled ? progressOrStyle : progress)
  return parts.map((part, index) => (index % 2 === 1 ? part : visibleLines(part))).join('')
}
