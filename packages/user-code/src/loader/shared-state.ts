import { UsageError } from '@quorate/primitives/usage-error'
import type { Protocol } from '@quorate/protocol-api'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { catalogue } from '@quorate/protocols'
import { specificationFunctionsOf } from './specification-functions.ts'
import { factsOfFunction } from './syntax/cached-facts.ts'

/**
 * A search makes many runs in one process. A property that remembers events in an outer variable would judge each run by
 * the events of the others, and could miss a violation or invent one. No run shows that, so this reads the source.
 * @throws UsageError if an invariant, a monitor, a goal or the model reads an outer variable that one of them changes
 */
export function refuseSharedState(protocol: Protocol): void {
  // The invariants of the built-in protocols have caches, and a user's protocol may copy them.
  const builtIn = new Set(catalogue.flatMap(specificationFunctionsOf).map(({ source }) => source))
  const functions = specificationFunctionsOf(protocol).filter(({ source }) => !builtIn.has(source))
  const uses = functions.map((one) => ({
    ...one,
    ...(factsOfFunction(one.source)?.outerVariables ?? { changed: [], read: [] }),
  }))
  for (const { owner, property, read } of uses) {
    // Each property has its own `this`.
    const isChanged = (path: string) =>
      uses.some(
        (other) =>
          other.changed.includes(path) &&
          (other.property === property || !path.startsWith('this.')),
      )
    const shared = read.filter(isChanged)
    if (shared.length === 0) continue
    const what = owner === 'model' ? 'the model' : `the ${owner} '${property}'`
    const home = owner === 'invariant' ? "a monitor's member 'initial'" : "its member 'initial'"
    throw new UsageError(
      `${protocol.name}: ${what} keeps state in ${listText(shared)}, which all runs would share: move that state into ${home}, or into a local variable`,
    )
  }
}
