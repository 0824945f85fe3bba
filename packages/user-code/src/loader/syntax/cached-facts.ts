/** Keeps the facts about code on disk beside the builds, since loading the parser takes longer than a short command. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { CachedFile } from '../cached-file.ts'
import { compilerPath } from '../compiler/choose-compiler.ts'
import { Inputs } from '../compiler/inputs.ts'
import { loadCompiler } from '../compiler/load-compiler.ts'
import { isCheckout } from '../library-name.ts'
import { type CodeFacts, codeFactsOf, type FunctionFacts } from './code-facts.ts'
import { SyntaxTree } from './syntax-tree.ts'

const byCode = new Map<string, CodeFacts>()

export function factsOf(code: string): CodeFacts {
  const facts = byCode.get(code) ?? storedFactsOf(code)
  byCode.set(code, facts)
  return facts
}

/**
 * The facts about a function, which may come from a file or from a user's own program. Their offsets belong to any text
 * that has the function.
 * @returns undefined if the function has no source, as a bound function
 */
export function factsOfFunction(source: string): FunctionFacts | undefined {
  // A method is an expression only inside an object.
  for (const code of [...byCode.keys(), `(${source}\n)`, `({${source}\n})`]) {
    const found = code.includes(source) ? functionsIn(code, source)[0] : undefined
    if (found) return found
  }
  return undefined
}

/** The functions of a text that have this source. */
export function functionsIn(code: string, source: string): FunctionFacts[] {
  return factsOf(code).functions.filter(({ span }) => code.slice(...span) === source)
}

function storedFactsOf(code: string): CodeFacts {
  const file = new CachedFile([analysisVersion(), code], '.json')
  try {
    return JSON.parse(String(file.read()))
  } catch {
    // There is no such file, or a power loss has damaged it.
  }
  const { ts, saveCodeCache } = loadCompiler(compilerPath(undefined, new Inputs()))
  const facts = codeFactsOf(new SyntaxTree(ts, code))
  saveCodeCache()
  file.write(JSON.stringify(facts))
  return facts
}

/** Another version of Quorate may find other facts. A file of the bundle has a hash of its content in its name. */
function analysisVersion(): string[] {
  if (!isCheckout) return [import.meta.url]
  const folder = fileURLToPath(new URL('.', import.meta.url))
  return readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'))
}
