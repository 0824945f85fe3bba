/**
 * Moves the compiler's output back to the lines of its source. Stacks, coverage and browsers then name the right lines
 * without a source map, which test runners and browsers do not apply to the stack of an error.
 *
 * The compiler ends every statement with a semicolon, so its line breaks outside literals can be removed.
 */
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec'
import type { Node, SourceFile } from 'typescript'
import type { Compiler } from './load-compiler.ts'

/** An offset in the output, and the position in the source that it comes from. Lines and columns count from 0. */
interface Mapping {
  readonly offset: number
  readonly line: number
  readonly column: number
}

export interface Retained {
  readonly code: string
  /** Present if some code is not on its line, since the compiler has changed its order. */
  readonly mappings?: string
}

const lineBreak = /\r\n|[\n\r\u2028\u2029]/
/** A line break after these words, or before these operators, would change the meaning of the code. */
const joinsNext = /\b(return|throw|yield|break|continue|async) *$/
const joinsPrevious = /^(=>|\+\+|--|with\b|assert\b)/

/** @param code without comments */
export function retainLines(ts: Compiler, code: string, encodedMappings: string): Retained {
  const file = ts.createSourceFile('output.js', code, ts.ScriptTarget.Latest)
  const isInLiteral = literalOffsets(ts, file)
  const starts = file.getLineStarts()
  const mappings = decode(encodedMappings)
    .flatMap((segments, line) =>
      segments.map((one) => ({ offset: starts[line]! + one[0], line: one[2]!, column: one[3]! })),
    )
    // Mappings also mark where a statement ends.
    .filter(({ offset }) => /\S/.test(code[offset] ?? '') && !isInLiteral[offset])
  const inOrder = mappingsInOrder(mappings)
  const output = new Output()
  let isMoved = false
  let end = 0
  for (const mapping of mappings) {
    const missingLines = inOrder.has(mapping) ? mapping.line - output.line : 0
    output.write(linesBetween(code, end, mapping.offset, isInLiteral), missingLines)
    end = mapping.offset
    const mayBreak = !joinsNext.test(output.end) && !joinsPrevious.test(code.slice(end, end + 8))
    if (inOrder.has(mapping) && mayBreak) output.moveTo(mapping)
    output.map(mapping)
    isMoved ||= output.line !== mapping.line
  }
  output.write(linesBetween(code, end, code.length, isInLiteral), 0)
  return { code: output.text, ...(isMoved && { mappings: encode(output.segments) }) }
}

/** Marks each character of a string or a template, except the first. */
function literalOffsets(ts: Compiler, file: SourceFile): Uint8Array {
  const marks = new Uint8Array(file.text.length)
  // A long chain of operators is too deep for recursion.
  const nodes: Node[] = [file]
  for (let node = nodes.pop(); node; node = nodes.pop()) {
    if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node))
      marks.fill(1, node.getStart(file) + 1, node.end)
    ts.forEachChild(node, (child) => void nodes.push(child))
  }
  return marks
}

/** A part of the code, split at the line breaks that are not in a literal. */
function linesBetween(code: string, start: number, end: number, isInLiteral: Uint8Array): string[] {
  const lines: string[] = []
  let from = start
  for (const { 0: gap, index } of code.slice(start, end).matchAll(/\n\s*/g)) {
    if (isInLiteral[start + index]) continue
    lines.push(code.slice(from, start + index))
    from = start + index + gap.length
  }
  return [...lines, code.slice(from, end)]
}

/** The longest subsequence whose lines never decrease. The others belong to code that the compiler has moved. */
function mappingsInOrder(mappings: readonly Mapping[]): Set<Mapping> {
  const lastOfLength: Mapping[] = []
  const previous = new Map<Mapping, Mapping | undefined>()
  for (const mapping of mappings) {
    let [low, high] = [0, lastOfLength.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (lastOfLength[middle]!.line <= mapping.line) low = middle + 1
      else high = middle
    }
    previous.set(mapping, lastOfLength[low - 1])
    lastOfLength[low] = mapping
  }
  const inOrder = new Set<Mapping>()
  for (let one = lastOfLength.at(-1); one; one = previous.get(one)) inOrder.add(one)
  return inOrder
}

class Output {
  text = ''
  /** The last few characters. */
  end = ''
  line = 0
  readonly segments: SourceMapSegment[][] = []
  #column = 0

  /** Joins lines, but keeps their first line breaks, as far as more lines are needed. */
  write(lines: readonly string[], missingLines: number): void {
    let missing = missingLines - (lines.join('').split(lineBreak).length - 1)
    this.#append(lines[0] ?? '')
    for (const [index, line] of lines.slice(1).entries()) {
      const laterBreaks = lines.length - index - 2
      const breaks = missing > 0 ? Math.max(1, missing - laterBreaks) : 0
      this.#append(`${'\n'.repeat(breaks) || ' '}${line}`)
      missing -= breaks
    }
  }

  moveTo({ line, column }: Mapping): void {
    if (line > this.line) this.#append('\n'.repeat(line - this.line))
    if (line === this.line && this.#column === 0) this.#append(' '.repeat(column))
  }

  map({ line, column }: Mapping): void {
    while (this.segments.length <= this.line) this.segments.push([])
    this.segments[this.line]!.push([this.#column, 0, line, column])
  }

  #append(text: string): void {
    const lines = text.split(lineBreak)
    this.text += text
    this.end = (this.end + text).slice(-16)
    this.line += lines.length - 1
    this.#column = (lines.length > 1 ? 0 : this.#column) + lines.at(-1)!.length
  }
}
