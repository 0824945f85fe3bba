/** Finds the code of a specification that has to run if a check is to mean anything. */
import type { Protocol } from '@quorate/core/model'
import { blanked, withoutStrings } from './code-text.ts'

/** A function of an invariant, a monitor, a goal or a model. */
interface SpecificationFunction {
  readonly owner: 'invariant' | 'monitor' | 'goal' | 'model'
  readonly property: string
  readonly source: string
}

export function specificationFunctionsOf({
  invariants = [],
  monitors = [],
  goals = [],
  model,
}: Partial<
  Pick<Protocol, 'invariants' | 'monitors' | 'goals' | 'model'>
>): SpecificationFunction[] {
  const owners = [
    ['invariant', invariants],
    ['monitor', monitors],
    ['goal', goals],
    ['model', model ? [{ ...model, property: 'linearizability' }] : []],
  ] as const
  return owners.flatMap(([owner, declared]) =>
    declared.flatMap((one) =>
      Object.values(one)
        .filter((member) => typeof member === 'function')
        .map((member) => ({ owner, property: one.property, source: String(member) })),
    ),
  )
}

/**
 * The source of a function, with spaces in place of the code that need not run. The code that reports a violation
 * never runs if the protocol is correct, and a guard that only leaves the function may be a precaution.
 *
 * A line counts as run if any word of it has run. So if a branch is on the line of its `if`, only the branch stays.
 */
export function requiredCode({ owner, source }: SpecificationFunction): string {
  const code = withoutStrings(source)
  const reports = owner === 'invariant' || owner === 'monitor'
  // The body is one expression, in which the report cannot be told from the test.
  if (reports && /^[^{(]*(?:\([^)]*\))?\s*=>\s*[^\s{]/.test(code)) return blanked(code)
  const exits = [...code.matchAll(/\b(?:return|throw|continue|break)\b/g)].map(({ index }) => ({
    start: index,
    end: statementEnd(code, index),
  }))
  const optional = exits.flatMap(({ start, end }, i): Span[] => {
    const statement = code.slice(start, end).trim()
    if (plainExit.test(statement)) return owner === 'model' ? [] : [{ start, end }]
    if (!reports && !statement.startsWith('throw')) return []
    if (testingReturn.test(statement)) return [{ start: start + 'return'.length, end }]
    // The statements that lead to nothing but the report only prepare it.
    const first = isBranch(code, start)
      ? start
      : Math.max(blockStart(code, start), exits[i - 1]?.end ?? 0)
    return [{ start: Math.min(first, start), end }]
  })
  const lines = optional.reduce(without, code).split('\n')
  return lines.map((line) => requiredPartOf(line, reports)).join('\n')
}

interface Span {
  readonly start: number
  readonly end: number
}

const plainExit = /^(?:continue|break|return(?:\s+(?:undefined|null|true|false))?)$/
/** Such as `return isAhead ? report : undefined`, or `return isAhead && report`. */
const testingReturn = /^return\s+[^'{\s][\s\S]*(?:\s\?\s|&&)/
/** A string of at least three words. */
const sentence = /' +'+ +'/

function without(code: string, { start, end }: Span): string {
  return code.slice(0, start) + blanked(code.slice(start, end)) + code.slice(end)
}

function requiredPartOf(line: string, reports: boolean): string {
  const opening = /^[\s}]*(?:else\s+)?if\s*\(/.exec(line)
  const branchStart = opening ? closerAfter(line, opening[0].length) + 1 : 0
  const branch = line.slice(branchStart)
  if (reports && sentence.test(branch))
    return without(line, { start: branchStart, end: line.length })
  if (/\w/.test(branch.replace(/\b(?:else|case|default)\b|\bcatch\b[^{]*/g, '')))
    return without(line, { start: 0, end: branchStart })
  return without(line, { start: branchStart, end: line.length })
}

const depthChange = (character = ' ') =>
  Number('([{'.includes(character)) - Number(')]}'.includes(character))

/** The offset of the first bracket from `start` on that closes an earlier one; the end of the code if there is none. */
function closerAfter(code: string, start: number): number {
  let at = start
  for (let depth = 0; at < code.length; at += 1) {
    depth += depthChange(code[at])
    if (depth < 0) break
  }
  return at
}

/** The offset after the innermost bracket that is open at `end`. */
function blockStart(code: string, end: number): number {
  let at = end
  for (let depth = 0; at > 0; at -= 1) {
    depth += depthChange(code[at - 1])
    if (depth > 0) break
  }
  return at
}

/** A statement ends with its block, at a semicolon, or at a line break that has no operator beside it. */
function statementEnd(code: string, start: number): number {
  const blockEnd = closerAfter(code, start)
  for (let at = start; at < blockEnd; at += 1) {
    if (depthChange(code[at]) > 0) at = closerAfter(code, at + 1)
    else if (code[at] === ';') return at
    else if (code[at] === '\n') {
      const isContinued =
        /[?:&|+,=>.]$/.test(code.slice(start, at).trimEnd()) || /^\s*[?:&|+.]/.test(code.slice(at))
      if (!isContinued) return at
    }
  }
  return blockEnd
}

/** Whether the statement at `start` is the branch of an `if` or an `else` without braces. */
function isBranch(code: string, start: number): boolean {
  const before = code.slice(0, start).trimEnd()
  if (!before.endsWith(')')) return /\belse$/.test(before)
  return /\bif\s*\($/.test(code.slice(0, blockStart(code, before.length - 1)))
}
