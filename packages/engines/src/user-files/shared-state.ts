import { listText } from '@quorate/core/captions/caption-text'
import type { Protocol } from '@quorate/core/model'
import { catalogue } from '@quorate/core/protocols'
import { UsageError } from '../usage-error.ts'
import { specificationFunctionsOf } from './specification-functions.ts'
import { factsOfFunction } from './syntax/cached-facts.ts'

/**
 * A search makes many runs in one process. A property that remembers events in an outer variable would judge each run by
 * the events of the others, and could miss a violation or invent one. No run shows that, so this reads the source.
 * @throws UsageError if an invariant, a monitor, a goal or the model both changes and reads a variable outside itself
 */
export function refuseSharedState(protocol: Protocol): void {
  // The invariants of the built-in protocols have caches, and a user's protocol may copy them.
  const builtIn = new Set(catalogue.flatMap(specificationFunctionsOf).map(({ source }) => source))
  const functions = specificationFunctionsOf(protocol).filter(({ source }) => !builtIn.has(source))
  for (const { owner, property } of functions) {
    const uses = functions
      .filter((one) => one.property === property)
      .flatMap(({ source }) => factsOfFunction(source)?.outerVariables ?? [])
    const changed = new Set(uses.flatMap((one) => one.changed))
    const shared = [...changed].filter((path) => uses.some(({ read }) => read.includes(path)))
    if (shared.length === 0) continue
    const what = owner === 'model' ? 'the model' : `the ${owner} '${property}'`
    const home = owner === 'invariant' ? "a monitor's member 'initial'" : "its member 'initial'"
    throw new UsageError(
      `${protocol.name}: ${what} keeps state in ${listText(shared)}, which all runs would share: move that state into ${home}`,
    )
  }
}
