import { SourceMap } from 'node:module'
import { factsOf } from '@quorate/user-code/loader/syntax/cached-facts'
import type { CoverageFact } from './coverage-facts.ts'
import type { RecordedFunction } from './function-recorder.ts'

/** Ends the head of each function. That it also matches `if (x) {` does no harm, since it does so in every build. */
const endOfHead = /=>|\)\s*\{/g
const inlineSourceMap = /\n\/\/# sourceMappingURL=data:application\/json;base64,(\S+)$/
const emptyFunction = /^[^{]*\{\s*\}$/

/** Only code with this text can have a helper such as `__importStar`, so other code is not parsed. */
const signOfHelper = '(this && this.__'
/** What TypeScript writes for a re-export, for `import()` in CommonJS, and for the accessors of a decorator. */
const compilerFunction =
  /^(function \(\) \{ return \w+\.[\w$]+; \}$|(\(\)|s) => (__importStar\()?require\(|obj => (".+" in obj$|obj\b)|\(obj, value\) => \{ obj\b)/

/** One of the user's files as V8 has compiled it. It translates V8's offsets into locations in the source. */
export class CompiledText {
  readonly #path: string
  readonly #code: string
  readonly #lineStarts: readonly number[]
  readonly #heads: readonly number[]
  readonly #helpers: readonly (readonly [start: number, end: number])[]
  readonly #sourceMap: SourceMap | undefined

  /** @param isCompiled whether our compiler wrote it. The source map of another leads to another file. */
  constructor(path: string, code: string, isCompiled: boolean) {
    const offsetsOf = (pattern: RegExp) => Array.from(code.matchAll(pattern), ({ index }) => index)
    const map = isCompiled ? inlineSourceMap.exec(code)?.[1] : undefined
    this.#path = path
    this.#code = code
    this.#lineStarts = [0, ...offsetsOf(/\n/g).map((offset) => offset + 1)]
    this.#heads = offsetsOf(endOfHead)
    this.#helpers = code.includes(signOfHelper) ? factsOf(code).compilerHelpers : []
    this.#sourceMap = map ? new SourceMap(JSON.parse(atob(map))) : undefined
  }

  /** Leaves out the functions that have no code, and those that the user did not write. */
  factsOf(functions: readonly RecordedFunction[]): CoverageFact[] {
    return functions
      .filter((one) => this.#isUsersCode(one))
      .map(({ name, start, end, hasRun }) => {
        const line = this.#sourceLineAt(start)
        const endOfLine = this.#lineStarts[countBelow(this.#lineStarts, start + 1)] ?? Infinity
        return {
          kind: hasRun ? 'ran' : 'did not run',
          path: this.#path,
          line,
          // Counted from the end of the line, since a compiler may put code of its own at the start.
          rank: countBelow(this.#heads, endOfLine) - countBelow(this.#heads, start),
          endLine: Math.max(line, this.#sourceLineAt(end - 1)),
          // V8 makes a function such as `<instance_members_initializer>` of the fields of a class.
          name: name.startsWith('<') ? 'class fields' : name,
        }
      })
  }

  #isUsersCode({ name, start, end }: RecordedFunction): boolean {
    if (this.#helpers.some(([from, to]) => from <= start && start < to)) return false
    const text = this.#code.slice(start, end)
    const mayBeGenerated = ['', 'get', 'has', 'set'].includes(name)
    return !emptyFunction.test(text) && !(mayBeGenerated && compilerFunction.test(text))
  }

  #sourceLineAt(offset: number): number {
    const index = countBelow(this.#lineStarts, offset + 1) - 1
    const entry = this.#sourceMap?.findEntry(index, offset - this.#lineStarts[index]!)
    return (entry && 'originalLine' in entry ? entry.originalLine : index) + 1
  }
}

function countBelow(sorted: readonly number[], limit: number): number {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (sorted[middle]! < limit) low = middle + 1
    else high = middle
  }
  return low
}
